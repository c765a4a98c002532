import type { PartitionEvidence, ReplicaLog } from '../../cluster/replica-log.js'
import { hasRole, knownLeader, lastLeader, type PartitionState, type TopicPartition } from '../../cluster/snapshot.js'
import { declaredBrokers } from '../missing-brokers/declarations.js'
import { hasOlderThan, readLog } from '../missing-brokers/held-logs.js'
import { LEAST_EPOCH } from '../missing-brokers/led-to-read.js'
import { isSurelyEmpty, seenEmptyIndex } from '../missing-brokers/seen-empty.js'
import { type BrokerDisks, disksIn } from './disks.js'
import type { Incident, WatchedPartition } from './record.js'
import type { ClusterView } from './view.js'

/** What the record and a view say about the disks behind the logs. */
export interface Knowledge {
  readonly disks: (broker: number) => BrokerDisks
  /** `log`: the replica's log now, if it was read. A broker can lose one directory and keep another. */
  readonly wasEmptied: (broker: number, partition: TopicPartition, log: ReplicaLog | null) => boolean
  /** Whether the log's directory was declared intact, or holds old records of which its broker is the leader. */
  readonly isOriginal: (log: ReplicaLog) => boolean
}

export function knowledgeOf(incident: Incident, view: ClusterView): Knowledge {
  const { seenEmpty, declarations = [] } = incident.remembered
  const emptyLog = seenEmptyIndex(seenEmpty)
  const { emptied } = declaredBrokers(declarations)
  const intact = new Set(
    declarations.filter(({ disks, phase }) => disks === 'intact' && phase !== 'past').map(({ broker }) => broker),
  )
  let original: ReadonlySet<string> | undefined
  return {
    disks: disksIn(incident),
    wasEmptied: (broker, partition, log) =>
      isSurelyEmpty(emptyLog(broker, partition)) ||
      (emptied.has(broker) && (log === null || (log.logStartOffset === 0 && !hasOlderThan(LEAST_EPOCH, log)))),
    isOriginal(log) {
      if (intact.has(log.broker) && !emptied.has(log.broker)) return true
      original ??= directoriesWithHistory(incident, view)
      return original.has(directoryOf(log))
    },
  }
}

function directoryOf({ broker, logDir }: ReplicaLog): string {
  return `${broker} ${logDir}`
}

/** A follower's records prove nothing: a new disk copies them from the leader. */
function directoriesWithHistory({ progress }: Incident, { logs }: ClusterView): ReadonlySet<string> {
  const found = new Set<string>()
  const note = (state: PartitionState, log: ReplicaLog | null): void => {
    if (log !== null && hasOlderThan(state.leaderEpoch, log)) found.add(directoryOf(log))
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
  return readLog(broker, evidence) ?? onDisk?.log ?? null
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
  const hasCommitted = hasRole(leader, before) && !wasEmptied(leader, before, readLog(leader, evidence))
  const rivals = before.replicas.filter((id) => !hasCommitted || (last === null ? hasRole(id, before) : id === last))
  return rivals.filter((id) => {
    const seen = logs.find(({ log }) => log.broker === id)
    // A log that was read while it took writes may have taken more before its broker stopped.
    const isLedThen =
      seen !== undefined && seen.leaderEpoch < before.leaderEpoch && hasRole(id, before) && seen.log.logEndOffset > 0
    return id !== leader && (seen === undefined || disks(id).fateOf(before, seen) === 'unsure' || isLedThen)
  })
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
  // With its original disk, a last leader that is up would have been elected at once.
  const isPassed =
    state.leader === null &&
    readLog(log.broker, evidence)?.logEndOffset === 0 &&
    (state.elr ?? []).every((id) => id === log.broker)
  // A log without a record from before the outage was emptied, unless nothing was ever written to the partition.
  const outage = [before, state].find((at) => at?.leader === null)
  const hasBegunAgain =
    outage != null &&
    hasRole(log.broker, outage) &&
    log.logStartOffset === 0 &&
    (log.logEndOffset === 0 || (log.epochs[0]?.epoch ?? 0) >= outage.leaderEpoch) &&
    (held.length > 0 || !isOriginal(log))
  return isPassed || hasBegunAgain || wasEmptied(log.broker, state, log) ? [log.broker] : []
}
