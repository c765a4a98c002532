import { readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { lookFor } from '../../../../src/console/components/look.js'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import { comparedPartition, replicaBarLines } from '../../../../src/console/screens/compare/compared.js'
import { partitionName } from '../../../../src/kafka/cluster/snapshot.js'
import { count } from '../../../../src/lib/text/wording.js'
import { checkScenario } from '../../../../src/simulator/scenario.js'
import { listNamedScenarios, loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { lineWidth, plainText } from '../../../../src/views/layout/line.js'
import { plainText as textOf } from '../../../../src/views/lines.js'
import { replicasText } from '../../../../src/views/replicas-text.js'
import { caseFile } from '../../../cli/harness.js'
import { WatchedNight } from '../../../recovery/watch/watched-night.js'
import { withoutSilent } from '../../../runs.js'
import { NightConsole } from '../../app/night-console.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

const flat = (lines: readonly string[]): string => lines.join(' ').replace(/\s+/g, ' ')
const look = (screenReader: boolean) =>
  lookFor({ colours: false, attributes: false, unicode: false, addressable: true, screenReader })

function compare(data: ConsoleData, partition: string, cursor?: string, columns = 80, rows = 24): readonly string[] {
  const drawn = new DrawnConsole(data, { columns, rows })
  const frame = drawn.show('compare', { partition })
  return (cursor === undefined ? frame : drawn.changeList((list) => ({ ...list, cursor }))).body
}

function replicas({ outage }: ConsoleData, name: string, isSpoken = false): string[] {
  const assessment = outage!.assessment!
  return replicasText(assessment, [assessment.reading.logs.get(name)!], { width: 80, all: false, isSpoken }).map(textOf)
}

describe('on a bad night', () => {
  let data: ConsoleData
  beforeAll(async () => {
    data = await dataOf(loadNamedScenario('night-shift'))
  })

  it.each([
    [80, 24],
    [60, 20],
  ])('an empty log looks empty beside whole ones at %ix%i', (columns, rows) => {
    const text = compare(data, 'ledger-0', undefined, columns, rows).join('\n')
    expect(text).toMatch(/^> +4 \(best\) +▇+▒ +48,210 .*truncates 0 \+ \?$/m)
    expect(text).toMatch(/^ +5 +▇+ +48,190 .*truncates 20 \+ \?$/m)
    expect(text).toMatch(/^ +6 +EMPTY +0 .*WIPES ALL 48,210 \+ \?$/m)
  })

  it('the bars follow the cursor', () => {
    const text = compare(data, 'ledger-0', '6').join('\n')
    expect(flat(compare(data, 'ledger-0'))).toContain('Broker 4 cannot be elected while broker 6 runs.')
    expect(text).toContain('bars for electing broker 6')
    expect(text).toMatch(/^ +4 \(best\) +x{20,} +48,210/m)
    expect(text).toContain('x truncated')
  })

  it('names the offsets that each choice loses, and what Kafka would elect', () => {
    const best = flat(compare(data, 'orders-0', undefined, 120, 40))
    expect(best).toContain('1 down, not read ? ? cannot; may hold more')
    expect(best).toContain('Electing broker 4 truncates offsets 11,900-12,649 (750) on broker 3.')
    expect(best).toContain('Kafka would elect broker 3 (it is the first live replica), not broker 4.')
    expect(best).toContain('The logs are the same up to offset 11,900.')
    expect(flat(compare(data, 'orders-0', '3', 120, 40))).toContain(
      'truncates offsets 11,900-12,309 (410) on broker 4. At least 380 of these were committed.',
    )
  })

  it('gives the reason first where the best log truncates more than another', () => {
    expect(flat(compare(data, 'orders-0'))).toMatch(
      /truncates 750.*truncates 410.* Verdict[^.]* Broker 4 has newer records/,
    )
  })

  it('offers to elect only a replica that can be elected now', () => {
    expect(flat(compare(data, 'orders-0', '3'))).toContain('e elect broker 3')
    expect(flat(compare(data, 'ledger-0'))).not.toContain('e elect broker')
  })

  it('replicas draws the same rows in ASCII, and names every epoch', () => {
    const text = replicas(data, 'orders-0').join('\n')
    expect(text).toMatch(/^4 \(best\) +#+= +12,310 +7 +truncates 750 \+ \?$/m)
    expect(text).toMatch(/^3 +#+x+ +12,650 +5 +truncates 410 \+ \?$/m)
    expect(text).toContain('# shared; = only here, kept; x truncated')
    expect(flat([text])).toContain('epoch 0 from 0, 5 from 4,000, 7 from 11,900')
  })

  it('is words where it is spoken', () => {
    const row = (tail: string) =>
      `Broker 3 of orders-0: 11,900 shared; 750 ${tail}. It ends at 12,650, epoch 5. If elected: truncates 410 + ?.`
    for (const [lines, tail] of [
      [replicas(data, 'orders-0', true), 'truncated'],
      [replicaBarLines(data, 'orders-0', 40, look(true)).map(plainText), 'only here, kept'],
    ] as const) {
      expect(flat(lines)).toContain(row(tail))
      expect(flat(lines)).not.toContain('##')
    }
  })

  it('fits a narrow panel', () => {
    const lines = replicaBarLines(data, 'ledger-0', 34, look(false))
    expect(lines.filter((line) => lineWidth(line) > 34)).toEqual([])
    expect(flat(lines.map(plainText))).toMatch(
      /^4 \(best\) #+= 48,210 5 #+ 48,190 6 EMPTY 0 Kafka alone would elect broker 6$/,
    )
  })
})

it('a leader chosen by hand is marked on the screen and by replicas', async () => {
  const console = new NightConsole(new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }))
  await console.read()
  for (const key of '\rjc') await console.press(key)
  await expect.poll(() => console.data.outage?.assessment?.choices.entries.size).toBe(1)
  for (const lines of [compare(console.data, 'a-0'), replicas(console.data, 'a-0')]) {
    expect(flat(lines)).toMatch(/1 \(best\) \S+x 100 .* 2 \(chosen\) \S+ 80 /)
    expect(flat(lines)).toContain('Chosen by hand: broker 2')
    expect(flat(lines)).toContain('Kafka would elect broker 1 (it is the first live replica), not broker 2.')
  }
  await console.close()
})

it('Enter opens a partition, and no further Enter stores a leader', async () => {
  const console = new NightConsole(new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }))
  await console.read()
  for (const key of '\r\rj\r') await console.press(key)
  expect(console.view.view.params.partition).toBe('a-0')
  expect(console.data.draft?.entries.size).toBe(0)
  await console.close()
})

it('marks where a third log diverges, and states an exact loss once', async () => {
  const text = flat(compare(await dataOf(loadNamedScenario('save-first')), 'orders-1', undefined, 100, 30))
  expect(text).toMatch(/2 \(best\) (▇+)▄+▒ 4,700 .* 1 \1x+ 4,301 .*the logs diverge at 4,000/)
  expect(text.split('Verdict')[1]?.match(/at least|\b301/gi)).toEqual(['301'])
})

it('does not claim a wipe of a partition in which no record was seen', async () => {
  const console = new NightConsole(new WatchedNight({ 1: 'down', 2: 'up' }).add('a', 0, { 1: 0, 2: 0 }))
  await console.read()
  expect(flat(compare(console.data, 'a-0'))).toMatch(/EMPTY 0 \S+ may wipe all/)
  await console.close()
})

const scenarios = [
  ...listNamedScenarios().map(({ name }) => [name, () => loadNamedScenario(name)] as const),
  [
    'all-empty',
    () => checkScenario(JSON.parse(readFileSync(caseFile('reports/all-empty.json'), 'utf8')), 'all-empty'),
  ] as const,
]

it.each(withoutSilent(scenarios, 'slow-and-silent'))(
  '%s: no unknown loss is a bare number, and no empty log loses nothing',
  async (name, load) => {
    const data = await dataOf(load())
    let empties = 0
    for (const partition of data.outage?.partitions.slice(0, 200) ?? []) {
      const compared = comparedPartition(data, partitionName(partition))
      if (compared.kind !== 'comparison') throw new Error(`${partitionName(partition)} is not compared`)
      const body = compare(data, partitionName(partition), undefined, 120, 80)
      for (const { broker, log } of compared.comparison.replicas) {
        const row = body.find((line) => new RegExp(`^[> ]  ${broker} `).test(line))
        expect(row).toContain(log === null ? 'not read' : ` ${count(log.logEndOffset)} `)
        const candidate = compared.comparison.candidates.find((one) => one.broker === broker)
        if (candidate === undefined) expect(row).toContain('cannot')
        else if (candidate.empty) expect(row).toMatch(/ EMPTY .* (WIPES ALL.*|may wipe all|leaves it EMPTY)$/)
        else if (candidate.loss.known === 0) expect(row).toMatch(/truncates nothing$/)
        else
          expect(row?.split('truncates ')[1]).toBe(
            count(candidate.loss.atLeast) + (candidate.loss.known === null ? ' + ?' : ''),
          )
        if (candidate?.empty) empties += 1
      }
      for (const { broker, objections } of compared.starts) {
        expect(flat(body)).toMatch(
          new RegExp(`Do NOT start broker ${broker} yet, with|lets broker ${broker} start (only )?with`),
        )
        for (const objection of objections) expect(flat(body)).toContain(objection)
      }
    }
    if (name === 'all-empty') expect(empties).toBeGreaterThan(100)
  },
)
