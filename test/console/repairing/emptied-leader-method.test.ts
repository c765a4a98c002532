import { afterAll, beforeAll, expect, it } from 'vitest'
import { runRefusal } from '../../../src/assessment/repair/run-refusal.js'
import type { ConsoleControl } from '../../../src/console/app/screen.js'
import type { ConsoleData, RepairState } from '../../../src/console/model/console-data.js'
import { chooseNextMethod } from '../../../src/console/screens/repair/repair-actions.js'
import {
  REPAIR_SCREEN,
  readRepairNow,
  repairKey,
  repairParams,
} from '../../../src/console/screens/repair/repair-state.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'
import { clockText } from '../../../src/views/layout/amounts.js'
import { memoryStore } from '../../memory-store.js'
import { memoryPorts } from '../../repair/memory-ports.js'
import { watchedCluster } from '../../repair/watched-cluster.js'
import { DrawnConsole, dataOf } from '../screens/shown-scenario.js'

// Proves, on the demo's emptied leader, read as the console reads it: from the alarm to the return the method does not change unless the operator
// changes it, nothing is ticked off that no one saw, and the old disk is taken for back only by the operator's own text, and past no gate.

const target = { broker: 1, path: '/data/a' }
let simulator: RunningSimulator
let data: ConsoleData
const memory = memoryStore(NOTHING_REMEMBERED)
const ports = memoryPorts(memory)
const notices: string[] = []
/** What the operator answers; null: escape. */
let answer: string | null = null
let asked: string | null = null

beforeAll(async () => {
  const { events: _, topics, ...rest } = loadNamedScenario('emptied-leader')
  // Elected by hand below, the first in the assignment leads: only where that is the best, too.
  const best = topics.map((topic) => ({ ...topic, partitions: topic.partitions?.filter((one) => one.partition !== 1) }))
  const scenario = { ...rest, topics: best }
  data = await dataOf(scenario)
  simulator = await startSimulator({ ...scenario, catchUpOffsetsPerSecond: 20 })
  const evidence = data.outage!.partitions.flatMap((one) => one.evidence ?? [])
  const path = evidence.flatMap(({ replicas }) => replicas).find((log) => log.kind === 'read' && log.broker === 1)
  expect(path).toMatchObject({ logDir: expect.any(String) })
  target.path = path?.kind === 'read' ? (path.logDir ?? '') : ''
  const opened: RepairState = {
    ...target,
    method: null,
    oldDiskBack: false,
    writtenOff: new Set(),
    repair: null,
    failure: null,
  }
  data = { ...data, repairs: new Map([[repairKey(target), opened]]) }
}, 60_000)
afterAll(() => simulator.stop())

const control = {
  get data() {
    return data
  },
  update: (change: (before: ConsoleData) => ConsoleData) => {
    data = change(data)
  },
  notice: (text: string) => void notices.push(text),
  ask: async ({ expected }: { readonly expected: string }) => {
    asked = expected
    return answer
  },
} as unknown as ConsoleControl<ConsoleData>

async function connect(readOnly: boolean): Promise<ConnectedCluster> {
  const [host = '', port] = simulator.bootstrapServers.split(',')[1]?.split(':') ?? []
  return connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly },
    requestTimeoutMs: 2_000,
    replicaLogInfoApiKey: 93,
  })
}

const state = () => data.repairs.get(repairKey(target))!

async function look() {
  const cluster = await connect(true)
  const { live, stop } = watchedCluster(cluster, ports)
  const repair = await readRepairNow(control, { live }, { choices: state() })
  await stop()
  await cluster.close()
  expect(state().failure).toBeNull()
  return {
    ...repair,
    statuses: Object.fromEntries(repair.steps.map(({ id, status }) => [id, status])),
    text: new DrawnConsole(data, { columns: 120, rows: 60 }).show(REPAIR_SCREEN, repairParams(target)).text,
  }
}

it('the method stays, the evidence is named, and the old disk needs its own text and the gate', async () => {
  const words = { step: 'start', keep: 'keep', replace: 'replace', elect: 'elect' }
  const mayStart = () => {
    const repair = state().repair!
    return runRefusal('start', repair, { method: repair.method, readOnly: false, words })
  }
  const emptied = await look()
  const at = emptied.seenEmptiedAt
  expect(emptied.phase).toBe('emptyBack')
  expect(emptied).toMatchObject({ method: 'replace', reason: 'emptied', changedFrom: null })
  expect(emptied.text).toContain(`its log was seen empty at ${clockText(at!)}`)
  expect(emptied.statuses).toMatchObject({ stop: 'now', swapDisk: 'already' })
  // Empty at this moment: "keep" is passed over, and nothing is asked.
  await chooseNextMethod(control, state())
  await chooseNextMethod(control, state())
  expect(state().repair?.method).toBe('replace')
  expect(asked).toBeNull()
  expect(notices.join()).toMatch(/seen EMPTY at \d\d:\d\d, so it is not the old disk. Stop broker 1 first/)
  data = { ...data, repairs: new Map([[repairKey(target), { ...state(), method: null }]]) }

  await simulator.apply({ brokerDown: 1 })
  expect(await look()).toMatchObject({
    method: 'replace',
    statuses: { stop: 'done', elect: 'now', swapDisk: 'already' },
  })
  // With the old disk, as the operator types it: its steps are shown, and the gate is as shut as before.
  await chooseNextMethod(control, state())
  answer = null
  await chooseNextMethod(control, state())
  expect(asked).toBe('the old disk of broker 1 is back')
  expect(state().repair?.method).toBe('replace')
  await chooseNextMethod(control, state())
  answer = asked
  await chooseNextMethod(control, state())
  expect(state()).toMatchObject({ method: 'keep', oldDiskBack: true })
  expect(await look()).toMatchObject({ method: 'keep', statuses: { swapDisk: 'blocked', start: 'blocked' } })
  expect(mayStart()).toMatch(/the gate is shut/)
  await chooseNextMethod(control, state())
  expect(state()).toMatchObject({ method: 'replace', oldDiskBack: false })
  data = { ...data, repairs: new Map([[repairKey(target), { ...state(), method: null }]]) }

  const writing = await connect(false)
  const partitions = state().repair!.gate.holds
  expect(partitions.length).toBeGreaterThan(0)
  await writing.elect({ kind: 'unclean', partitions }, 2_000)
  await writing.close()
  // What the alarm noted is no danger since the election; that its disk is not the old one is known.
  const elected = await look()
  expect(memory.kept.seenEmpty).toMatchObject([{ broker: 1, partitions: [] }])
  expect(elected).toMatchObject({
    method: 'replace',
    phase: 'away',
    seenEmptiedAt: at,
    statuses: { gate: 'done', swapDisk: 'already', start: 'now' },
  })
  expect(elected.changedFrom).toBeNull()
  expect(elected.text).not.toMatch(/done +(Replace|Format|Read the log|Check the disk)/)
  expect(mayStart()).toBeNull()
  // No one has typed that the old disk is back.
  data = { ...data, repairs: new Map([[repairKey(target), { ...state(), method: 'keep' }]]) }
  const kept = await look()
  expect(kept.statuses.start).toBe('blocked')
  expect(mayStart()).toMatch(/its disk is not the old one/)
  data = { ...data, repairs: new Map([[repairKey(target), { ...state(), method: 'replace' }]]) }

  // Started, and not unfenced yet: there is nothing to stop, and nothing to start again.
  await simulator.apply({ brokerFenced: 1 })
  const registering = await look()
  expect(registering.brokerState).toBe('fenced')
  expect(registering.statuses).toMatchObject({ stop: 'done', start: 'done', watch: 'now' })
  expect(registering.text).toContain('broker 1 was started and is still fenced')
  await simulator.apply({ brokerUp: 1 })
  const back = await look()
  expect(back.method).toBe('replace')
  expect(back.phase).toBe('catchingUp')
  expect(back.text).not.toMatch(/done +(Replace|Format|Read the log|Check the disk)/)
  expect(back.statuses).toMatchObject({ swapDisk: 'already', start: 'done', watch: 'now' })
}, 60_000)
