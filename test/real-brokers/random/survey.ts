import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { afterAll, expect, inject, test } from 'vitest'
import { drawIncident, eventText, type Incident } from './draw.js'
import { ASPECTS, judge, type Verdict } from './judge.js'
import { LARGE_TOPIC } from './topics.js'
import { type Recovery, tryIncident } from './trial.js'
import { WRITTEN } from './written.js'

// `npm run incidents` runs this file. README.md explains the variables.
const {
  SEEDS = '1-20',
  INCIDENTS_OUT,
  INCIDENTS_PROGRAM,
  INCIDENTS_JUDGE_ONLY,
  INCIDENTS_LIST,
  INCIDENTS_QUORUM_ONLY,
} = process.env

const named = SEEDS.split(',').flatMap((item) => {
  if (Object.hasOwn(WRITTEN, item)) return item
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(item) ?? []
  const length = Number(last) - Number(first) + 1
  if (length > 0) return Array.from({ length }, (_, index) => String(Number(first) + index))
  throw new Error(
    `SEEDS: "${item}" is no seed; give numbers, ranges such as 1-20, or ${Object.keys(WRITTEN).join(', ')}`,
  )
})
const seeds = named.filter((seed) => !INCIDENTS_QUORUM_ONLY || incidentOf(seed).quorum !== undefined)
const folder = INCIDENTS_OUT ?? mkdtempSync(join(tmpdir(), 'incidents-'))
mkdirSync(folder, { recursive: true })
const verdicts = new Map<string, Verdict>()

test.for(seeds)('incident %s', { timeout: 1_800_000 }, async (seed, { skip }) => {
  skip(Boolean(INCIDENTS_LIST))
  const evidence = join(folder, `${seed}.evidence`)
  if (!INCIDENTS_JUDGE_ONLY) writeFileSync(evidence, serialize(await recover(seed)))
  const recoveries: Recovery[] = deserialize(readFileSync(evidence))
  const each = recoveries.map((one, index) => judge(one.evidence, one.testimony, recoveries[index - 1]?.testimony))
  const faultsOf = (aspect: keyof Verdict): string[] =>
    each.flatMap((one, index) => one[aspect].map((fault) => `${index === 0 ? '' : 'second outage: '}${fault}`))
  verdicts.set(seed, {
    finished: faultsOf('finished'),
    data: faultsOf('data'),
    true: faultsOf('true'),
    quiet: faultsOf('quiet'),
  })
  const faults = ASPECTS.flatMap((aspect) => faultsOf(aspect).map((fault) => `  ${aspect}: ${fault}`))
  console.log([rowOf(seed), ...faults].join('\n'))
  expect(faults.length, faults.join('\n')).toBe(0)
})

afterAll(() => {
  if (INCIDENTS_LIST) return console.log(seeds.map((seed) => columns(seed, [], textOf(incidentOf(seed)))).join('\n'))
  const rates = ASPECTS.map((aspect) => {
    const passed = [...verdicts.values()].filter((verdict) => verdict[aspect].length === 0)
    return `${aspect} ${passed.length} of ${seeds.length}`
  })
  const heading = columns(
    'SEED',
    ASPECTS.map((aspect) => aspect.toUpperCase()),
    'INCIDENT',
  )
  console.log(
    ['', heading, ...seeds.map(rowOf), '', `Rates: ${rates.join(', ')}.`, `The transcripts are in ${folder}.`].join(
      '\n',
    ),
  )
})

function incidentOf(seed: string): Incident {
  return WRITTEN[seed] ?? drawIncident(Number(seed))
}

function recover(seed: string): Promise<Recovery[]> {
  const incident = incidentOf(seed)
  const transcript = join(folder, `${seed}.txt`)
  const startedAt = Date.now()
  writeFileSync(transcript, `${JSON.stringify(incident)}\n`)
  const program = resolve(INCIDENTS_PROGRAM ?? inject('packageRoot'), 'bin/kafka-recovery.js')
  return tryIncident(incident, program, (text) =>
    appendFileSync(transcript, `[${Math.round((Date.now() - startedAt) / 1_000)} s] ${text}\n`),
  )
}

/** An incident that could not be staged or judged passes nothing. */
function rowOf(seed: string): string {
  const verdict = verdicts.get(seed)
  const results = ASPECTS.map((aspect) =>
    verdict === undefined ? 'ERROR' : verdict[aspect].length === 0 ? 'yes' : 'NO',
  )
  return columns(seed, results, textOf(incidentOf(seed)))
}

function textOf(incident: Incident): string {
  const { version, mode, brokers, quorum, frontEnd, outages, gap } = incident
  const means = (['ssh', 'mounts', 'controllers', 'colleague'] as const).filter((one) => incident[one])
  const setup = [
    `${version} ${mode}`,
    ...(quorum ? [`${quorum.isDynamic ? 'dynamic' : 'static'} quorum of ${quorum.voters}`] : []),
    ...(brokers === 1 ? ['1 broker'] : []),
    ...(incident.topics.includes(LARGE_TOPIC) ? ['large'] : []),
    frontEnd === 'yes' ? '--yes' : frontEnd,
    ...means,
  ]
  const between = gap === undefined ? '' : `; gap after ${gap.after}: ${gap.events.map(eventText).join(', ')}`
  const events = outages.map((outage) => outage.map(eventText).join(', ')).join(`${between}; later `)
  return `${setup.join(', ')}: ${events}`
}

function columns(seed: string, results: readonly string[], incident: string): string {
  const width = Math.max(4, ...seeds.map(({ length }) => length))
  return [seed.padEnd(width), ...results.map((result) => result.padEnd(8)), incident].join('  ')
}
