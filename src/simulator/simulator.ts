import { epochTimers, type Timers } from '../lib/clock.js'
import { buildCluster } from './build.js'
import { Controller } from './controller/controller.js'
import { Events } from './events.js'
import { type Inspection, inspect } from './inspect.js'
import { loadDisk } from './load-disk.js'
import { HOST, type SimulatedBroker } from './model/broker.js'
import { checkEvent, SIMULATED_PREFIX } from './scenario/scenario-checks.js'
import { eventSchema, type Scenario, type ScenarioEvent, type ScenarioFault } from './scenario/scenario-schema.js'
import { replicaLogInfoKey } from './server/api-table.js'
import { BrokerServer } from './server/broker-server.js'
import { Faults } from './server/faults.js'
import { type OnRequest, RequestLog } from './server/request-log.js'
import { writeDisk, writeMetadataLog } from './write-disk.js'

/** Kafka's default (unclean.leader.election.interval.ms). */
const UNCLEAN_ELECTION_INTERVAL_MS = 300_000

export interface SimulatorOptions {
  /** The port of the broker with the lowest id. The others get the following ports. By default, free ports are used. */
  readonly port?: number
  /** One JSON line is appended for each request. */
  readonly requestLogFile?: string
  /** Called for each request before it is answered. The answer waits for a promise that it returns. */
  readonly onRequest?: OnRequest
  readonly clock?: Timers
}

export interface RunningSimulator {
  /** Begins with SIMULATED. */
  readonly clusterId: string
  /** `127.0.0.1:P,...`: the brokers that were up when it started. */
  readonly bootstrapServers: string
  /**
   * `127.0.0.1:P,...` of every controller, or null in ZooKeeper mode. A dedicated controller answers even if all
   * brokers are down.
   */
  readonly bootstrapControllers: string | null
  /** The value for `unstable.getReplicaLogInfoApiKey`, or null if the brokers do not serve GetReplicaLogInfo. */
  readonly replicaLogInfoApiKey: number | null
  /** The port of each broker by id, including those that are down. */
  readonly ports: ReadonlyMap<number, number>
  /** Applies an event now, and resolves once the ports and the metadata show it. */
  apply(event: ScenarioEvent): Promise<void>
  /**
   * Writes a log directory, failed or not, into an empty or new folder, as Kafka stores it.
   * @throws Error for an unknown broker or directory, or a folder with contents; the system's error
   */
  writeDisk(broker: number, logDir: string, into: string): Promise<void>
  /** Adds the controllers' metadata log to a folder from `writeDisk`. @throws the system's error */
  writeMetadataLog(into: string): Promise<void>
  /** Loads a stopped broker's logs back from a folder from `writeDisk`. @throws the system's error */
  loadDisk(broker: number, logDir: string, from: string): Promise<void>
  /** Injects a fault into the brokers' requests from now on. */
  addFault(fault: ScenarioFault): void
  /**
   * Injects a fault into the controllers' requests, which `addFault` does not affect. Its `broker` is a controller id.
   */
  addControllerFault(fault: ScenarioFault): void
  clearFaults(): void
  /** The controllers replace their metadata log with a snapshot of the present. */
  trimMetadataLog(): void
  /** The cluster's true state, regardless of what its brokers report. */
  inspect(): Inspection
  /** Closes every port and connection; nothing is left behind. */
  stop(): Promise<void>
}

/**
 * Starts a simulated cluster in this process, on loopback. The scenario's events are timed from when it is up.
 * @throws the system's error, after closing everything, if a port is in use or the request log cannot be opened
 */
export async function startSimulator(scenario: Scenario, options: SimulatorOptions = {}): Promise<RunningSimulator> {
  const clock = options.clock ?? epochTimers
  if (!scenario.clusterId.startsWith(SIMULATED_PREFIX)) {
    throw new Error(`clusterId: must begin with ${SIMULATED_PREFIX}`)
  }
  const cluster = buildCluster(scenario, clock)
  const controller = new Controller(cluster, scenario.catchUpOffsetsPerSecond ?? null)
  const startedAt = clock.now()
  const faults = new Faults(scenario.faults ?? [], () => clock.now() - startedAt)
  const log = options.requestLogFile === undefined ? null : new RequestLog(options.requestLogFile)
  const onRequest: OnRequest = (request, named) => {
    log?.append(request)
    return options.onRequest?.(request, named)
  }
  const controllerFaults = new Faults([], () => clock.now() - startedAt)
  const serverOf = (broker: SimulatedBroker, own: Faults) =>
    [broker, new BrokerServer({ broker, controller, faults: own, onRequest })] as const
  const servers = new Map([
    ...[...cluster.brokers.values()].map((broker) => serverOf(broker, faults)),
    ...cluster.controllerNodes.map((node) => serverOf(node, controllerFaults)),
  ])
  const events = new Events(controller, {
    open: async (node) => servers.get(node)?.listen(),
    close: async (node) => servers.get(node)?.goDown(),
  })
  const timers = new Set<() => void>()
  const stop = async (): Promise<void> => {
    for (const cancel of timers) cancel()
    timers.clear()
    await events.stop()
    controller.replication.stop()
    await Promise.all([...servers.values()].map((server) => server.close()))
    log?.close()
  }
  try {
    let port = options.port ?? 0
    for (const broker of cluster.brokers.values()) {
      broker.port = port
      if (port > 0) port += 1
      // Brokers that are down get a port too, which they use when they return.
      await servers.get(broker)?.listen()
    }
    for (const node of cluster.controllerNodes) await servers.get(node)?.listen()
    for (const node of cluster.controllerNodes) {
      if (!cluster.quorum.running.has(node.id)) await servers.get(node)?.goDown()
    }
    for (const broker of cluster.brokers.values()) {
      if (broker.state.current === 'down') await servers.get(broker)?.goDown()
    }
  } catch (error) {
    await stop()
    throw error
  }

  let stopped = false
  const later = (ms: number, task: () => void): void => {
    const cancel = clock.after(ms, () => {
      timers.delete(cancel)
      task()
    })
    timers.add(cancel)
  }
  for (const { afterMs, ...event } of scenario.events ?? [])
    later(afterMs, () => void events.apply(event).catch(() => undefined))
  const every = (ms: number, task: () => void): void => {
    const run = (): void => {
      if (cluster.quorum.leader >= 0) task()
      later(ms, run)
    }
    later(ms, run)
  }
  const balanceMs = scenario.leaderImbalanceCheckMs
  if (balanceMs !== undefined) every(balanceMs, () => controller.balanceLeaders())
  every(scenario.uncleanElectionIntervalMs ?? UNCLEAN_ELECTION_INTERVAL_MS, () => controller.electUncleanly())

  return {
    clusterId: cluster.clusterId,
    bootstrapServers: [...cluster.brokers.values()]
      .filter((broker) => broker.isUp && !broker.notOnListener)
      .map((broker) => `${HOST}:${broker.port}`)
      .join(','),
    bootstrapControllers: cluster.controllerNodes.map(({ port }) => `${HOST}:${port}`).join(',') || null,
    replicaLogInfoApiKey: replicaLogInfoKey(cluster.personality),
    ports: new Map([...cluster.brokers.values()].map(({ id, port }) => [id, port])),
    apply(event) {
      const happening = eventSchema.parse(event)
      const problems: string[] = []
      const topics = new Map(
        [...cluster.topics.values()].map(({ name, partitions }) => [name, { name, partitionCount: partitions.length }]),
      )
      checkEvent(happening, 'event', cluster.brokers, topics, cluster.quorum.voters, (path, problem) =>
        problems.push(`${path}: ${problem}`),
      )
      if (problems[0] !== undefined) return Promise.reject(new Error(problems[0]))
      return events.apply(happening)
    },
    writeDisk: (broker, logDir, into) => events.settled().then(() => writeDisk(cluster, broker, logDir, into)),
    writeMetadataLog: (into) => events.settled().then(() => writeMetadataLog(cluster, into)),
    loadDisk: (broker, logDir, from) => events.settled().then(() => loadDisk(cluster, broker, logDir, from)),
    addFault: (fault) => faults.add(fault),
    addControllerFault: (fault) => controllerFaults.add(fault),
    clearFaults() {
      faults.clear()
      controllerFaults.clear()
    },
    trimMetadataLog: () => cluster.metadataLog.takeSnapshot(),
    inspect: () => inspect(cluster),
    async stop() {
      if (stopped) return
      stopped = true
      await stop()
    },
  }
}
