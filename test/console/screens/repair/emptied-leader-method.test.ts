import { afterAll, beforeAll, expect, it } from 'vitest'
import { runRefusal } from '../../../../src/assessment/repair/run-refusal.js'
import type { ConsoleControl } from '../../../../src/console/app/screen.js'
import type { ConsoleData, RepairState } from '../../../../src/console/model/console-data.js'
import { createRuns } from '../../../../src/console/screens/plan/run/runs.js'
import { chooseMethod } from '../../../../src/console/screens/repair/repair-actions.js'
import {
  REPAIR_SCREEN,
  readRepairNow,
  repairKey,
  repairParams,
} from '../../../../src/console/screens/repair/repair-state.js'
import { NOTHING_REMEMBERED } from '../../../../src/incident/detectors/remembered.js'
import { type ConnectedCluster, connectCluster } from '../../../../src/kafka/cluster/connect.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../../../src/simulator/simulator.js'
import { memoryPorts } from '../../../assessment/repair/memory-ports.js'
import { watchedCluster } from '../../../assessment/repair/watched-cluster.js'
import { memoryStore } from '../../../memory-store.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

// On the demo's emptied leader, read as the console reads it: the method changes only by the operator, and the old disk
// counts as back only by the operator's own text, and opens no gate.

const target = { broker: 1, path: '/data/a' }
let simulator: RunningSimulator
let data: ConsoleData
const memory = memoryStore(NOTHING_REMEMBERED)
const ports = memoryPorts(memory)
const notices: string[] = []
/** What the operator answers, in turn; null: escape. */
let answers: (string | null)[] = []
let asked: string | null = null

beforeAll(async () => {
  const { events: _, topics, ...rest } = loadNamedScenario('emptied-leader')
  // Elected by hand below, the first in the assignment leads: only where that is the best, too.
  const best = topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions?.filter((one) => one.partition !== 1).map((one, partition) => ({ ...one, partition })),
  }))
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
  ask: async ({ expected }: { readonly expected?: string }) => {
    asked = expected ?? null
    return answers.shift() ?? null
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

/** Reads the repair. Given answers, presses w and types them. */
async function look(...typed: (string | null)[]) {
  const cluster = await connect(true)
  const { live, stop } = watchedCluster(cluster, ports)
  const read = await readRepairNow(control, { live }, { choices: state() })
  answers = typed
  const recordPorts = { ...ports, identify: () => Promise.reject(new Error('no disk is mounted')) }
  if (typed.length > 0) await chooseMethod(control, { live, recordPorts, runs: createRuns() }, read)
  await stop()
  await cluster.close()
  expect(state().failure).toBeNull()
  const repair = state().repair!
  const shown = { ...data, steps: { ...data.steps, assessment: repair.assessment } }
  return {
    ...repair,
    text: new DrawnConsole(shown, { columns: 120, rows: 60 }).show(REPAIR_SCREEN, repairParams(target)).text,
  }
}

it('the method stays, the evidence is named, and the old disk needs its own text and the gate', async () => {
  const words = { step: 'start', keep: 'keep', replace: 'replace', elect: 'elect' }
  const mayStart = () => {
    const repair = state().repair!
    return runRefusal('start', repair, { method: repair.method, readOnly: false, words })
  }
  const emptied = await look()
  expect(emptied).toMatchObject({ phase: 'emptyBack', method: 'replace', reason: 'emptied', changedFrom: null })
  expect(emptied.text).toMatch(/its log was seen empty.*> +\d+ +Stop broker 1.* now/s)
  // Empty at this moment: "keep" is refused, and nothing more is asked.
  expect((await look('keep')).method).toBe('replace')
  expect(asked).toBeNull()
  expect(notices.join()).toContain('was seen EMPTY, so it is not the old disk. Stop broker 1 first')

  await simulator.apply({ brokerDown: 1 })
  expect((await look('keep', null)).method).toBe('replace')
  const back = 'the old disk of broker 1 is back'
  expect(asked).toBe(back)
  const kept = await look('keep', back)
  expect(kept).toMatchObject({ method: 'keep', choices: { oldDiskBack: true } })
  expect(kept.text).not.toMatch(/Start broker 1.* now *$/m)
  expect(mayStart()).toMatch(/the start is not safe/)
  expect(await look('replace')).toMatchObject({ method: 'replace', choices: { oldDiskBack: false } })

  const writing = await connect(false)
  const partitions = state().repair!.gate.holds
  expect(partitions.length).toBeGreaterThan(0)
  await writing.elect({ kind: 'unclean', partitions }, 2_000)
  await writing.close()
  // What the alarm noted is no danger since the election; that its disk is not the old one is known.
  const { seenEmptiedAt } = emptied
  expect(await look()).toMatchObject({ method: 'replace', phase: 'away', seenEmptiedAt, changedFrom: null })
  expect(memory.kept.seenEmpty).toMatchObject([{ broker: 1, partitions: [] }])
  expect(mayStart()).toBeNull()
  // No one has typed that the old disk is back.
  data = { ...data, repairs: new Map([[repairKey(target), { ...state(), method: 'keep' }]]) }
  await look()
  expect(mayStart()).toMatch(/its disk is not the old one/)
  await look('replace')

  await simulator.apply({ brokerUp: 1 })
  expect(await look()).toMatchObject({ method: 'replace', phase: 'catchingUp' })
}, 60_000)
