import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  knownLeader,
  lastLeader,
  type PartitionState,
  partitionName,
  type TopicConfig,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { groupBrokersByDeclaration } from '../detectors/declarations.js'
import { hasRecordsBeforeEpoch, logOfLeader, logReadFromBroker } from '../detectors/held-logs.js'
import { isSurelyEmptied, seenEmptyLogLookup } from '../detectors/seen-empty.js'
import type { Incident, WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import type { LostDisks } from './late-log.js'
import { mayHaveBegunAgain } from './log-shapes.js'

/**
 * The evidence on whether a log is the original one, or began again at offset 0 on a new disk: the logs that were seen
 * empty, the operator's declarations about the disks, and the controllers' history. log-origin.ts decides from it.
 */
export interface OriginSigns {
  /** The log of the partition's leader. Null if it has none, or that log was not read. */
  leaderLogOf(state: PartitionState): ReplicaLog | null
  /** Whether `judgeReading` cannot tell if its leader, or the replica that would lead, was emptied. */
  isDoubted(partition: TopicPartition): boolean
  /** The leader epoch from which the log began again at offset 0, or undefined if it was not seen emptied. */
  rememberedFactsIn(broker: number, partition: TopicPartition): number | undefined
  /** The brokers that are declared to have lost the data of some log directory. */
  readonly declared: LostDisks
  /** Whether this log's directory, or all disks of its broker, are declared to have lost their data. */
  isInLostDir(log: ReplicaLog): boolean
  /** Whether the controllers saw the broker start without this replica's directory. */
  wasReplaced(broker: number, partition: TopicPartition): boolean
  /** Whether the log's directory holds old records of which its broker is the leader. */
  hasHistory(log: ReplicaLog, partition: TopicPartition): boolean
  /** Whether `hasHistory` holds, or the broker's disks were declared intact. */
  isInOriginalDir(log: ReplicaLog, partition: TopicPartition): boolean
  configOf(partition: TopicPartition): TopicConfig | undefined
}

export function originSignsOf(incident: Incident, reading: Reading): OriginSigns {
  const { seenEmpty, declarations = [] } = incident.remembered
  const { doubts, logs, snapshot } = reading
  const doubted = new Set(
    doubts.flatMap(({ why, partitions }) => (why === 'unread' ? [] : partitions.map(partitionName))),
  )
  const emptyLog = seenEmptyLogLookup(seenEmpty)
  const declared = groupBrokersByDeclaration(declarations)
  const intact = new Set(
    declarations.filter(({ disks, phase }) => disks === 'intact' && phase !== 'past').map(({ broker }) => broker),
  )
  let withHistory: ReadonlySet<string> | undefined
  const hasHistory = (log: ReplicaLog, partition: TopicPartition): boolean => {
    withHistory ??= directoriesWithHistory(incident, reading)
    return withHistory.has(directoryOf(log, partition))
  }
  return {
    leaderLogOf: (state) => logOfLeader(state, logs.get(partitionName(state))),
    isDoubted: (partition) => doubted.size > 0 && doubted.has(partitionName(partition)),
    rememberedFactsIn(broker, partition) {
      const seen = emptyLog(broker, partition)
      return isSurelyEmptied(seen) ? seen?.leaderEpoch : undefined
    },
    declared,
    isInLostDir: (log) =>
      declarations.some(
        ({ broker, disks, logDir }) =>
          broker === log.broker &&
          (logDir === null ? disks === 'emptied' : logDir === log.logDir && (disks === 'emptied' || disks === 'gone')),
      ),
    wasReplaced(broker, partition) {
      const replicas = snapshot.controllers?.history?.partitions.get(partitionName(partition))?.replicas
      return replicas?.some((replica) => replica.broker === broker && replica.emptied !== null) === true
    },
    hasHistory,
    isInOriginalDir: (log, partition) =>
      (intact.has(log.broker) && !declared.emptied.has(log.broker)) || hasHistory(log, partition),
    configOf: ({ topic }) => snapshot.topicConfigs.get(topic),
  }
}

/** A log that was read from a disk names its own folder, and not the log directory around it. */
function directoryOf({ broker, logDir }: ReplicaLog, partition: TopicPartition): string {
  const folder = `/${partitionName(partition)}`
  return `${broker} ${logDir?.endsWith(folder) === true ? logDir.slice(0, -folder.length) : logDir}`
}

/**
 * The directories in which a leader has old records. A follower's records prove nothing, since a new disk copies them.
 */
function directoriesWithHistory({ progress }: Incident, { logs, snapshot }: Reading): ReadonlySet<string> {
  const found = new Set<string>()
  const note = (state: PartitionState, log: ReplicaLog | null): void => {
    const isOld =
      log !== null &&
      hasRecordsBeforeEpoch(state.leaderEpoch, log) &&
      !mayHaveBegunAgain(log, snapshot.topicConfigs.get(state.topic))
    if (isOld) found.add(directoryOf(log, state))
  }
  for (const evidence of logs.values()) note(evidence.state, leadingLog(evidence.state, evidence, []))
  for (const { state, logs: seen } of progress.partitions)
    if (state !== null) note(state, leadingLog(state, undefined, seen))
  return found
}

/** The log of the leader or the last leader, as its broker reports it or its mounted disk holds it. */
export function leadingLog(
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  seen: WatchedPartition['logs'],
): ReplicaLog | null {
  const broker = knownLeader(state.leader) ?? lastLeader(state)
  if (broker === null) return null
  const onDisk =
    state.leader === null ? seen.find(({ log, source }) => log.broker === broker && source === 'disk') : undefined
  return logReadFromBroker(broker, evidence) ?? onDisk?.log ?? null
}
