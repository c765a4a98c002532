import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { anyLogHasRecords } from '../detectors/all-empty.js'
import { logReadFromBroker } from '../detectors/held-logs.js'
import type { BrokerDisks } from '../disks/disks.js'
import { isUntruncated, type Progress, type WatchedPartition } from '../state/progress.js'
import { brokersUnknownIn } from '../state/unknown-loss-list.js'
import { leadingLog, type OriginSigns } from './origin-signs.js'

interface Evidence {
  readonly signs: OriginSigns
  readonly disks: (broker: number) => BrokerDisks
  readonly progress: Progress
  /** Whether the replica has lost the log that it had before. */
  isLost(log: ReplicaLog): boolean
}

/**
 * Whether it is proven that nothing was ever written to the partition. The proof is an empty log at offset 0 on the
 * original disk of its leader or last leader. It stays valid over one change of leader, and a handover to the preferred
 * replica. More changes leave room for writes and a wipe between two readings.
 *
 * An empty log alone proves nothing, since a replaced disk has one too. Example: the last leader, broker 1, is down,
 * and its disk has an empty log of idle-0. That is proof if the directory is the original one: the operator has
 * declared it intact, or it has old records of another partition that broker 1 leads. Any record that a replica was
 * ever seen with (`held`) refutes it.
 */
export function isUnwritten(
  watched: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  { signs: { isInOriginalDir, hasHistory, isInLostDir }, disks, progress, isLost }: Evidence,
): boolean {
  const { state: before, isUnwritten: wasUnwritten, held, logs } = watched
  if (held.length > 0 || anyLogHasRecords(evidence === undefined ? [] : [evidence])) return false
  const onDiskOf = (id: number): ReplicaLog | undefined =>
    logs.find(({ log, source }) => log.broker === id && source === 'disk')?.log
  // After a blackout no last leader is known yet, and any replica in sync has all that was committed.
  const inSync = state.leader === null && state.isr.length > 1 ? state.isr.flatMap((id) => onDiskOf(id) ?? []) : []
  const log = leadingLog(state, evidence, logs) ?? inSync.find((one) => isInOriginalDir(one, state)) ?? null
  if (log === null) {
    // A partition without a leader takes no writes, so a reading that its last leader misses changes nothing.
    const hasStayedOffline =
      state.leader === null && before?.leader === null && before.leaderEpoch === state.leaderEpoch
    return (
      wasUnwritten === true &&
      hasStayedOffline &&
      brokersUnknownIn(watched).length === 0 &&
      !logs.some((seen) => isInLostDir(seen.log))
    )
  }
  if (log.logEndOffset > 0) return false
  const isOnDisk = logReadFromBroker(log.broker, evidence) === null
  // An unknown loss rules out the proof. The exception is this log's own broker, if its disk was inspected and it has
  // not truncated since. Its loss is unknown merely because the operator has not declared the disk intact yet.
  if (brokersUnknownIn(watched).some((id) => id !== log.broker || !isOnDisk || !isUntruncated(progress, id)))
    return false
  const changes = wasUnwritten === true && before !== null ? state.leaderEpoch - before.leaderEpoch : null
  const last = before?.leader === null ? lastLeader(before) : null
  const isHandedOver = changes === 2 && state.leader === state.replicas[0] && last !== null && state.isr.includes(last)
  if ((changes === 1 && state.leader !== null) || isHandedOver) return true
  // Under the same leader the earlier proof stands, unless no other replica is in sync and this directory is lost.
  if (changes === 0 && (state.isr.length > 1 || !isInLostDir(log))) return true
  // A replica that has lost its log, or was elected from outside the ISR and ELR, can be empty although records were
  // written.
  if (isLost(log) || (before !== null && !hasRole(log.broker, before))) return false
  if (isOnDisk) {
    return (
      isInOriginalDir(log, state) && logs.every((seen) => seen.isDamaged !== true && seen.salvageable === undefined)
    )
  }
  // A running broker may have refilled its directory, so a declaration is not enough. The directory must have old
  // records of another partition that this broker leads (`hasHistory`), and every other replica must be read or lost.
  const isSettled = (id: number): boolean =>
    logReadFromBroker(id, evidence) !== null ||
    onDiskOf(id) !== undefined ||
    disks(id).fateOf(state, undefined) === 'lost'
  return state.replicas.every(isSettled) && !isPassedOverWhileUp(log, state, evidence) && hasHistory(log, state)
}

/**
 * Whether the last leader is up with an empty log, and still not elected. With its original disk, Kafka would have
 * elected it at once.
 */
export function isPassedOverWhileUp(
  { broker }: ReplicaLog,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
): boolean {
  const isAlone = (state.elr ?? []).every((id) => id === broker)
  const isUpAndEmpty = evidence?.replicas.some(
    (log) => log.broker === broker && log.kind === 'read' && log.logEndOffset === 0,
  )
  return state.leader === null && lastLeader(state) === broker && isUpAndEmpty === true && isAlone
}
