import type { PartitionEvidence, ReplicaLog } from '../kafka/cluster/replica-log.js'
import {
  knownLeader,
  lastLeader,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../kafka/cluster/snapshot.js'
import { groupBrokersByDeclaration } from './detectors/declarations.js'
import { hasRecordsBeforeEpoch, logReadFromBroker } from './detectors/held-logs.js'
import { isSurelyEmptied, seenEmptyLogLookup } from './detectors/seen-empty.js'
import { type BrokerDisks, brokerDisksLookup } from './disks.js'
import { mayHaveBegunAgain } from './log-shapes.js'
import type { Reading } from './reading.js'
import { type Incident, isUntruncated, type WatchedPartition } from './record.js'
import { awaitedStrayHolders } from './stray-logs.js'

/** What the record and a view say about the disks behind the logs. */
export interface Knowledge extends Pick<Reading, 'missingFolders'> {
  readonly disks: (broker: number) => BrokerDisks
  /** `log`: the replica's log now, if it was read. A broker can lose one directory and keep another. */
  readonly wasEmptied: (broker: number, partition: TopicPartition, log: ReplicaLog | null) => boolean
  /** Whether the log's directory was declared intact, or holds old records of which its broker is the leader. */
  readonly isOriginal: (log: ReplicaLog, partition: TopicPartition) => boolean
  /** The second of these alone: it takes no one's word. */
  readonly hasHistory: (log: ReplicaLog, partition: TopicPartition) => boolean
  /** Whether the data of the log's directory, or of its whole broker, was declared lost. */
  readonly isInLostDir: (log: ReplicaLog) => boolean
  /** Whether the controllers saw the broker start without this replica's directory. */
  readonly wasReplaced: (broker: number, partition: TopicPartition) => boolean
  /** Whether the broker has followed other leaders without having been read. */
  readonly hasTruncated: (broker: number) => boolean
  /** The leader epoch from which an emptied log began again. Undefined: it was not seen emptied. */
  readonly seenEmptyIn: (broker: number, partition: TopicPartition) => number | undefined
  /** Whether the partition's wipe was reported, or chosen by an election. */
  readonly lossKnownIn: (state: PartitionState) => boolean
  /** The offline partitions whose records are, or may be, on a running broker to which they are not assigned. */
  readonly heldElsewhere: ReadonlySet<PartitionState>
}

export function knowledgeOf(incident: Incident, reading: Reading): Knowledge {
  const { seenEmpty, wiped, declarations = [] } = incident.remembered
  const emptyLog = seenEmptyLogLookup(seenEmpty)
  const { emptied } = groupBrokersByDeclaration(declarations)
  const intact = new Set(
    declarations.filter(({ disks, phase }) => disks === 'intact' && phase !== 'past').map(({ broker }) => broker),
  )
  let original: ReadonlySet<string> | undefined
  const hasHistory = (log: ReplicaLog, partition: TopicPartition): boolean => {
    original ??= directoriesWithHistory(incident, reading)
    return original.has(directoryOf(log, partition))
  }
  const wipedNames = new Set(wiped.map(partitionName))
  return {
    missingFolders: reading.missingFolders,
    disks: brokerDisksLookup(incident),
    heldElsewhere: new Set(awaitedStrayHolders(reading, incident).flatMap(({ partitions }) => partitions)),
    wasEmptied: (broker, partition, log) =>
      isSurelyEmptied(emptyLog(broker, partition)) || (emptied.has(broker) && (log === null || mayHaveBegunAgain(log))),
    isOriginal: (log, partition) => (intact.has(log.broker) && !emptied.has(log.broker)) || hasHistory(log, partition),
    hasHistory,
    isInLostDir: (log) =>
      declarations.some(
        ({ broker, disks, logDir }) =>
          broker === log.broker &&
          (logDir === null ? disks === 'emptied' : logDir === log.logDir && (disks === 'emptied' || disks === 'gone')),
      ),
    wasReplaced(broker, partition) {
      const replicas = reading.snapshot.controllers?.history?.partitions.get(partitionName(partition))?.replicas
      return replicas?.some((replica) => replica.broker === broker && replica.emptied !== null) === true
    },
    hasTruncated: (broker) => !isUntruncated(incident.progress, broker),
    seenEmptyIn(broker, partition) {
      const seen = emptyLog(broker, partition)
      return isSurelyEmptied(seen) ? seen?.leaderEpoch : undefined
    },
    lossKnownIn: (state) =>
      wipedNames.has(partitionName(state)) ||
      state.replicas.some((broker) => emptyLog(broker, state)?.lossKnownEpoch !== undefined),
  }
}

/** A log that was read from a disk names its own folder, and not the log directory around it. */
function directoryOf({ broker, logDir }: ReplicaLog, partition: TopicPartition): string {
  const folder = `/${partitionName(partition)}`
  return `${broker} ${logDir?.endsWith(folder) === true ? logDir.slice(0, -folder.length) : logDir}`
}

/** A follower's records prove nothing: a new disk copies them from the leader. */
function directoriesWithHistory({ progress }: Incident, { logs }: Reading): ReadonlySet<string> {
  const found = new Set<string>()
  const note = (state: PartitionState, log: ReplicaLog | null): void => {
    const isOld = log !== null && hasRecordsBeforeEpoch(state.leaderEpoch, log) && !mayHaveBegunAgain(log)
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
