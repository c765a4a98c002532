import { expect, test } from 'vitest'
import { runsInServerLog } from '../../../src/disks/inspection/start-history.js'
import type { SupervisedState } from '../../../src/kafka/cluster/supervision.js'
import { RestartTracker } from '../../../src/recovery/supervision/restart-tracker.js'
import type { NodeSighting } from '../../../src/recovery/supervision/sight-node.js'

const BEGUN = ['INFO Registered kafka:type=kafka.Log4jController MBean', 'INFO Transition from SHUTDOWN to STARTING']
const LOADING = [...BEGUN, 'INFO Loading logs from log dirs ArrayBuffer(/data)']
const LOADED = [...LOADING, 'INFO Loaded 12 logs in 90000ms']
const STARTED = [...LOADED, 'INFO Kafka Server started']
const FAILED = [...LOADING, 'ERROR Shutdown broker because all log dirs in /data have failed']
const NOW_MS = 1e12

/** The runs follow each other after 2 s, plus any seconds between them. The log passes midnight. */
function logOf(...runs: (string[] | number)[]): NodeSighting['logged'] {
  let ms = Date.UTC(2026, 0, 1, 23, 59, 55)
  const lines = runs.flatMap((run) => {
    ms += typeof run === 'number' ? run * 1_000 : 2_000
    return typeof run === 'number' ? [] : run.map((line) => `[${new Date(ms).toISOString()}] ${line}`)
  })
  return runsInServerLog(lines.join('\n'))
}

function unit(restarts: number, phase: SupervisedState['phase'] = 'running'): SupervisedState {
  return { name: 'unit kafka.service', phase, runId: 'a', uptimeMs: 500, restarts, lastExit: null, marks: [] }
}

function verdictOf(given: Partial<NodeSighting>, tracker = new RestartTracker(), requestedAtMs: number | null = null) {
  const booting = { state: null, marks: [], run: { id: 'a', uptimeMs: 500 }, logged: [], logAgeMs: 1_000 }
  const { phase, restarts } = tracker.after({ ...booting, process: 'stopped', ...given }, NOW_MS, requestedAtMs)
  const loop = restarts?.isCrashLoop ? `loop of ${restarts.count}` : restarts && 'restarted'
  return [phase, loop, restarts?.isLoading && 'loading'].filter(Boolean).join(', ')
}

const EARLY_EXIT = { at: new Date(NOW_MS), status: 1, event: null, startedAt: new Date(NOW_MS - 30_000) } as const
const LOOP = [FAILED, FAILED, FAILED]
const process = 'starting'

test.each<[string, string, Partial<NodeSighting>]>([
  ['a JVM that boots after failed starts', 'launched, loop of 2', { logged: logOf(...LOOP) }],
  ['a JVM that boots after killed starts', 'launched, loop of 2', { logged: logOf(LOADING, LOADING, LOADING) }],
  ['a pause between failed starts', 'restarting, loop of 2', { logged: logOf(...LOOP), run: null }],
  ['a loop that was stopped', 'stopped', { logged: logOf(...LOOP), run: null, logAgeMs: 8_000 }],
  ['a JVM that boots long after a loop', 'launched', { logged: logOf(...LOOP), logAgeMs: 20_000 }],
  ['a start long after a loop', 'launched', { logged: logOf(...LOOP, 20, BEGUN), process }],
  ['a third try by hand', 'launched', { logged: logOf(FAILED, 90, FAILED, 90, BEGUN), process }],
  ['a start after a good run', 'launched', { logged: logOf(...LOOP, STARTED, BEGUN), process }],
  ['a restart that loads its logs', 'launched, loop of 3, loading', { logged: logOf(...LOOP, LOADING), process }],
  ['a restart that has loaded them', 'launched, loop of 3, loading', { logged: logOf(...LOOP, LOADED), process }],
  ['a controller that runs after a loop', 'running', { logged: logOf(...LOOP, STARTED), process: 'controller' }],
  ['a unit whose starts fail', 'launched, loop of 9', { state: unit(9), logged: logOf(FAILED) }],
  ['a unit with old restarts that starts', 'launched, restarted', { state: unit(9), logged: logOf(...LOOP, STARTED) }],
  [
    'a quiet log after a late exit',
    'launched, restarted',
    { state: { ...unit(2), lastExit: { ...EARLY_EXIT, startedAt: new Date(0) } } },
  ],
  ['a quiet log after an early exit', 'launched, loop of 2', { state: { ...unit(2), lastExit: EARLY_EXIT } }],
  ['a quiet log after an unknown exit', 'launched, restarted', { state: unit(9) }],
  ['a unit with old restarts that serves', 'running', { state: unit(9), run: null, process: 'serving' }],
  ['a unit that is started on request', 'launched', { state: unit(0), logged: logOf(...LOOP) }],
  ['a unit that will be started', 'restarting, restarted', { state: unit(0, 'restarting'), run: null }],
  ['a unit that has given up', 'stopped', { state: unit(5, 'stopped'), run: null, logged: logOf(...LOOP) }],
])('%s counts as: %s', (_, verdict, sighting) => {
  expect(verdictOf(sighting)).toBe(verdict)
})

test('without any log, the third process shows a loop, and the start by a step ends it', () => {
  const tracker = new RestartTracker()
  const sight = (id: string, requestedAtMs: number | null = null) =>
    verdictOf({ run: { id, uptimeMs: 500 }, logAgeMs: null }, tracker, requestedAtMs)
  expect([sight('a'), sight('b'), sight('b'), sight('c')]).toEqual([
    'launched',
    'launched',
    'launched',
    'launched, loop of 2',
  ])
  expect(sight('d', NOW_MS)).toBe('launched')
})

test('the failures before the start by a step do not count', () => {
  expect(verdictOf({ logged: logOf(...LOOP, BEGUN), process }, undefined, NOW_MS - 1_500)).toBe('launched')
})
