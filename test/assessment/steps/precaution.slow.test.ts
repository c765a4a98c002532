import { expect, test } from 'vitest'
import type { Assessment } from '../../../src/assessment/assessment.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { progressLines } from '../../../src/incident/files/progress-file.js'
import { record } from '../../../src/incident/incident-stores.js'
import { totalsOf } from '../../../src/incident/outcome/totals.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { importInspectionIntoIncident } from '../../../src/recovery/drive/inspection/join-inspection.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { broker, log, offline } from '../../../src/simulator/scenarios/parts.js'
import { memoryStore } from '../../memory-store.js'
import { modelCluster } from '../../robot/model-cluster.js'
import { inspectionOf } from '../../robot/model-inspection.js'
import { World } from '../../robot/world.js'

/** Broker 3 led last and was killed. Broker 1 has 100 records of zz-0, and one of each of the `others`. */
function outage({ others = 0, recordBytes = 1_000, endOnKilled = 100, room = 1e12 }) {
  const logTo = (end: number) => ({ ...log(0, end, [[0, 0]]), highWatermark: end, sizeBytes: end * recordBytes })
  const partition = (index: number, live: number, killed: number) =>
    offline(index, [3, 1], 3, { 1: logTo(live), 3: logTo(killed) }, { elr: [3], lastKnownElr: [3] })
  const topics = [
    { name: 'a', partitions: Array.from({ length: others }, (_, index) => partition(index, 1, 1)) },
    { name: 'zz', partitions: [partition(0, 100, endOnKilled)] },
  ].filter(({ partitions }) => partitions.length > 0)
  const brokers = [broker(1), broker(3, { state: 'down', stopped: 'kill' })]
  const world = new World(checkScenario({ clusterId: 'SIMULATED-precaution', brokers, topics }, 'test'))
  const ports = {
    cluster: modelCluster(world, async () => {}, false),
    clock: { monotonicMs: () => world.clock.now(), now: () => new Date(world.clock.now()), sleep: async () => {} },
    requestTimeoutMs: 60_000,
    memory: memoryStore(NOTHING_REMEMBERED),
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => false,
    bytesForSaves: async () => room,
  }
  return { world, ports, read: () => readAssessment(ports.cluster, ports, { durationMs: 60_000 }) }
}

function savedOfLastTopic({ steps }: Assessment): string[] {
  return steps
    .flatMap(({ action }) => (action.kind === 'save' ? action.records : []))
    .filter(({ topic }) => topic === 'zz')
    .flatMap(({ replicas }) => replicas.flatMap(({ ranges }) => ranges.map(({ from, to }) => `${from}-${to}`)))
}

test('a torn log behind 10,000 small ones is saved whole, and its truncation is counted', async () => {
  const { world, read } = outage({ others: 10_000, endOnKilled: 60 })
  const before = await read()
  expect(savedOfLastTopic(before)).toEqual(['0-99'])
  expect(before.steps[0]?.reason).not.toContain('as many of them')
  expect([...progressLines('c', before.incident.progress)].join('').length).toBeLessThan(1_000_000)
  await world.play({ brokerUp: 3 })
  expect(totalsOf((await read()).incident.progress, new Set()).cut).toBe(40)
})

async function declaredIntact(change: Parameters<typeof outage>[0]): Promise<Assessment> {
  const { ports, read } = outage(change)
  const { clusterId, readAt: at } = (await read()).reading.snapshot
  const fact = { broker: 3, disks: 'intact', logDir: null, mounts: [], by: 'operator', phase: 'down', lastLed: null }
  await record(ports, clusterId, {
    type: 'declared',
    declarations: [{ ...fact, at }],
    isOldDiskBack: false,
    at,
  } as never)
  return read()
}

const startIn = ({ steps }: Assessment) => steps.find(({ kind }) => kind === 'start')!

test('a log of a gigabyte is saved whole, and its start has no risk', async () => {
  const assessment = await declaredIntact({ recordBytes: 10_000_000 })
  expect(savedOfLastTopic(assessment)).toEqual(['0-99'])
  expect(startIn(assessment).accept).toEqual([])
})

test.each([
  ['time', { recordBytes: 30_000_000 }, '36-99', 'in about 60 s', 'Up to 36 records (about 1.0 GiB)'],
  ['room', { room: 80_000 }, '60-99', 'recover --salvage DIR', 'Up to 60 records (about 58 KiB)'],
])('what does not fit into the %s is a risk of the start, with its size', async (_, change, saved, limit, risk) => {
  const assessment = await declaredIntact(change)
  expect(savedOfLastTopic(assessment)).toEqual([saved])
  expect(assessment.steps[0]?.reason).toContain(limit)
  expect(startIn(assessment)).toMatchObject({ accept: ['unreadLog'], reason: expect.stringContaining(risk) })
})

test.each([
  [{ unreadBytes: 0 }, []],
  [{ unreadBytes: 50_000, isRecoveryChecked: true }, []],
  [{ unreadBytes: 50_000 }, ['0-99']],
])('the disk of a killed broker with %j leaves %j to save', async (checked, saved) => {
  const { world, ports, read } = outage({})
  const before = await read()
  world.clock.advance(1_000)
  const inspection = inspectionOf(world, 3, world.disksOf(3))
  for (const { logs } of inspection.directories) for (const one of logs) Object.assign(one, checked)
  await importInspectionIntoIncident(before, inspection, ports)
  expect(savedOfLastTopic(await read())).toEqual(saved)
})
