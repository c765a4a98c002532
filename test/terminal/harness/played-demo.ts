import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inject, onTestFinished } from 'vitest'
import { nodeProgressStore } from '../../../src/incident/files/store.js'
import { NO_PROGRESS, type Progress } from '../../../src/incident/state/progress.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { reportedLog } from '../../../src/kafka/cluster/replica-log.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { type ProgramOptions, type ScreenProgram, startProgram } from './screen-program.js'

/** A built-in demo in a pty. */
export interface RunningDemo {
  readonly screen: ScreenProgram
  /** What the demo's simulator and salvages hold now, compared with the scenario's beginning. */
  outcome(): Promise<DemoOutcome>
}

interface DemoOutcome {
  readonly offline: readonly string[]
  readonly failedDirs: readonly string[]
  /** `partition on broker: offsets` that a replica held at first, and that neither the leader nor a salvage holds. */
  readonly lostUnsaved: readonly string[]
}

export async function startDemo(name: string, terminal: ProgramOptions = {}): Promise<RunningDemo> {
  const home = await mkdtemp(join(tmpdir(), 'kafka-recovery-played-'))
  const program = [join(inject('packageRoot'), 'bin/kafka-recovery.js'), 'demo', '--scenario', name]
  const screen = startProgram(process.execPath, [...program, '--refresh-ms', '300'], {
    env: { KAFKA_RECOVERY_HOME: join(home, 'home'), TMPDIR: home },
    ...terminal,
  })
  onTestFinished(async () => {
    await screen.dispose()
    await rm(home, { recursive: true, force: true })
  })
  const folder = async (): Promise<string | null> => {
    const found = (await readdir(home)).find((entry) => entry.startsWith('kafka-recovery-demo-'))
    return found === undefined ? null : join(home, found)
  }
  const progress = async (): Promise<Progress> => {
    const path = await folder()
    return path === null ? NO_PROGRESS : nodeProgressStore(path).load(`SIMULATED-${name}`)
  }
  // The incident of a demo with events begins only after some seconds.
  if (loadNamedScenario(name).events?.length) await screen.waitFor(/\d offline/)
  await screen.waitFor(/ r recover /)
  await screen.waitFor((lines) => !/being read|reading (logs|the cluster)/.test(lines.join('\n')))
  return { screen, outcome: async () => outcomeOf(name, await progress(), (await folder()) ?? '') }
}

interface Log {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[]
}

/** The leader epoch of the record at an offset, which identifies the record. Undefined: the log has none there. */
function epochAt({ logStartOffset, logEndOffset, epochs }: Log, offset: number): number | undefined {
  return offset < logStartOffset || offset >= logEndOffset
    ? undefined
    : epochs.findLast(([, start]) => start <= offset)?.[0]
}

/** The simulator runs inside the demo's process, so it is asked over its ports, like any cluster. */
async function outcomeOf(name: string, { brokers }: Progress, folder: string): Promise<DemoOutcome> {
  const cluster = await connectCluster({
    bootstrapServers: brokers.flatMap(({ host, port, state }) =>
      state === 'up' && host && port ? [{ host, port }] : [],
    ),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: 93,
  })
  onTestFinished(() => cluster.close())
  const snapshot = await cluster.snapshot({ logDirs: true, elr: false, configs: false, quorum: false })
  const read = await cluster.readReplicaLogs(snapshot.partitions, {
    durationMs: 10_000,
    history: true,
    placements: false,
  })
  const salvages = (await readdir(join(folder, 'salvages')).catch(() => [])).filter((entry) =>
    entry.startsWith('salvage-'),
  )
  const manifests = await Promise.all(salvages.map((salvage) => readManifest(join(folder, 'salvages', salvage))))
  const twin = await startSimulator({ ...loadNamedScenario(name), events: [] })
  onTestFinished(() => twin.stop())
  const lostUnsaved = read.flatMap(({ state, replicas }) => {
    const led = reportedLog(replicas.find(({ broker }) => broker === state.leader))
    const leader = led && { ...led, epochs: led.epochs.map(({ epoch, startOffset }) => [epoch, startOffset] as const) }
    const saved = manifests
      .flatMap(({ files }) => files)
      .flatMap((file) => (partitionName(file) === partitionName(state) ? file.ranges : []))
    return [...(twin.inspect().partition(state.topic, state.partition)?.logs ?? [])].flatMap(([broker, log]) => {
      let lost = 0
      for (let offset = log.logStartOffset; offset < log.logEndOffset; offset += 1) {
        const epoch = epochAt(log, offset)
        if (leader !== undefined && epochAt(leader, offset) === epoch) continue
        if (!saved.some((range) => range.epoch === epoch && range.from <= offset && offset <= range.to)) lost += 1
      }
      return lost === 0 ? [] : [`${partitionName(state)} on ${broker}: ${lost}`]
    })
  })
  return {
    offline: snapshot.partitions.filter(({ leader }) => leader === null).map(partitionName),
    failedDirs: (snapshot.logDirs ?? []).filter(({ state }) => state === 'offline').map(({ path }) => path),
    lostUnsaved,
  }
}
