import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { presumedCommittedIn } from '../../kafka/replication/committed.js'
import { rangesLackedBy } from '../../kafka/replication/log-ranges.js'
import { byEpoch, distinctOffsets, rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasAllCommitted, isTrusted } from '../../kafka/replication/role-trust.js'
import {
  lacksRecordsOf,
  mayReturnWithRecords,
  type Partition,
  type Replica,
  replicasAndOldDisksBestFirst,
  replicasBestFirst,
} from './partition.js'

// Prices an election by the records that it truncates. A replica's `held` is the log that it was last seen with, and
// `log` the one that it would lead with, or null if that is unknown. It is refilled if its log began again on a new
// disk, and suspect if it is refilled or has shrunk. It is trusted if it is in the ISR, ELR or last known ELR, and not
// suspect.

/**
 * The kinds of harm that a recovery can do, the worst first. Costs are compared in this order, and a later harm only
 * breaks a tie. Example: truncating 1,000 committed offsets that are saved ('moved') is cheaper than truncating one
 * that is not ('lost'), because saved records can be replayed.
 *
 * An offset counts as committed unless it is proven not to be (see `possiblyCommittedRanges`).
 *
 * Where logs were compared, a harm counts offsets. Where a log was not read, the amount is unknown, so the harm counts
 * partitions. A partition counts as a fraction if the risk is smaller, or depends on the kind of a stop.
 */
const HARMS = [
  /** Counts partitions in which an empty log becomes leader, and an unread log is truncated without being saved. */
  'wiped',
  /** Counts committed offsets that are truncated without being saved. */
  'lost',
  /** Counts partitions in which a possibly empty log becomes leader, so that a whole log has to be saved first. */
  'replaced',
  /** Counts partitions in which an unread log that probably has more committed records is truncated without being saved. */
  'passedOver',
  /** Counts committed offsets that are truncated from an internal topic, whose records cannot be replayed. */
  'internalMoved',
  /** Counts committed offsets that are truncated from the best log. If saved, the records are replayed at new offsets. */
  'moved',
  /** Counts partitions in which committed records can be saved but may be truncated. An unread log hides how many. */
  'mayMove',
  /** Counts partitions whose leader may have lost unflushed records, while a log that may have them is truncated unsaved. */
  'unflushed',
  /** Counts uncommitted offsets that are truncated without being saved. */
  'tailLost',
  /** Counts partitions whose last leader is unread, so that any uncommitted records on it are truncated unsaved. */
  'tailUnread',
  /** Counts uncommitted offsets that are truncated from the best log. */
  'tailMoved',
  /**
   * Counts partitions with an unlikely or minor harm: an unread log that probably has no further records is not checked,
   * superseded records are truncated, or a broker that returns unplanned could cause a wipe.
   */
  'remote',
  /** Counts partitions for which a broker has to be started twice. */
  'restarts',
  'elections',
] as const

export type HarmKind = (typeof HARMS)[number]

/** What a recovery costs: one amount for each entry of `HARMS`, in the same order. */
export type RecoveryCost = readonly number[]

export const ZERO_COST: RecoveryCost = HARMS.map(() => 0)

export function costFromHarms(amounts: Partial<Record<HarmKind, number>>): RecoveryCost {
  return HARMS.map((harm) => amounts[harm] ?? 0)
}

/** The worst harm that a cost contains, with its amount. Null if the cost is zero. */
export function worstHarmOf(cost: RecoveryCost): { readonly harm: HarmKind; readonly amount: number } | null {
  const index = cost.findIndex((amount) => amount !== 0)
  const [harm, amount] = [HARMS[index], cost[index]]
  return harm === undefined || amount === undefined ? null : { harm, amount }
}

export function addCosts(cost: RecoveryCost, other: RecoveryCost, times = 1): RecoveryCost {
  return cost.map((amount, index) => amount + times * (other[index] ?? 0))
}

/** Whether `cost` is less than `other`. The worst harm in which they differ decides. Harms after `lightest` are ignored. */
export function isCheaper(cost: RecoveryCost, other: RecoveryCost, lightest: HarmKind = 'elections'): boolean {
  const first = cost.findIndex((amount, index) => amount !== other[index])
  return first >= 0 && first <= HARMS.indexOf(lightest) && (cost[first] ?? 0) < (other[first] ?? 0)
}

/** The circumstances in which an offline partition gets its leader. */
interface Takeover {
  /** The partition's ISR and ELR just before the election. */
  readonly state: PartitionState
  readonly leader: Replica
  /** Whether the leader's broker is known, or assumed, to have stopped cleanly. */
  readonly isClean: boolean
  /** Whether a step picks the leader by comparing the running replicas' logs. False if Kafka or the operator picks it. */
  readonly isChosen: boolean
  /** The replicas that ran before the election, so that their records could be read and saved. */
  readonly running: readonly Replica[]
}

/** What it costs if `takeover.leader` is elected, assuming that every record that can be read is saved first. */
export function costOfElecting(partition: Partition, takeover: Takeover): RecoveryCost {
  const { leader, running } = takeover
  const canBeSaved = (replica: Replica): boolean => replica.source === 'disk' || running.includes(replica)
  const amounts = leader.log === null ? {} : comparedHarms(partition, leader.log, canBeSaved)
  for (const other of partition.replicas) {
    const isCompared = leader.log !== null && other.log !== null && !other.mayHaveGrown
    if (other === leader || isCompared || !mayReturnWithRecords(other) || (other.isSuspect && other.fate !== 'unsure'))
      continue
    const [harm, amount] = presumedHarm(partition, takeover, other, canBeSaved(other))
    amounts[harm] = (amounts[harm] ?? 0) + amount
    const isTailUnread = other.broker === lastLeader(takeover.state) && other.held === null && !canBeSaved(other)
    if (isTailUnread) amounts.tailUnread = 1
  }
  return costFromHarms(amounts)
}

/**
 * Counts the offsets that the known logs truncate under this leader. Committed ones count as 'moved', because a replay
 * gives them new offsets, and uncommitted ones as 'tailMoved'. Example: broker 1 holds offsets 0-14, of which 13 and 14 are
 * uncommitted, and broker 2 leads with 0-9. That costs 3 'moved' and 2 'tailMoved'. If the records of broker 1 cannot be saved,
 * it also costs 3 'lost' and 2 'tailLost'.
 */
function comparedHarms(
  { state, replicas, secured, isInternal }: Partition,
  leader: ReplicaLog,
  canBeSaved: (replica: Replica) => boolean,
): Partial<Record<HarmKind, number>> {
  const lacked = new Map(
    replicas.map(({ held }) => [held, held && held !== leader ? rangesLackedBy(leader, held) : []]),
  )
  const lackedOf = ({ held }: Replica): readonly OffsetRange[] => lacked.get(held) ?? []
  if (replicas.every((replica) => lackedOf(replica).length === 0)) return {}
  // Only the best log counts for moved offsets. Records that it lacks were superseded by an earlier election.
  const [best] = replicasAndOldDisksBestFirst({ state, replicas }, () => true)
  // If the best log is not refilled, the unsaved records that producers wrote to a refilled log do not count as lost.
  // Otherwise, electing the refilled log, which wipes the original one, could look cheaper.
  const isReplaced = ({ fate, isRefilled }: Replica): boolean =>
    fate === 'kept' && isRefilled && best?.isRefilled === false
  const saved = secured.concat(...replicas.filter(canBeSaved).map(lackedOf))
  const lost = withoutRanges(replicas.filter((replica) => !isReplaced(replica)).flatMap(lackedOf), saved)
  const moved = best === undefined ? [] : lackedOf(best)
  const [bestLeft] = replicasBestFirst(state, replicas)
  const committed = lost.length + moved.length === 0 ? [] : possiblyCommittedRanges(state, replicas)
  const [lostCommitted, movedCommitted] = [commonRanges(lost, committed), commonRanges(moved, committed)]
  return {
    lost: distinctOffsets(lostCommitted),
    [isInternal ? 'internalMoved' : 'moved']: distinctOffsets(movedCommitted),
    tailLost: distinctOffsets(withoutRanges(lost, committed)),
    tailMoved: distinctOffsets(withoutRanges(moved, committed)),
    remote: bestLeft !== undefined && lacksRecordsOf(leader, bestLeft) ? 1 : 0,
  }
}

/** The logs that the replicas were last seen with. */
export function heldLogsOf(replicas: readonly Replica[]): ReplicaLog[] {
  return replicas.map(({ held }) => held).filter((held) => held !== null)
}

/**
 * The offsets that may have been acknowledged. A killed broker's high watermark is that of its last checkpoint, also
 * after a restart, so it proves nothing about the records above it. Only a member of the ISR or ELR that was not killed
 * gives proof. It has every committed record, and if it led last, its high watermark is exact.
 *
 * Example: the killed broker 1 holds 0-423 with checkpoint 300, and broker 2 of the ELR holds 0-299. If broker 2
 * stopped cleanly, 300-423 are uncommitted. If it lost power too, it may have acknowledged them and then lost them.
 */
function possiblyCommittedRanges(state: PartitionState, replicas: readonly Replica[]): readonly OffsetRange[] {
  let possible: readonly OffsetRange[] = heldLogsOf(replicas).flatMap(rangesOf)
  for (const { broker, log, access, stop, isFlushed, isSuspect, mayHaveGrown } of replicas) {
    const wasNotKilled = access === 'live' || stop === 'clean' || isFlushed
    if (log === null || mayHaveGrown || !hasAllCommitted({ broker, isSuspect }, state, wasNotKilled)) continue
    const end = (broker === lastLeader(state) ? log.highWatermark : null) ?? log.logEndOffset
    possible = commonRanges(possible, byEpoch(log, log.logStartOffset, end))
  }
  return possible.concat(presumedCommittedIn(state, heldLogsOf(replicas)))
}

/**
 * Estimates the harm to `other` if its log or the leader's is unknown. A replica with a role (ISR, ELR or last known
 * ELR) had all committed records, unless it is suspect, or was killed before it flushed them. Example: broker 1 is in
 * the ELR, down and unread. Electing broker 2, which has no role, costs one 'passedOver', or one 'mayMove' if the
 * records of broker 1 can be saved.
 */
function presumedHarm(
  { replicas }: Partition,
  { state, leader, isClean, isChosen, running }: Takeover,
  other: Replica,
  canBeSaved: boolean,
): readonly [HarmKind, number] {
  const { log } = leader
  // The trusted replicas whose records the leader is known to hold. If there is one, the leader has what was committed.
  const covered = replicas.filter(
    (replica) =>
      isTrusted(replica, state) &&
      (replica === leader || (replica !== other && log !== null && holdsAllOf(log, replica))),
  )
  // The leader may be empty, so the other replica may lose its whole log.
  if (covered.length === 0 && (leader.isSuspect || (log !== null && isEmptyLog(log)))) {
    return [canBeSaved ? 'replaced' : 'wiped', 1]
  }
  // Both replicas run, so their logs are compared before the election and the better one is chosen.
  if (isChosen && running.includes(other)) return ['remote', 0]
  if (other.isOwed && !canBeSaved) return ['passedOver', 1]
  const weight = isTrusted(other, state) ? 1 : 0.5
  const isKnownElsewhere = replicas.some(
    (replica) => isTrusted(replica, state) && (replica.held !== null || running.includes(replica)),
  )
  // Nothing shows that the leader has the committed records, and the other replica may have them.
  if (covered.length === 0 && (isTrusted(other, state) || !isKnownElsewhere || log === null)) {
    return [canBeSaved ? 'mayMove' : 'passedOver', weight]
  }
  // A disk repair can take hours, so an untrusted replica that awaits one adds no cost, and no partition waits for it.
  if (other.awaitsRepair && !isTrusted(other, state)) return ['remote', 0]
  if (canBeSaved) return ['remote', weight / 2]
  // The leader should have all committed records, unless a kill lost some that were not flushed yet.
  const isFlushed = covered.some((replica) =>
    hasAllCommitted(replica, state, replica.isFlushed || (replica === leader && isClean)),
  )
  return isFlushed ? ['remote', 1] : ['unflushed', weight]
}

function holdsAllOf(log: ReplicaLog, replica: Replica): boolean {
  return replica.log !== null && !replica.mayHaveGrown && !lacksRecordsOf(log, replica)
}
