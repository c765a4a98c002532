import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { byEpoch, distinctOffsets } from '../../kafka/replication/loss.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { commonRanges, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { type Cost, costOf, type Harm } from './cost.js'
import { mayHold } from './finding.js'
import { lacks, ranked } from './findings-offline.js'
import type { Partition, Replica } from './world.js'

/** The moment at which an offline partition gets its leader. */
export interface Takeover {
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
  const canBeSaved = (copy: Replica): boolean => copy.source === 'disk' || running.includes(copy)
  const amounts = leader.log === null ? {} : comparedHarms(partition, leader.log, canBeSaved)
  for (const other of partition.copies) {
    const isCompared = leader.log !== null && other.log !== null && !other.mayHaveGrown
    if (other === leader || isCompared || !mayHold(other) || (other.isSuspect && other.fate !== 'unsure')) continue
    const [harm, amount] = presumedHarm(partition, takeover, other, canBeSaved(other))
    amounts[harm] = (amounts[harm] ?? 0) + amount
  }
  return costOf(amounts)
}

function comparedHarms(
  { state, copies, secured, isInternal }: Partition,
  leader: ReplicaLog,
  canBeSaved: (copy: Replica) => boolean,
): Partial<Record<Harm, number>> {
  const lackedOf = ({ held }: Replica): readonly LostRange[] => (held === null ? [] : lackedBy(leader, held))
  if (copies.every((copy) => lackedOf(copy).length === 0)) return {}
  // What the best log lacks was superseded by an earlier election, and has no offsets left to lose.
  const [best] = ranked(
    state,
    copies.map((copy) =>
      copy.fate === 'readable' ? { ...copy, log: copy.held, returns: true, isRefilled: false } : copy,
    ),
  )
  // The last writes to an emptied leader are no reason to let it wipe the older history.
  const isReplaced = ({ fate, isRefilled }: Replica): boolean =>
    fate === 'kept' && isRefilled && best?.isRefilled === false
  const saved = secured.concat(...copies.filter(canBeSaved).map(lackedOf))
  const lost = withoutRanges(copies.filter((copy) => !isReplaced(copy)).flatMap(lackedOf), saved)
  const moved = best === undefined ? [] : lackedOf(best)
  const [bestLeft] = ranked(state, copies)
  const committed = committedRanges(state, copies)
  const [lostCommitted, movedCommitted] = [commonRanges(lost, committed), commonRanges(moved, committed)]
  return {
    lost: distinctOffsets(lostCommitted),
    [isInternal ? 'internalMoved' : 'moved']: distinctOffsets(movedCommitted),
    tailLost: distinctOffsets(withoutRanges(lost, committed)),
    tailMoved: distinctOffsets(withoutRanges(moved, committed)),
    remote: bestLeft !== undefined && lacks(leader, bestLeft) ? 1 : 0,
  }
}

/** Logs without epochs can be compared by their ends alone. */
function lackedBy(leader: ReplicaLog, other: ReplicaLog): readonly LostRange[] {
  const isComparable = leader.epochs.length > 0 && other.epochs.length > 0
  return isComparable ? missingFrom(leader, rangesOf(other)) : byEpoch(other, leader.logEndOffset, other.logEndOffset)
}

/** Below any high watermark. A checkpointed one lags by seconds, so also what all replicas with a role share. */
function committedRanges(state: PartitionState, copies: readonly Replica[]): readonly LostRange[] {
  const below = copies.flatMap(({ held }) =>
    held === null ? [] : byEpoch(held, held.logStartOffset, held.highWatermark ?? held.logEndOffset),
  )
  const [first, ...others] = copies.flatMap(({ broker, held }) =>
    held !== null && hasRole(broker, state) ? [rangesOf(held)] : [],
  )
  return first === undefined || others.length === 0 ? below : below.concat(others.reduce(commonRanges, first))
}

/** What the roles promise, where the leader's log or the other one is not known. */
function presumedHarm(
  { copies }: Partition,
  { state, leader, isClean, isChosen, running }: Takeover,
  other: Replica,
  canBeSaved: boolean,
): readonly [Harm, number] {
  const isTrusted = (copy: Replica): boolean => hasRole(copy.broker, state) && !copy.isSuspect
  const { log } = leader
  // The logs with all committed records that the leader is known to hold.
  const covered = copies.filter(
    (copy) => isTrusted(copy) && (copy === leader || (copy !== other && log !== null && holdsAllOf(log, copy))),
  )
  if (covered.length === 0 && (leader.isSuspect || (log !== null && isEmptyLog(log)))) {
    return [canBeSaved ? 'replaced' : 'wiped', 1]
  }
  if (isChosen && running.includes(other)) return ['remote', 0]
  if (other.isOwed && !canBeSaved) return ['passedOver', 1]
  const weight = isTrusted(other) ? 1 : 0.5
  const isKnownElsewhere = copies.some((copy) => isTrusted(copy) && (copy.held !== null || running.includes(copy)))
  if (covered.length === 0 && (isTrusted(other) || !isKnownElsewhere || log === null)) {
    return [canBeSaved ? 'mayMove' : 'passedOver', weight]
  }
  // The repair of a disk can take hours, and no partition stays offline that long for a replica that had fallen behind.
  if (other.awaitsRepair && !isTrusted(other)) return ['remote', 0]
  if (canBeSaved) return ['remote', weight / 2]
  const isFlushed = covered.some((copy) => (copy === leader ? isClean : copy.stop === 'clean'))
  if (!isFlushed) return ['unflushed', weight]
  return other.broker === lastLeader(state) ? ['tailUnread', 1] : ['remote', 1]
}

function holdsAllOf(log: ReplicaLog, copy: Replica): boolean {
  return copy.log !== null && !copy.mayHaveGrown && !lacks(log, copy)
}
