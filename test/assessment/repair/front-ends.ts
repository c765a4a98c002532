import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'
import type { RepairMethod } from '../../../src/assessment/repair/method.js'
import { repair } from '../../../src/cli/commands/repair.js'
import { status } from '../../../src/cli/commands/status.js'
import type { RepairCommandOptions, RUNNABLE } from '../../../src/cli/options/repair.js'
import { CliError } from '../../../src/cli/process/exit.js'
import { journalsIn, seenEmptyIn } from '../../../src/cli/tasks/journals.js'
import type { ConsoleControl } from '../../../src/console/app/screen.js'
import type { ConsoleData, RepairState } from '../../../src/console/model/console-data.js'
import type { ConsoleServices } from '../../../src/console/model/services.js'
import { createRuns } from '../../../src/console/screens/plan/run/runs.js'
import { chooseMethod, planForGate, runRepairCommand } from '../../../src/console/screens/repair/repair-actions.js'
import { readRepairNow, repairKey } from '../../../src/console/screens/repair/repair-state.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { RepairCommands } from '../../../src/kafka/config/profile-schema.js'
import { Profiles } from '../../../src/kafka/config/profiles.js'
import { stateFolders } from '../../../src/kafka/config/state-folder.js'
import { RefusedError } from '../../../src/lib/refused.js'
import { localPorts } from '../../../src/recovery/local-ports.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { dataOf } from '../../console/screens/shown-scenario.js'
import { scriptContext } from '../plan/front-ends.js'
import { watchedCluster } from './watched-cluster.js'

// One step of a repair, asked of both front ends on one simulated cluster: whether it is done, or why it is refused.

type Step = (typeof RUNNABLE)[number]

export interface AskedStep {
  readonly scenario: object
  readonly step: Step
  readonly method: RepairMethod
  readonly writtenOff?: readonly string[]
  readonly readOnly?: boolean
  /** Before the step the broker is stopped, and another replica is elected. `acknowledged`: then its unread logs are given up. */
  readonly afterElection?: 'unsaved' | 'acknowledged'
}

/** Null: nothing forbids it, and it was done (an election: it was planned). Else why not, one line. */
export type Refusal = string | null

const TARGET = { broker: 1, path: '/data/b' }
const OPTIONS = { broker: TARGET.broker, logDir: TARGET.path, yes: true, maxBytesPerSecond: 0, timeLimitMs: 60_000 }

async function prepare({ scenario, afterElection }: AskedStep) {
  const simulator = await startSimulator(checkScenario(scenario, 'test'))
  const folder = await mkdtemp(join(tmpdir(), 'repair-front-ends-'))
  vi.stubEnv('KAFKA_RECOVERY_HOME', folder)
  onTestFinished(async () => {
    await simulator.stop()
    vi.unstubAllEnvs()
    await rm(folder, { recursive: true, force: true })
  })
  if (afterElection !== undefined) {
    const context = scriptContext(() => {})
    const connection = { bootstrapServer: simulator.bootstrapServers }
    await repair(context, { ...OPTIONS, ...connection }, [])
    await simulator.apply({ brokerDown: TARGET.broker })
    expect(await repair(context, { ...OPTIONS, ...connection, method: 'replace', run: 'elect' }, [])).toBe(0)
    if (afterElection === 'acknowledged')
      await status(context, { ...connection, acknowledgeUnsaved: [TARGET.broker] }, [])
  }
  // Each command leaves a file: that is how it shows that it ran.
  const ran = join(folder, 'ran')
  const touch = ['touch', ran]
  const commands: RepairCommands = { checkDisk: touch, stop: touch, start: touch, restart: touch }
  return { servers: simulator.bootstrapServers, folder, commands, hasRun: () => existsSync(ran) }
}

/** `repair --run STEP --yes`, in this process. */
export async function byCommandLine(asked: AskedStep): Promise<Refusal> {
  const { servers, commands, hasRun } = await prepare(asked)
  const { step, method, writtenOff, readOnly } = asked
  await new Profiles(stateFolders().profiles).add({ name: 'p', bootstrapServers: servers, repair: { commands } })
  const options: RepairCommandOptions = {
    ...OPTIONS,
    profile: 'p',
    method,
    run: step,
    ...(writtenOff === undefined ? {} : { writeOff: writtenOff }),
    ...(readOnly === undefined ? {} : { readOnly }),
    // Whether it may be done is asked here, not what comes of it.
    ...(step === 'elect' ? { dryRun: true } : {}),
  }
  try {
    await repair(
      scriptContext(() => {}),
      options,
      [],
    )
  } catch (error) {
    if (error instanceof CliError || error instanceof RefusedError) return error.message
    throw error
  }
  if (step !== 'elect' && !hasRun()) throw new Error('neither refused nor run')
  return null
}

/** The same command from the Repair screen; whatever it asks is typed. */
export async function byConsole(asked: AskedStep): Promise<Refusal> {
  const { servers, folder, commands, hasRun } = await prepare(asked)
  const { step, method, writtenOff = [], readOnly = false } = asked
  const cluster = await connectCluster({
    bootstrapServers: servers.split(',').map((server) => ({ host: '127.0.0.1', port: Number(server.split(':')[1]) })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: 93,
  })
  const memory = seenEmptyIn(servers.split(','))
  const recordPorts = localPorts({
    folder: join(folder, 'seen'),
    memory,
    journals: journalsIn(undefined),
    servers: [],
  })
  const { live, stop } = watchedCluster(cluster, recordPorts)
  onTestFinished(async () => {
    await stop()
    await cluster.close()
  })
  const opened: RepairState = {
    ...TARGET,
    method,
    oldDiskBack: false,
    writtenOff: new Set(writtenOff),
    repair: null,
    failure: null,
  }
  const read = await dataOf(checkScenario(asked.scenario, 'test'))
  let data: ConsoleData = {
    ...read,
    place: { ...read.place, readOnly, repairCommands: commands },
    repairs: new Map([[repairKey(TARGET), opened]]),
  }
  const notices: string[] = []
  const control = {
    get data() {
      return data
    },
    ui: { stack: [{ screen: 'repair', params: {} }] },
    update: (change: (before: ConsoleData) => ConsoleData) => {
      data = change(data)
    },
    notice: (text: string) => void notices.push(text),
    ask: async ({ expected }: { readonly expected?: string }) => expected ?? method,
    open: () => {},
    changeList: () => {},
  } as unknown as ConsoleControl<ConsoleData>
  const services = {
    cluster,
    recordPorts,
    live,
    runs: createRuns(),
    stepTools: { demo: null },
  } as unknown as ConsoleServices
  const first = await readRepairNow(control, services, { choices: opened })
  // An earlier command may have declared another method.
  if (first.method !== method) await chooseMethod(control, services, first)
  const found = await readRepairNow(control, services, first)
  expect(found.method).toBe(method)
  if (step === 'elect') {
    planForGate(control, services, found)
    return data.plan === null ? (notices.at(-1) ?? 'nothing was planned') : null
  }
  await runRepairCommand(control, services, found, step)
  return hasRun() ? null : (notices.at(-1) ?? 'neither refused nor run')
}
