import { rangesOf } from '../../incident/observe-partitions.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { byEpoch, distinctOffsets } from '../../kafka/replication/loss.js'
import { commonRanges, type LostRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { lackedBy, lacks, mayHold, type Partition, type Replica, ranked, rankedWithDisks } from './partition.js'

/**
 * What a recovery can cost, the heaviest first. Logs that were compared count in offsets. A log that was not read
 * counts as one partition, or as half of one where the risk is smaller or depends on the kind of a stop.
 */
const HARMS = [
  /** Partitions: an empty log leads, and an unread log is truncated unsaved. */
  'wiped',
  /** Committed offsets that are truncated unsaved. */
  'lost',
  /** Partitions: a log that is or may be empty leads, and a whole log has to be saved first. */
  'replaced',
  /** Partitions: an unread log that probably has more committed records is truncated unsaved. */
  'passedOver',
  /** Committed offsets that leave the log of an internal topic, whose records cannot be replayed. */
  'internalMoved',
  /** Committed offsets that leave the log, and return at new offsets if they are saved. */
  'moved',
  /** Partitions: the same, with a leader whose log is not read yet. */
  'mayMove',
  /** Partitions: the leader may have lost unflushed records, and a log that may have them is truncated unsaved. */
  'unflushed',
  /** Uncommitted offsets that are truncated unsaved. */
  'tailLost',
  /** Partitions: the last leader's uncommitted records, if it has any, are truncated unsaved. */
  'tailUnread',
  /** Uncommitted offsets that leave the log. */
  'tailMoved',
  /** Partitions: a log that should hold nothing more is not compared, superseded records move, or a mishap could wipe. */
  'remote',
  /** Partitions: a broker is started twice. */
  'restarts',
  'elections',
] as const

export type Harm = (typeof HARMS)[number]

/** One amount for each harm, in their order. */
export type Cost = readonly number[]

export const FREE: Cost = HARMS.map(() => 0)

export function costOf(amounts: Partial<Record<Harm, number>>): Cost {
  return HARMS.map((harm) => amounts[harm] ?? 0)
}

/** The heaviest harm of a cost. Null: it is free. */
export function worstOf(cost: Cost): { readonly harm: Harm; readonly amount: number } | null {
  const index = cost.findIndex((amount) => amount !== 0)
  const [harm, amount] = [HARMS[index], cost[index]]
  return harm === undefined || amount === undefined ? null : { harm, amount }
}

const MOVED = (['internalMoved', 'moved', 'tailMoved'] as const).map((harm) => HARMS.indexOf(harm))

/** The offsets that are known to leave the log. */
export function movedIn(cost: Cost): number {
  return Math.ceil(MOVED.reduce((sum, index) => sum + (cost[index] ?? 0), 0))
}

export function plus(cost: Cost, other: Cost, times = 1): Cost {
  return cost.map((amount, index) => amount + times * (other[index] ?? 0))
}

/** Whether `cost` is less than `other`, by the harms down to `lightest`. */
export function isCheaper(cost: Cost, other: Cost, lightest: Harm = 'elections'): boolean {
  const first = cost.findIndex((amount, index) => amount !== other[index])
  return first >= 0 && first <= HARMS.indexOf(lightest) && (cost[first] ?? 0) < (other[first] ?? 0)
}

/** The moment at which an offline partition gets its leader. */
interface Takeover {
  /** The roles just before it. */
  readonly state: PartitionState
  readonly leader: Replica
  /** The leader's broker is known, or assumed, to have stopped cleanly. */
  readonly isClean: boolean
  /** The operator elects it, and so takes the best of the running replicas once they are read. */
  readonly isChosen: boolean
  /** The replicas that were running before it, and so could be read and saved. */
  readonly running: readonly Replica[]
}

/** What it costs that this replica leads, after everything in reach is saved. */
export function leaderCost(partition: Partition, takeover: Takeover): Cost {
  const { leader, running } = takeover
  const canBeSaved = (replica: Replica): boolean => replica.source === 'disk' || running.includes(replica)
  const amounts = leader.log === null ? {} : comparedHarms(partition, leader.log, canBeSaved)
  for (const other of partition.replicas) {
    const isCompared = leader.log !== null && other.log !== null && !other.mayHaveGrown
    if (other === leader || isCompared || !mayHold(other) || (other.isSuspect && other.fate !== 'unsure')) continue
    const [harm, amount] = presumedHarm(partition, takeover, other, canBeSaved(other))
    amounts[harm] = (amounts[harm] ?? 0) + amount
    const isTailUnread = other.broker === lastLeader(takeover.state) && other.held === null && !canBeSaved(other)
    if (isTailUnread) amounts.tailUnread = 1
  }
  return costOf(amounts)
}

function comparedHarms(
  { state, replicas, secured, isInternal }: Partition,
  leader: ReplicaLog,
  canBeSaved: (replica: Replica) => boolean,
): Partial<Record<Harm, number>> {
  const lackedOf = ({ held }: Replica): readonly LostRange[] => (held === null ? [] : lackedBy(leader, held))
  if (replicas.every((replica) => lackedOf(replica).length === 0)) return {}
  // What the best log lacks was superseded by an earlier election, and has no offsets left to lose.
  const [best] = rankedWithDisks({ state, replicas }, () => true)
  // The last writes to an emptied leader are no reason to let it wipe the older history.
  const isReplaced = ({ fate, isRefilled }: Replica): boolean =>
    fate === 'kept' && isRefilled && best?.isRefilled === false
  const saved = secured.concat(...replicas.filter(canBeSaved).map(lackedOf))
  const lost = withoutRanges(replicas.filter((replica) => !isReplaced(replica)).flatMap(lackedOf), saved)
  const moved = best === undefined ? [] : lackedOf(best)
  const [bestLeft] = ranked(state, replicas)
  const committed = committedRanges(state, replicas)
  const [lostCommitted, movedCommitted] = [commonRanges(lost, committed), commonRanges(moved, committed)]
  return {
    lost: distinctOffsets(lostCommitted),
    [isInternal ? 'internalMoved' : 'moved']: distinctOffsets(movedCommitted),
    tailLost: distinctOffsets(withoutRanges(lost, committed)),
    tailMoved: distinctOffsets(withoutRanges(moved, committed)),
    remote: bestLeft !== undefined && lacks(leader, bestLeft) ? 1 : 0,
  }
}

/** Below any high watermark. A checkpointed one lags by seconds, so also what all replicas with a role share. */
export function committedRanges(state: PartitionState, replicas: readonly Replica[]): readonly LostRange[] {
  const below = replicas.flatMap(({ held }) =>
    held === null ? [] : byEpoch(held, held.logStartOffset, held.highWatermark ?? held.logEndOffset),
  )
  const [first, ...others] = replicas.flatMap(({ broker, held }) =>
    held !== null && hasRole(broker, state) ? [rangesOf(held)] : [],
  )
  return first === undefined || others.length === 0 ? below : below.concat(others.reduce(commonRanges, first))
}

/** What the roles promise, where the leader's log or the other one is not known. */
function presumedHarm(
  { replicas }: Partition,
  { state, leader, isClean, isChosen, running }: Takeover,
  other: Replica,
  canBeSaved: boolean,
): readonly [Harm, number] {
  const isTrusted = (replica: Replica): boolean => hasRole(replica.broker, state) && !replica.isSuspect
  const { log } = leader
  // The logs with all committed records that the leader is known to hold.
  const covered = replicas.filter(
    (replica) =>
      isTrusted(replica) && (replica === leader || (replica !== other && log !== null && holdsAllOf(log, replica))),
  )
  if (covered.length === 0 && (leader.isSuspect || (log !== null && isEmptyLog(log)))) {
    return [canBeSaved ? 'replaced' : 'wiped', 1]
  }
  if (isChosen && running.includes(other)) return ['remote', 0]
  if (other.isOwed && !canBeSaved) return ['passedOver', 1]
  const weight = isTrusted(other) ? 1 : 0.5
  const isKnownElsewhere = replicas.some(
    (replica) => isTrusted(replica) && (replica.held !== null || running.includes(replica)),
  )
  if (covered.length === 0 && (isTrusted(other) || !isKnownElsewhere || log === null)) {
    return [canBeSaved ? 'mayMove' : 'passedOver', weight]
  }
  // The repair of a disk can take hours, and no partition stays offline that long for a replica that had fallen behind.
  if (other.awaitsRepair && !isTrusted(other)) return ['remote', 0]
  if (canBeSaved) return ['remote', weight / 2]
  const isFlushed = covered.some(
    (replica) => isEligible(replica.broker, state) && (replica.isFlushed || (replica === leader && isClean)),
  )
  return isFlushed ? ['remote', 1] : ['unflushed', weight]
}

/** Whether Kafka vouches for the replica. One that has left the ELR was killed, even if its latest stop was clean. */
export function isEligible(broker: number, { isr, elr }: PartitionState): boolean {
  return isr.includes(broker) || elr?.includes(broker) === true
}

function holdsAllOf(log: ReplicaLog, replica: Replica): boolean {
  return replica.log !== null && !replica.mayHaveGrown && !lacks(log, replica)
}
