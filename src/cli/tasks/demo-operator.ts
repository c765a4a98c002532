import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { appendFile, cp, mkdir, mkdtemp, open, rm, writeFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { basename, join } from 'node:path'
import type { Step } from '../../assessment/steps/step.js'
import type { DemoHands } from '../../console/model/services.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { HostOptions } from '../../kafka/config/host-settings.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { Operator, QuestionReply, StepQuestion } from '../../recovery/drive/ports/operator.js'
import { startFaultsIn } from '../../simulator/model/start-faults.js'
import type { ScenarioBroker } from '../../simulator/scenario/scenario-schema.js'
import type { Scenario } from '../../simulator/scenario.js'
import type { RunningSimulator } from '../../simulator/simulator.js'

/**
 * A running demo: its simulated cluster, its scenario, and the temporary folder that stands in for the hosts' disks.
 */
export interface Stage {
  readonly simulator: RunningSimulator
  readonly scenario: Scenario
  readonly folder: string
}

/** Plays the operator of a scenario: answers as its `disks` say, confirms everything, and works on the simulated hosts. */
export function demoOperator(stage: Stage, { stop, progress, confirm: print }: Operator): Operator {
  const { stateOf, pathsOf, onHost } = demoHands(stage)
  const reply = async (question: StepQuestion): Promise<QuestionReply> => {
    const disks = stateOf(question)
    return { disks, paths: await pathsOf(question, disks) }
  }
  const confirm: Operator['confirm'] = async (request) => (request.kind === 'dryRun' ? print(request) : 'yes')
  const ask: Operator['ask'] = (questions) => Promise.all(questions.map(reply))
  return { isPresent: true, takesTimeToAnswer: false, stop, ask, confirm, progress, onHost }
}

/** Does on the simulated hosts what an operator would check or do by hand on real ones. */
export function demoHands(stage: Stage): DemoHands {
  return {
    stateOf: (question) => trueState(brokerOf(stage, question.action.broker), question),
    pathsOf: (question, disks) => truePaths(stage, question, disks),
    onHost: (step) => onHost(stage, step),
  }
}

/** An id that no broker has is that of a dedicated controller. */
function brokerOf({ scenario }: Stage, id: number): ScenarioBroker {
  const disks = scenario.quorum?.emptied?.includes(id) ? 'emptied' : 'intact'
  return scenario.brokers.find((broker) => broker.id === id) ?? { id, logDirs: ['/metadata'], disks }
}

async function truePaths(stage: Stage, { action }: StepQuestion, disks: DiskAnswer | null): Promise<string[]> {
  const { broker, question, logDir } = action
  const host = brokerOf(stage, broker)
  if (question === 'copy') {
    const target = action.copy?.targets.find((candidate) => brokerOf(stage, candidate.broker).takesCopy === true)
    return target === undefined ? [] : writeHostDisks(stage, target.broker)
  }
  const isReadable = question !== 'returned' && ['intact', 'readable'].includes(disks ?? host.disks ?? 'intact')
  const mounts: string[] = []
  for (const path of isReadable ? (logDir === null ? host.logDirs : [logDir]) : []) {
    const into = await mkdtemp(join(stage.folder, `${basename(path)}-`))
    await stage.simulator.writeDisk(broker, path, into)
    mounts.push(into)
  }
  return mounts
}

/** The correct answer to a question about a broker's disks. Null if the question asks only for paths. */
function trueState({ id, disks }: ScenarioBroker, asked: StepQuestion): DiskAnswer | null {
  const [{ question }, { partitions }, { reading }] = [asked.action, asked.step, asked.assessment]
  if (question === 'mount' || question === 'copy') return null
  if (question === 'directory' && disks === 'gone') return 'emptied'
  if (question !== 'returned') return disks ?? 'intact'
  if (disks === 'intact' || disks === 'emptied') return disks
  const isEmpty = partitions.some((partition) => {
    const log = reportedLog(reading.logs.get(partitionName(partition))?.replicas.find(({ broker }) => broker === id))
    return log !== undefined && isEmptyLog(log)
  })
  return isEmpty ? 'emptied' : 'intact'
}

export function reachesHosts(scenario: Scenario): boolean {
  return scenario.quorum?.emptied !== undefined || scenario.brokers.some(({ startFaults }) => startFaults !== undefined)
}

/** Makes this machine the host of every broker, if the scenario asks for it. @returns the options that reach them */
export async function demoHosts(stage: Stage): Promise<HostOptions> {
  if (!reachesHosts(stage.scenario)) return {}
  const { emptied = [] } = stage.scenario.quorum ?? {}
  for (const { id, state, disks = 'intact' } of stage.scenario.brokers) {
    await writeProperties(stage, id, isVoter(stage, id) ? 'broker,controller' : 'broker')
    if (state === 'down' && disks === 'intact') await writeHostDisks(stage, id)
    else if (state !== 'down' && emptied.length > 0) {
      await writeHostDisks(stage, id)
      await imitateProcess(stage, id)
    }
  }
  for (const id of emptied) {
    await writeProperties(stage, id, 'controller')
    await mkdir(firstDisk(stage, id), { recursive: true })
  }
  const serverProperties = hostFile(stage, '{broker}', 'properties')
  return { hostPrefix: 'env', serverProperties, serverLog: hostFile(stage, '{broker}', 'log') }
}

function isVoter({ scenario }: Stage, id: number): boolean {
  return scenario.quorum?.voters?.includes(id) === true
}

async function writeProperties(stage: Stage, id: number, roles: string): Promise<void> {
  const dirs = brokerOf(stage, id).logDirs.map((path) => hostDisk(stage, id, path))
  const addresses = stage.simulator.bootstrapControllers?.split(',') ?? []
  const voters = (stage.scenario.quorum?.voters ?? []).map((voter, index) => `${voter}@${addresses[index]}`)
  const settings = `process.roles=${roles}\nnode.id=${id}\ncontroller.quorum.voters=${voters}\nlog.dirs=${dirs}\n`
  // The simulated quorum appends nothing while it is idle.
  await writeFile(hostFile(stage, id, 'properties'), `${settings}metadata.max.idle.interval.ms=0\n`)
  await appendFile(hostFile(stage, id, 'log'), '')
}

/** A controller without a metadata log copies that of the controller which has started before it. */
async function runAsController(stage: Stage, id: number): Promise<void> {
  await writeProperties(stage, id, 'controller')
  const logOf = (node: number): string => join(firstDisk(stage, node), METADATA_FOLDER)
  const source = [...stage.simulator.inspect().runningVoters].map(logOf).find(existsSync)
  if (source !== undefined && !existsSync(logOf(id))) await cp(source, logOf(id), { recursive: true })
  await imitateProcess(stage, id)
}

/** The host checks recognize a running node as a process with the lock file open. This one exits with the demo. */
async function imitateProcess(stage: Stage, id: number): Promise<void> {
  const lock = await open(join(firstDisk(stage, id), '.lock'), 'w')
  const holder = spawn('cat', { stdio: ['pipe', lock.fd, 'ignore'] })
  for (const handle of [holder, holder.stdin as Socket]) handle.unref()
  await lock.close()
}

function hostFile({ folder }: Stage, broker: number | string, kind: 'properties' | 'log'): string {
  return join(folder, `server-${broker}.${kind}`)
}

/** The local path that stands in for a simulated broker's log directory. */
function hostDisk({ folder }: Stage, broker: number, path: string): string {
  return join(folder, String(broker), path)
}

/** The directory that has the node's metadata log, its lock and its start faults. */
function firstDisk(stage: Stage, id: number): string {
  return hostDisk(stage, id, brokerOf(stage, id).logDirs[0] ?? '')
}

/** Writes the broker's directories as they are now. @returns their paths */
async function writeHostDisks(stage: Stage, broker: number): Promise<string[]> {
  const { logDirs } = brokerOf(stage, broker)
  await rm(hostDisk(stage, broker, ''), { recursive: true, force: true })
  for (const path of logDirs) await stage.simulator.writeDisk(broker, path, hostDisk(stage, broker, path))
  const hasCopy = isVoter(stage, broker) || stage.scenario.quorum?.emptied !== undefined
  if (hasCopy && reachesHosts(stage.scenario)) await stage.simulator.writeMetadataLog(firstDisk(stage, broker))
  return logDirs.map((path) => hostDisk(stage, broker, path))
}

/**
 * Loads the files that a copy or a remedy has written into the broker. If a fault remains, the files are kept and
 * Kafka's error is appended to the server log.
 */
async function loadHostDisks(stage: Stage, broker: number): Promise<void> {
  if (!existsSync(hostDisk(stage, broker, ''))) return
  const { logDirs } = brokerOf(stage, broker)
  for (const path of logDirs) await stage.simulator.loadDisk(broker, path, hostDisk(stage, broker, path))
  const [found] = startFaultsIn(firstDisk(stage, broker))
  if (found === undefined) return rm(hostDisk(stage, broker, ''), { recursive: true })
  const at = new Date().toISOString().replace('T', ' ').replace('.', ',').slice(0, -1)
  const exit = `[${at}] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\n${found.error}\n`
  await appendFile(hostFile(stage, broker, 'log'), exit)
}

async function onHost(stage: Stage, { action }: Step): Promise<void> {
  const { simulator } = stage
  if (action.kind === 'stop') {
    await simulator.apply({ supervise: { broker: action.broker } })
    await simulator.apply({ brokerDown: action.broker })
    if (action.cause === 'copy' || reachesHosts(stage.scenario)) await writeHostDisks(stage, action.broker)
  }
  for (const node of 'controllerOnly' in action ? action.controllerOnly : []) {
    await simulator.apply({ controllerOnly: node })
    if (existsSync(hostDisk(stage, node, '')) && reachesHosts(stage.scenario)) await runAsController(stage, node)
  }
  if (action.kind === 'restoreQuorum') {
    const dedicated = stage.scenario.quorum?.emptied?.find((id) => id === action.start?.node.id)
    if (dedicated !== undefined) await runAsController(stage, dedicated)
    return simulator.apply({ controllerUp: dedicated ?? true })
  }
  if (action.kind !== 'start') return
  const { broker, changed } = action
  const { logDirs, state } = brokerOf(stage, broker)
  for (const { path, disks } of changed) {
    // A broker that ran at the beginning has its emptied logs in the scenario already.
    for (const dir of path !== null ? [path] : state === 'down' ? logDirs : []) {
      const directory = { broker, path: dir }
      await simulator.apply(disks === 'intact' ? { repairLogDir: directory } : { replaceLogDir: directory })
    }
  }
  await loadHostDisks(stage, broker)
  await simulator.apply({ brokerUp: broker })
}
