import type { PartitionEvidence, ReplicaLog } from '../kafka/cluster/replica-log.js'
import {
  hasRole,
  knownLeader,
  lastLeader,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../kafka/cluster/snapshot.js'
import { lossOf } from '../kafka/replication/loss.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { anyLogHasRecords } from './detectors/all-empty.js'
import { groupBrokersByDeclaration } from './detectors/declarations.js'
import { hasRecordsBeforeEpoch, logReadFromBroker } from './detectors/held-logs.js'
import { MIN_EPOCH_OF_EMPTIED_LEADER } from './detectors/led-to-read.js'
import { isSurelyEmptied, seenEmptyLogLookup } from './detectors/seen-empty.js'
import { type BrokerDisks, brokerDisksLookup } from './disks.js'
import type { Reading } from './reading.js'
import { type Incident, isUntruncated, type SeenLog, type WatchedPartition } from './record.js'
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

/** Whether the log may be that of a new disk, which led from offset 0 after an earlier outage. */
function mayHaveBegunAgain(log: ReplicaLog): boolean {
  return log.logStartOffset === 0 && !hasRecordsBeforeEpoch(MIN_EPOCH_OF_EMPTIED_LEADER, log)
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
function leadingLog(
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

/**
 * Whether nothing was ever written to the partition: the original disk of its leader or last leader has an empty log at
 * offset 0. That stays known over one change of leader, and a handover to the preferred replica. More changes leave
 * room for writes and a wipe between readings.
 */
export function isUnwritten(
  { state: before, isUnwritten: was, held, logs, unknownOn }: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  { disks, wasEmptied, isOriginal, hasHistory, isInLostDir, hasTruncated }: Knowledge,
): boolean {
  if (held.length > 0 || anyLogHasRecords(evidence === undefined ? [] : [evidence])) return false
  const onDiskOf = (id: number): ReplicaLog | undefined =>
    logs.find(({ log, source }) => log.broker === id && source === 'disk')?.log
  // After a blackout no last leader is known yet, and any replica in sync has all that was committed.
  const inSync = state.leader === null && state.isr.length > 1 ? state.isr.flatMap((id) => onDiskOf(id) ?? []) : []
  const log = leadingLog(state, evidence, logs) ?? inSync.find((one) => isOriginal(one, state)) ?? null
  if (log === null) {
    // A partition without a leader takes no writes, so a reading that its last leader misses changes nothing.
    const hasStayedOffline =
      state.leader === null && before?.leader === null && before.leaderEpoch === state.leaderEpoch
    return was === true && hasStayedOffline && unknownOn.length === 0 && !logs.some((seen) => isInLostDir(seen.log))
  }
  if (log.logEndOffset > 0) return false
  const isOnDisk = logReadFromBroker(log.broker, evidence) === null
  // An inspection comes before the declaration that vouches for its disk, and is in doubt until then.
  if (unknownOn.some((id) => id !== log.broker || !isOnDisk || hasTruncated(id))) return false
  const changes = was === true && before !== null ? state.leaderEpoch - before.leaderEpoch : null
  const last = before?.leader === null ? lastLeader(before) : null
  const isHandedOver = changes === 2 && state.leader === state.replicas[0] && last !== null && state.isr.includes(last)
  if ((changes === 1 && state.leader !== null) || isHandedOver) return true
  if (changes === 0 && (state.isr.length > 1 || !isInLostDir(log))) return true
  // A stale replica that was elected is empty whatever was written.
  if (wasEmptied(log.broker, state, log) || (before !== null && !hasRole(log.broker, before))) return false
  if (isOnDisk) {
    return isOriginal(log, state) && logs.every((seen) => seen.isDamaged !== true && seen.salvageable === undefined)
  }
  // A running broker may have refilled its directory, so a replica that is away and may hold records keeps the doubt.
  const isSettled = (id: number): boolean =>
    logReadFromBroker(id, evidence) !== null ||
    onDiskOf(id) !== undefined ||
    disks(id).fateOf(state, undefined) === 'lost'
  return state.replicas.every(isSettled) && !isPassed(log, state, evidence) && hasHistory(log, state)
}

/** With its original disk, a last leader that is up would have been elected at once. */
function isPassed({ broker }: ReplicaLog, state: PartitionState, evidence: PartitionEvidence | undefined): boolean {
  const isAlone = (state.elr ?? []).every((id) => id === broker)
  return state.leader === null && logReadFromBroker(broker, evidence)?.logEndOffset === 0 && isAlone
}

/**
 * Whether a replica of an offline partition may hold more than its next leader. If that leader has all committed
 * records, only the last leader can: what it took without acknowledging it.
 */
export function mayBeAheadOfLeader(broker: number, outage: PartitionState, hasCommitted: boolean): boolean {
  const last = lastLeader(outage)
  return !hasCommitted || (last === null ? hasRole(broker, outage) : broker === last)
}

/**
 * The replicas that may hold more than the leader that an offline partition has got since it was last seen, whether an
 * operator, a broker's start or Kafka's timer elected it.
 */
export function passedOver(
  { state: before, logs }: WatchedPartition,
  now: PartitionState,
  evidence: PartitionEvidence | undefined,
  { disks, wasEmptied }: Knowledge,
): readonly number[] {
  const leader = now.leader === null ? lastLeader(now) : knownLeader(now.leader)
  if (before === null || before.leader !== null || leader === null) return []
  const last = lastLeader(before)
  const hasBeenLed = now.leader !== null || leader !== last || now.leaderEpoch >= before.leaderEpoch + 2
  if (!hasBeenLed) return []
  const leaderLog = logReadFromBroker(leader, evidence)
  const isTrusted = (id: number, log: ReplicaLog | null): boolean => hasRole(id, before) && !wasEmptied(id, before, log)
  const hasCommitted =
    isTrusted(leader, leaderLog) ||
    logs.some((seen) => isTrusted(seen.log.broker, seen.log) && wasHandedOn(seen, before, now, leaderLog))
  // A last leader that has left the ELR was killed, so a member of the ELR may have records that it had not flushed.
  const { elr } = before
  const mayBeUnflushed = (id: number): boolean => elr?.includes(id) === true && !elr.includes(leader)
  const rivals = before.replicas.filter((id) => mayBeUnflushed(id) || mayBeAheadOfLeader(id, before, hasCommitted))
  return rivals.filter((id) => {
    const seen = logs.find(({ log }) => log.broker === id)
    // A log that was read while it took writes may have taken more before its broker stopped.
    const isLedThen =
      seen?.source === 'broker' &&
      seen.leaderEpoch < before.leaderEpoch &&
      hasRole(id, before) &&
      seen.log.logEndOffset > 0
    return id !== leader && (seen === undefined || disks(id).fateOf(before, seen) === 'unsure' || isLedThen)
  })
}

/**
 * Whether a log that was read whole during the outage has reached the present leader. The leader that a reading shows
 * need not be the one that ended the outage. For example, broker 3 returns with 6 records and leads, broker 1 copies
 * the 2 that it lacks, and Kafka hands the partition to broker 1, its preferred replica. That takes two leader epochs.
 */
function wasHandedOn(
  { log, leaderEpoch, hasShrunk, isDamaged }: SeenLog,
  outage: PartitionState,
  now: PartitionState,
  leaderLog: ReplicaLog | null,
): boolean {
  if (leaderLog === null || now.leaderEpoch < outage.leaderEpoch + 2 || !now.isr.includes(log.broker)) return false
  // Every leader holds all of an empty log, and a log that was read before the outage may have grown.
  if (isEmptyLog(log) || leaderEpoch < outage.leaderEpoch || hasShrunk || isDamaged) return false
  return lossOf(leaderLog, log).offsets === 0
}

/** The leader or last leader, if its log may not be the one with which it led: that one may have held more. */
export function emptiedLeaders(
  { state: before, held, logs }: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  { wasEmptied, isOriginal }: Knowledge,
): number[] {
  const log = leadingLog(state, evidence, logs)
  if (log === null) return []
  // A log without a record from before the outage was emptied, unless nothing was ever written to the partition.
  const outage = [before, state].find((at) => at?.leader === null)
  const hasBegunAgain =
    outage != null &&
    hasRole(log.broker, outage) &&
    log.logStartOffset === 0 &&
    (log.logEndOffset === 0 || (log.epochs[0]?.epoch ?? 0) >= outage.leaderEpoch) &&
    (held.length > 0 || !isOriginal(log, state))
  return isPassed(log, state, evidence) || hasBegunAgain || wasEmptied(log.broker, state, log) ? [log.broker] : []
}
