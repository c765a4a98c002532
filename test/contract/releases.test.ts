import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, inject, onTestFinished, test, vi } from 'vitest'
import { fullName } from '../../src/cli/programs/given-options.js'
import { configuredStallMs } from '../../src/kafka/config/hold-time.js'
import { nodeDraftStorage } from '../../src/recovery/draft-store.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { commandsOf, PROGRAMS, parseOnly, runInProcess } from '../cli/in-process.js'
import { type Ran, runMain } from '../cli/run-main.js'
import { CORRECTIONS, isRemoved, REMOVALS, usesRemoved, withAcknowledgements, withRepairMethod } from './corrections.js'
import { type Files, readFiles, writeFiles, writeTimes } from './files.js'
import { timesOfServerLogs } from './host-stories.js'
import { contentsOf, readerOf } from './readers.js'
import type { RecordedStory, Recording } from './recording.js'
import { missingFrom, shapeOf, valueAt, withoutAdvice } from './shape.js'
import { lastDocument, setStage, startExecutable, wordsOf } from './stage.js'
import { replayWrite } from './writes.js'

const RELEASES = ['22750e41', 'a1a74a9f', '8fdefc8a', '456514c2', '457d897e', '78c58f5d', '784faa60', 'ae6d839c']
const FOLDER = new URL('releases/', import.meta.url)

/** `simulate` needs a process to send a signal to; everything else is quicker in this one. */
async function execute([program = '', ...args]: readonly string[]): Promise<Ran> {
  if (args[0] !== 'simulate') return runMain(program, args)
  const { exitCode, stdout, stderr } = await startExecutable(inject('packageRoot'), [program, ...args])
  return { exit: exitCode ?? -1, stdout, stderr }
}

/** Parses a stored file without the sentences in it, which may change. */
function withoutProse(json: string): object {
  return JSON.parse(json, (key, value) => (/^(text|reason|error)$/.test(key) ? undefined : value))
}

const recordingOf = (release: string): Recording => JSON.parse(readFileSync(new URL(`${release}.json`, FOLDER), 'utf8'))

const hasIncident = ({ files }: Pick<RecordedStory, 'files'>) =>
  Object.keys(files).some((path) => /incident|export|inspection/.test(path))

/**
 * Makes the stage at the time of its story. The simulator dates its records back from its start, so it starts before the
 * first incident in the files. Parts of an incident record expire, so the clock then runs on from the last time in them.
 */
async function inItsTime<Stage>(files: Files, makeStage: () => Promise<Stage>): Promise<Stage> {
  const found = [...JSON.stringify(files).matchAll(/("id\\":\\")?(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)/g)]
  const timeOf = ([, , time = '']: RegExpExecArray) => Date.parse(time)
  const last = Math.max(...found.map(timeOf))
  const began = Math.min(last, ...found.filter(([, id]) => id !== undefined).map(timeOf))
  vi.useFakeTimers({ now: began - 5_000, toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  onTestFinished(() => void vi.useRealTimers())
  const stage = await makeStage()
  vi.setSystemTime(last + 1_000)
  return stage
}

describe.each(RELEASES)('release %s', (release) => {
  const { commands, scenarios, stories } = recordingOf(release)

  async function restored({ scenario, env, files, times = {}, history }: RecordedStory) {
    const makeStage = () => setStage(scenarios[scenario]!, env)
    const stage = await (hasIncident({ files }) ? inItsTime(files, makeStage) : makeStage())
    writeFiles(stage.work, files, stage.fill)
    writeTimes(stage.work, { ...timesOfServerLogs(files), ...times })
    for (const past of history) await ('frame' in past ? replayWrite(stage.simulator, past) : stage.apply(past))
    return stage
  }

  test('every released command, option, choice and default still works', async () => {
    const current = Object.values(PROGRAMS).flatMap(commandsOf)
    for (const { line, accepts, defaults } of commands) {
      const command = current.findLast((candidate) => `${line} `.startsWith(`${fullName(candidate)} `))!
      // The program itself takes any word, to suggest a command.
      if (line.includes(' ')) expect(command.parent, line).not.toBeNull()
      const isKept = (words: string) => !isRemoved(fullName(command), words)
      for (const words of ['', ...accepts.filter(isKept)]) {
        // The line already has a value for each required option.
        const given = `${line.replace(new RegExp(` ${words.split(' ')[0]} \\S+`), '')} ${words}`
        await expect(parseOnly(wordsOf(given)), given).resolves.toBeDefined()
      }
      const now = Object.fromEntries(command.options.map(({ long, defaultValue }) => [long, defaultValue]))
      // The released time limit gave up on brokers that were still loading. It now counts only time without progress.
      const stall = '--time-limit-ms' in now && { '--time-limit-ms': configuredStallMs() }
      expect({ ...now, ...stall }, line).toMatchObject(
        Object.fromEntries(Object.entries(defaults).filter(([flag]) => isKept(flag))),
      )
    }
  })

  for (const story of stories.filter(({ steps }) => steps.length > 0)) {
    // macOS has no XDG folders, cannot exchange two folders, and is no broker's host.
    const needsLinux =
      'XDG_STATE_HOME' in story.env ||
      story.name.includes('copy') ||
      Object.keys(story.files).some((path) => path.startsWith('hosts/'))
    const skipped = process.platform === 'darwin' && needsLinux
    test.skipIf(skipped)(`exit codes, JSON and effects stay: ${story.name}`, async () => {
      const stage = await restored(story)
      for (const step of story.steps) {
        if (!('line' in step)) {
          await stage.apply(step)
          continue
        }
        if (usesRemoved(step.line)) continue
        const { exit, stdout, stderr } = await execute(
          stage.words(withRepairMethod(withAcknowledgements(release, step.line))),
        )
        const document = lastDocument(stage.anonymize(stdout))
        const differences = [
          ...(exit === step.exit ? [] : [`exit ${exit}, was ${step.exit}`]),
          ...missingFrom(document, step.shape),
        ]
        const breaks = differences.filter(
          (found) =>
            !CORRECTIONS.some(({ matches }) => matches.test(`${release}: ${story.name}: ${step.line}: ${found}`)),
        )
        expect.soft(breaks, `${step.line}\n${stderr}`).toEqual([])
        const values = Object.fromEntries(Object.keys(step.values).map((path) => [path, valueAt(document, path)]))
        // A key that is gone has no value to compare. Unless it is corrected, it has failed above.
        const gone = differences.flatMap((found) => /\.(\w+):\w+$/.exec(found)?.[1] ?? [])
        const recorded = JSON.stringify(step.values, (key, value) =>
          gone.includes(key.split('.')[0]!) ? undefined : value,
        )
        expect.soft(values, step.line).toMatchObject(JSON.parse(recorded))
      }
      expect(stage.cluster()).toEqual(story.cluster)
      expect(stage.segments()).toEqual(story.segments ?? {})
      if (story.restored !== undefined) expect(stage.logDirs()).toEqual(story.restored)
    })
  }

  for (const story of stories.filter(hasIncident)) {
    test(`the files of the guided recovery open whole: ${story.name}`, async () => {
      const { work } = await restored(story)
      for (const path of Object.keys(story.files)) {
        const file = join(work, path)
        const opened = await readerOf(path)?.(file)
        if (opened !== undefined) expect.soft(opened, path).toMatchObject(contentsOf(file))
      }
    })
  }

  test('released scenarios and captures open whole', async () => {
    const captures = stories.flatMap(({ files }) => files['capture.json'] ?? []).map((text) => JSON.parse(String(text)))
    for (const scenario of [...Object.values(scenarios), ...captures]) {
      expect(checkScenario(scenario, release)).toMatchObject(scenario)
    }
    const { stdout } = await runInProcess(['kafka-recovery', 'demo', '--list', '--json'])
    for (const [name, scenario] of Object.entries(scenarios))
      if ('teaches' in scenario) expect(stdout).toContain(`"${name}"`)
  })

  test('released drafts and reports open whole', async () => {
    const story = stories.find(({ name }) => name === 'files of the console')!
    const { work, simulator, fill } = await restored(story)
    const stored = (folder: string) =>
      withoutProse(fill(String(Object.entries(story.files).find(([path]) => path.startsWith(folder))![1])))
    const { stdout } = await runInProcess(['kafka-recovery', 'history', 'show', 'last', '--json'])
    expect(JSON.parse(stdout)).toMatchObject(stored('home/reports/'))

    // The recorded run left no assignment re-ordered. Every release wrote at least these keys for one.
    const [path, text] = Object.entries(story.files).find(([name]) => name.startsWith('home/reports/'))!
    const ordersLeft = [{ topic: 't', partition: 0, reason: 'timed out', reassignmentJson: null }]
    writeFiles(work, { [path]: JSON.stringify({ ...JSON.parse(String(text)), ordersLeft }) }, fill)
    expect((await runInProcess(['kafka-recovery', 'history', 'show', 'last'])).stdout).toMatch(
      /t-0 is left re-ordered: timed out/,
    )

    // No command reads a draft. Saving it again shows that nothing was dropped.
    const loaded = await nodeDraftStorage(join(work, 'home/drafts')).load(simulator.clusterId)
    if (loaded.kind !== 'draft') return expect.fail(JSON.stringify(loaded))
    await nodeDraftStorage(join(work, 'again')).save(loaded.draft, loaded.savedAt)
    const [again] = Object.values(readFiles(join(work, 'again'), String))
    expect(JSON.parse(String(again))).toMatchObject(stored('home/drafts/'))
  })
})

/** The path and text of each file that the test of a release opens whole. */
const openedOf = (release: string): string[] =>
  recordingOf(release)
    .stories.filter(hasIncident)
    .flatMap(({ files }) => Object.entries(files).flatMap(([path, text]) => (readerOf(path) ? `${path} ${text}` : [])))

test('the files of release ae6d839c that are opened whole have disk readings, declarations and emptied logs', () => {
  const opened = openedOf('ae6d839c')
  const contents = [
    /incident-\S+ \{"format":3.*"disks":\[\{[^}]*"readAt"/,
    /incident-\S+ \{"format":3.*"disks":\[\{[^}]*"inspectedAt"/,
    /incident-\S+ \{"format":3.*"looks":\[\{/,
    /incident-\S+ \{"format":3.*\n\["\w/,
    /seen-empty-\S+ .*"seenEmpty":\[\{/,
    /seen-empty-\S+ .*"unreadDisks":\[\{/,
    ...['down', 'returned', 'past'].map((phase) => new RegExp(`seen-empty-\\S+ .*"phase":"${phase}"`)),
  ]
  expect(contents.filter((content) => !opened.some((file) => content.test(file)))).toEqual([])
})

test('the files of release 784faa60 that are opened whole have its further keys', () => {
  const opened = openedOf('784faa60')
  const ofIncidents = ['earlier', 'isOfEarlierIncident', 'recordsElections', 'electionsJudgedUntil', 'transactions']
  const ofLogs = ['unknownLosses', 'shownByCommits', 'deleted', 'servedAgain', 'leftOut', 'check', 'isRefilled']
  expect([...ofIncidents, ...ofLogs].filter((key) => !opened.some((file) => file.includes(`"${key}":`)))).toEqual([])
})

test('the files of release 78c58f5d that are opened whole have each of its new formats', () => {
  const opened = openedOf('78c58f5d')
  const formats = [
    /remedy\.json .*"format": 3/s,
    /incident-\S+ \{"format":2.*\n"\w/,
    /addresses-\S+ \{"format":1.*"host"/,
    /produced\.jsonl .*"followed".*"kept":\[\{.*"settled":\[\{/s,
  ]
  expect(formats.filter((format) => !opened.some((file) => format.test(file)))).toEqual([])
})

test.each(REMOVALS)('$command $option is listed as removed, and is gone', ({ command, option }) => {
  const found = Object.values(PROGRAMS)
    .flatMap(commandsOf)
    .find((candidate) => fullName(candidate) === command)!
  const offered = found.options.flatMap(({ long, argChoices = [] }) => [
    long,
    ...argChoices.map((value) => `${long} ${value}`),
  ])
  expect(offered).not.toContain(option)
})

test('additions keep the contract; a removed key, another type or a renamed code breaks it', () => {
  const row = { leader: 1, code: 'blocked', error: null }
  const missing = (...rows: object[]) => missingFrom({ rows, more: true }, shapeOf({ rows: [row] }))
  expect(missing({ code: 'new' }, { ...row, error: 'now known', more: 1 })).toEqual([])
  expect(missing({ leader: 1, code: 'blocked' })).toEqual(['$.rows.*.error'])
  expect(missing({ ...row, leader: '1' })).toEqual(['$.rows.*.leader:number'])
  expect(missing({ ...row, code: 'stopped' })).toEqual(['$.rows.*.code=blocked'])
})

test('other steps keep the contract; a step without a key or with a renamed state breaks it', () => {
  const released = withoutAdvice(shapeOf({ steps: [{ kind: 'elect', state: 'ready' }] }))
  const missing = (step: object) => missingFrom({ steps: [step] }, released)
  expect(missing({ kind: 'start', state: 'ready' })).toEqual([])
  expect(missing({ state: 'next' })).toEqual(['$.steps.*.kind:string', '$.steps.*.state=ready'])
})
