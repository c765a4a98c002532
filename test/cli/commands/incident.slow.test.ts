import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { exitOfError, messageOf } from '../../../src/cli/process/exit.js'
import { journalsIn } from '../../../src/cli/tasks/journals.js'
import { startJournal } from '../../../src/election/journal/journal.js'
import { rememberedFactsFileStore } from '../../../src/incident/detectors/seen-empty-file.js'
import { exportText, parseExport } from '../../../src/incident/files/export-file.js'
import { nodeProgressStore } from '../../../src/incident/files/store.js'
import { addRepairRuns, repairRunsOf } from '../../../src/incident/state/repair-runs.js'
import { lockFileBriefly } from '../../../src/lib/files/folder-lock.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import { keepRun } from '../../../src/recovery/history/kept-run.js'
import { minutesIn, SAMPLE_PROGRESS } from '../../incident/sample-progress.js'
import { elected } from '../../recovery/history/elected.js'
import { emptiedNight } from '../emptied-night.js'
import { simulators } from '../harness.js'
import { runInProcess } from '../in-process.js'

const simulated = simulators()
let root = ''
let file = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'incident-'))
  file = join(root, 'handover.json')
})
afterEach(() => {
  vi.unstubAllEnvs()
  rmSync(root, { recursive: true, force: true })
})

const seenOf = (user: string): string => join(root, user, 'seen')

/** Runs a command with the state folder of this user. */
function as(user: string, ...args: string[]): ReturnType<typeof runInProcess> {
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(root, user))
  return runInProcess(['kafka-recovery', ...args]).catch((error: unknown) => ({
    exit: exitOfError(error),
    stdout: '',
    stderr: messageOf(error),
  }))
}

const jsonAs = async (user: string, ...args: string[]) => JSON.parse((await as(user, ...args, '--json')).stdout)

function filesOf(user: string): Record<string, string> {
  const paths = readdirSync(join(root, user), { recursive: true }).map((name) => join(root, user, String(name)))
  return Object.fromEntries(
    paths.filter((path) => statSync(path).isFile()).map((path) => [path, readFileSync(path, 'utf8')]),
  )
}

/** Ann has an open incident with an election, an unsaved disk and a repair command, and exports it. */
async function annExports(): Promise<string> {
  const run = await elected()
  const { clusterId } = run.plan
  const kept = await keepRun(join(root, 'ann', 'reports'), { ...run, endedAt: minutesIn(7) })
  const partitions = [{ topic: 't', topicId: null, partition: 0, leaderEpoch: 5 }]
  const unreadDisks = [{ broker: 1, report: 'path' in kept ? kept.path : null, partitions }]
  await rememberedFactsFileStore(seenOf('ann')).update(clusterId, (facts) => ({ ...facts, unreadDisks }))
  await nodeProgressStore(seenOf('ann')).update(clusterId, () => SAMPLE_PROGRESS)
  await addRepairRuns(seenOf('ann'), clusterId, [
    {
      broker: 2,
      path: '/data',
      step: 'start',
      startedAt: minutesIn(8),
      argv: ['start-broker', '--token', 'hunter2'],
      durationMs: 900,
      end: { kind: 'exited', code: 0 },
    },
  ])
  expect(await as('ann', 'incident', 'export', file)).toMatchObject({ exit: 0, stderr: '' })
  return clusterId
}

test('a colleague learns of an emptied broker that the cluster no longer shows', async () => {
  const { simulator, server } = await simulated(emptiedNight(false))
  await as('ann', 'status', ...server)
  await simulator.apply({ brokerDown: 1 })
  expect((await as('ann', 'incident', 'export', file, ...server)).exit).toBe(0)
  expect((await as('bob', 'incident', 'import', file, ...server)).exit).toBe(0)
  await simulator.apply({ brokerUp: 3 })
  const live = ['--bootstrap-server', `127.0.0.1:${simulator.ports.get(3)}`]
  expect((await jsonAs('stranger', 'status', ...live)).seenEmpty).toEqual([])
  const { seenEmpty, steps } = await jsonAs('bob', 'status', ...live)
  expect(seenEmpty).toMatchObject([{ broker: 1 }])
  expect(steps).not.toContainEqual(expect.objectContaining({ kind: 'start', broker: 1, state: 'ready' }))
})

test('status reports while another process holds the lock, and says that it could keep nothing', async () => {
  const { server } = await simulated(emptiedNight(false))
  mkdirSync(seenOf('ann'), { recursive: true })
  onTestFinished(await lockFileBriefly(seenOf('ann'), 'seen-empty-SIMULATED-emptied-night.json', systemProcesses))
  const { alarms } = await jsonAs('ann', 'status', ...server)
  expect(alarms).toContainEqual(expect.objectContaining({ code: 'emptyLogMayLead', broker: 1 }))
  expect(JSON.stringify(alarms)).toContain(`(process ${process.pid}) is using it`)
})

test('a colleague gets the same account, and a copy of the report that the unsaved disk needs', async () => {
  const clusterId = await annExports()
  expect(await jsonAs('bob', 'incident', 'import', file)).toMatchObject({
    changed: true,
    missingFolders: ['/salvages/first', '/saved'],
  })
  for (const form of [[], ['show'], ['show', '--markdown']]) {
    const { stdout } = await as('bob', 'incident', ...form)
    expect(stdout).toContain('Repair of /data on broker 2, command start: exit 0')
    expect(stdout).toBe((await as('ann', 'incident', ...form)).stdout)
  }
  const { totals, timeline } = await jsonAs('bob', 'incident', 'show')
  expect(totals).toEqual({
    lostEntirely: [],
    cut: 10,
    // Two more are saved and not replayed, in a folder that neither machine has.
    saved: 4,
    produced: 4,
    unknown: 1,
    unreadBrokers: [3],
    consumers: { groups: [], lostCommits: [], notRead: ['the groups of orders-0 have not been read'] },
  })
  const { unreadDisks } = await rememberedFactsFileStore(seenOf('bob')).load(clusterId)
  expect(unreadDisks).toMatchObject([{ broker: 1, report: timeline[1].report }])
  expect(timeline[1].report).toContain(join(root, 'bob', 'reports'))
})

test('importing again, or back, changes no file', async () => {
  const clusterId = await annExports()
  await as('bob', 'incident', 'import', file)
  await as('bob', 'incident', 'export', `${file}.back`)
  for (const [user, path] of [
    ['bob', file],
    ['ann', `${file}.back`],
  ] as const) {
    const before = filesOf(user)
    expect(await jsonAs(user, 'incident', 'import', path)).toMatchObject({ changed: false })
    expect(filesOf(user)).toEqual(before)
  }
  expect((await repairRunsOf(seenOf('ann'), clusterId))[0]?.argv).toContain('hunter2')
})

test('the export is private, has no command arguments, and replaces no file', async () => {
  await annExports()
  const text = readFileSync(file, 'utf8')
  expect(text).not.toContain('hunter2')
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(await as('ann', 'incident', 'export', file)).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('exists already'),
  })
  expect(readFileSync(file, 'utf8')).toBe(text)
})

test('the export names a killed election of this incident, which has left no report to export', async () => {
  const clusterId = await annExports()
  for (const minute of [-60, 9]) {
    const journals = journalsIn(join(root, 'ann', 'journal'))
    const killed = { ...systemProcesses, self: () => ({ ...systemProcesses.self(), pid: 2 ** 30 }) }
    const place = { ...journals, processes: killed, now: () => minutesIn(minute) }
    const journal = await startJournal(place, { clusterId, planId: `plan${minute}`, purpose: 'apply', bytes: 10 })
    const partitions = [{ topic: 't', partition: 0 }]
    await journal.append({ type: 'about-to-elect', batch: 1, attempt: 1, kind: 'unclean', partitions })
    await journal.suspend('killed')
  }
  const { exit, stderr } = await as('ann', 'incident', 'export', `${file}.2`)
  expect([exit, stderr.match(/INTERRUPTED/g)?.length], stderr).toEqual([0, 1])
})

test.each<[string, (text: string) => string, string]>([
  ['cut short', (text) => text.slice(0, -50), 'line 1'],
  ['with one changed digit', (text) => text.replace('"broker":1', '"broker":2'), 'is damaged or was edited'],
  ['of a newer format', (text) => text.replace('"format":1', '"format":2'), 'has format 2'],
  ['of another kind', () => '{"partitions":[]}', 'is not a file of kafka-recovery incident export'],
  [
    'with a newer part',
    (text) => {
      const exported = parseExport(Buffer.from(text), '')
      return exportText({ ...exported, incident: { ...exported.incident, format: 4 } })
    },
    'a newer kafka-recovery',
  ],
])('a file %s is refused, and nothing is written', async (_, change, problem) => {
  await annExports()
  writeFileSync(file, change(readFileSync(file, 'utf8')))
  expect(await as('bob', 'incident', 'import', file)).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining(problem),
  })
  expect(existsSync(join(root, 'bob'))).toBe(false)
})

test('a file of another cluster is refused, unless --cluster names it', async () => {
  const clusterId = await annExports()
  const { simulator, server } = await simulated(emptiedNight(false))
  const refused = { exit: 4, stderr: expect.stringContaining(`is of cluster ${clusterId}`) }
  expect(await as('bob', 'incident', 'import', file, ...server)).toMatchObject(refused)
  expect((await as('bob', 'incident', 'import', file, ...server, '--cluster', clusterId)).exit).toBe(4)
  await as('bob', 'status', ...server)
  await simulator.apply({ brokerDown: 1 })
  for (const [user, options] of [
    ['bob', []],
    ['bob', server],
    ['stranger', server],
  ] as const) {
    expect(await as(user, 'incident', 'import', file, ...options)).toMatchObject(refused)
  }
  expect((await as('bob', 'incident', 'import', file, '--cluster', clusterId)).exit).toBe(0)
  expect(await as('bob', 'incident')).toMatchObject({ exit: 2, stderr: expect.stringContaining('--cluster') })
  expect(await jsonAs('bob', 'incident', '--cluster', clusterId)).toMatchObject({ clusterId })
})

test('a damaged local file stops export and import, and stays', async () => {
  const clusterId = await annExports()
  writeFileSync(join(seenOf('ann'), `incident-${clusterId}.json`), '{')
  const before = filesOf('ann')
  for (const args of [['import', file], ['export', `${file}.2`], ['show']]) {
    expect(await as('ann', 'incident', ...args)).toMatchObject({
      exit: 1,
      stderr: expect.stringContaining('is damaged'),
    })
  }
  expect(filesOf('ann')).toEqual(before)
})

test('without a record there is nothing to show or export', async () => {
  for (const args of [[], ['export', file], ['export', file, '--cluster', 'c']]) {
    expect(await as('bob', 'incident', ...args)).toMatchObject({ exit: 1, stderr: expect.stringContaining('recorded') })
  }
  expect(readdirSync(root)).toEqual([])
})
