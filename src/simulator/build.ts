import type { Timers } from '../lib/clock.js'
import { generatePartitions } from './generate.js'
import { Authorizer } from './model/authorizer.js'
import { SimulatedBroker } from './model/broker.js'
import { quorumLeader, SimulatedCluster } from './model/cluster.js'
import { contentsOf, SimulatedPartition, type SimulatedTopic } from './model/partition.js'
import { BYTES_PER_OFFSET, emptyLog, lastEpoch, type ReplicaLog } from './model/replica-log.js'
import type { GivenLog } from './model/written-records.js'
import type { Scenario, ScenarioLog, ScenarioPartition, ScenarioTopic } from './scenario/scenario-schema.js'

const DEFAULT_CONTROLLER = 3000
const METADATA_LOG_DIR = '/var/lib/kafka/metadata'
/** How long a broker tries to reach a controller by default, as in Kafka. */
const CONTROLLER_TIMEOUT_MS = 60_000

/** All partitions share this empty list to save memory: a captured cluster may have 200,000 of them. */
const NONE: readonly number[] = Object.freeze([])

/** Builds the cluster exactly as the scenario describes it, without electing or repairing anything. */
export function buildCluster(scenario: Scenario, clock: Timers): SimulatedCluster {
  // The kind of Kafka that is simulated. 'stock' is an unpatched release in KRaft mode.
  const personality = scenario.personality ?? 'stock'
  const elrEnabled = personality !== 'zookeeper' && (scenario.elr ?? true)
  const voters = scenario.quorum?.voters ?? [DEFAULT_CONTROLLER]
  const stopped = scenario.brokers.filter(({ state, controllerOnly }) => state === 'down' && controllerOnly !== true)
  const running = new Set(voters.filter((id) => personality === 'zookeeper' || !stopped.some((one) => one.id === id)))
  for (const id of scenario.quorum?.emptied ?? []) running.delete(id)
  const leader = scenario.quorum?.leader ?? voters[0] ?? DEFAULT_CONTROLLER
  const brokers = scenario.brokers.map(
    (broker) =>
      new SimulatedBroker({
        id: broker.id,
        rack: broker.rack ?? null,
        logDirs: broker.logDirs,
        failedLogDirs: broker.failedLogDirs ?? [],
        metadataLogDir: broker.metadataLogDir ?? METADATA_LOG_DIR,
        responseDelayMs: broker.responseDelayMs ?? 0,
        metadataDelayMs: broker.metadataDelayMs ?? 0,
        state: broker.state ?? 'up',
        stoppedCleanly: broker.stopped !== 'kill',
        notOnListener: broker.notOnListener ?? false,
        startFaults: broker.startFaults,
        strayLogs: broker.strayLogs,
        diskBytes: broker.diskBytes,
      }),
  )
  const cluster = new SimulatedCluster({
    clusterId: scenario.clusterId,
    personality,
    elrEnabled,
    authorizer: new Authorizer(scenario.refuse ?? []),
    clock,
    brokers,
    groups: scenario.groups ?? [],
    transactions: scenario.transactions ?? [],
    controllerNodes: personality === 'zookeeper' ? [] : voters.map(controllerNode),
    quorum: {
      voters,
      running,
      uncleanElection: scenario.quorum?.uncleanElection ?? false,
      leader: leader < 0 ? -1 : quorumLeader({ voters, running }, leader),
      leaderEpoch: 1,
      requestTimeoutMs: scenario.quorum?.requestTimeoutMs ?? CONTROLLER_TIMEOUT_MS,
    },
  })
  for (const topic of scenario.topics) cluster.addTopic(buildTopic(cluster, topic))
  cluster.metadataLog.takeSnapshot()
  for (const { id, disks, state, failedLogDirs = [] } of scenario.brokers) {
    const broker = cluster.brokers.get(id)
    if (broker !== undefined && disks === 'emptied' && state !== 'down' && failedLogDirs.length === 0) {
      recordEmptiedStart(cluster, broker)
    }
  }
  return cluster
}

function controllerNode(id: number): SimulatedBroker {
  return new SimulatedBroker({
    id,
    rack: null,
    logDirs: [],
    failedLogDirs: [],
    metadataLogDir: METADATA_LOG_DIR,
    responseDelayMs: 0,
    metadataDelayMs: 0,
    state: 'up',
    stoppedCleanly: true,
    notOnListener: false,
  })
}

/**
 * Writes the metadata records of a broker that restarted with empty disks before the scenario began. Each directory
 * that holds an empty log gets a new directory id.
 */
function recordEmptiedStart(cluster: SimulatedCluster, broker: SimulatedBroker): void {
  const { metadataLog } = cluster
  const hosted = cluster.partitionsOn(broker.id)
  const replaced = new Set(
    hosted.map((each) => each.log(broker.id)).flatMap((log) => (log?.logEndOffset === 0 ? log.logDir : [])),
  )
  for (const partition of hosted) metadataLog.remember(partition)
  for (const path of replaced) broker.formatLogDir(path)
  broker.brokerEpoch = metadataLog.end
  metadataLog.brokerRegistered(broker)
  for (const partition of hosted) metadataLog.directoryReported(partition, broker.id)
  metadataLog.fencingChanged(broker)
}

function buildTopic(cluster: SimulatedCluster, spec: ScenarioTopic): SimulatedTopic {
  const topic: SimulatedTopic = {
    name: spec.name,
    id: spec.id ?? cluster.newTopicId(spec.name, 1),
    config: new Map(Object.entries(spec.config ?? {})),
    partitions: [],
  }
  if (spec.partitions !== undefined) {
    topic.partitions = [...spec.partitions]
      .sort((a, b) => a.partition - b.partition)
      .map((partition) => buildPartition(cluster, topic, partition))
    return topic
  }
  topic.partitions = generatePartitions(
    topic,
    {
      name: spec.name,
      partitionCount: spec.partitionCount ?? 1,
      replicationFactor: spec.replicationFactor ?? 1,
      offlineShare: spec.offlineShare ?? 0,
      seed: spec.seed ?? 0,
    },
    [...cluster.brokers.values()],
    Number(topic.config.get('min.insync.replicas') ?? '1'),
    cluster.elrEnabled,
    cluster.clock.now(),
  )
  return topic
}

function buildPartition(cluster: SimulatedCluster, topic: SimulatedTopic, spec: ScenarioPartition): SimulatedPartition {
  const newest = Math.max(0, ...Object.values(spec.logs ?? {}).flatMap(({ epochs }) => epochs.map(([epoch]) => epoch)))
  const assumed = spec.notRead === undefined ? null : assumedLog(spec)
  const logs = spec.assignment.map((broker): GivenLog => {
    const log = spec.logs?.[String(broker)]
    const unreadIn = spec.notRead?.[String(broker)]
    if (assumed !== null && unreadIn !== undefined) return { broker, log: { ...assumed, logDir: unreadIn } }
    if (log === undefined) return { broker, log: emptyLog(cluster.brokers.get(broker)?.logDirs[0] ?? '') }
    const { lastTimestamp } = log
    return { broker, log: buildLog(log), ...(lastTimestamp === undefined ? {} : { lastTimestamp }) }
  })
  const registration = {
    replicas: spec.assignment,
    isr: spec.isr ?? (spec.leader >= 0 ? [spec.leader] : []),
    elr: spec.elr ?? NONE,
    lastKnownElr: spec.lastKnownElr ?? NONE,
    leader: spec.leader,
    leaderEpoch: spec.leaderEpoch ?? newest,
    removing: NONE,
    adding: NONE,
    ...(spec.reassigning === undefined ? {} : { reassigning: true as const }),
  }
  return new SimulatedPartition(topic, spec.partition, registration, contentsOf(logs, cluster.clock.now()))
}

/**
 * The log to assume for a replica that the capture could not read: the best log that it did read. Failing that, a log
 * of one record, because an empty log would look like a replaced disk.
 */
function assumedLog({ logs = {} }: ScenarioPartition): ReplicaLog {
  const [best] = Object.values(logs)
    .map(buildLog)
    .sort((a, b) => (lastEpoch(b) ?? -1) - (lastEpoch(a) ?? -1) || b.logEndOffset - a.logEndOffset)
  if (best !== undefined && best.logEndOffset > 0) return best
  return { ...emptyLog(''), logEndOffset: 1, highWatermark: 1, epochs: [[0, 0]], sizeBytes: BYTES_PER_OFFSET }
}

function buildLog({ logDir, logStartOffset, logEndOffset, epochs, ...log }: ScenarioLog): ReplicaLog {
  return {
    logDir,
    logStartOffset,
    logEndOffset,
    highWatermark: log.highWatermark ?? logEndOffset,
    epochs,
    sizeBytes: log.sizeBytes ?? (logEndOffset - logStartOffset) * BYTES_PER_OFFSET,
  }
}
