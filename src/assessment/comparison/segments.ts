import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { isSameBetween, lossOf } from '../../kafka/replication/loss.js'
import { agreement, epochsKnownFrom } from '../../kafka/replication/truncation.js'
import { partingOf } from './ruler.js'

/**
 * What a range of a log's records has in common with the other logs, and what an election does to it.
 * - shared: another log holds the same records.
 * - branch: another log holds the same records, but a third has diverged from both.
 * - kept: no other log holds them, and they stay.
 * - truncated: the leader lacks them.
 * - expired: the leader has deleted them by retention, which is no loss.
 * - unknown: leader epochs are missing, so they may differ from another log's records.
 */
export type SegmentKind = 'shared' | 'branch' | 'kept' | 'truncated' | 'expired' | 'unknown'

/** A range of offsets of one log. `to` is exclusive. */
export interface Segment {
  readonly kind: SegmentKind
  readonly from: number
  readonly to: number
}

/**
 * Splits a whole log into segments, by what happens to their records if `leader` is elected. The segments are ascending
 * and have no gaps. `logs` are all logs of the partition that were read. If `leader` is null, nothing is truncated.
 */
export function logSegments(log: ReplicaLog, logs: readonly ReplicaLog[], leader: ReplicaLog | null): Segment[] {
  const divergence = Math.min(...logs.map((other) => divergenceOf(log, other)))
  const split = (shared: Segment): Segment[] => [
    { ...shared, to: Math.min(shared.to, divergence) },
    { ...shared, kind: 'branch' },
  ]
  if (leader === null || leader.broker === log.broker) {
    const others = logs.filter(({ broker }) => broker !== log.broker)
    const shared = others.flatMap((other) => split(sharedPart(log, other)))
    return cover(log, [...shared, ...others.map((other) => partWithoutEpochs(log, other))], 'kept')
  }
  const { ranges, offsets } = lossOf(leader, log)
  const truncated = ranges.map(({ from, to }): Segment => ({ kind: 'truncated', from, to: to + 1 }))
  return cover(log, [...truncated, ...split(sharedPart(leader, log))], offsets === null ? 'unknown' : 'expired')
}

/** The first offset at which both logs hold a record, but not the same one. It is infinite if one log is only shorter. */
function divergenceOf(log: ReplicaLog, other: ReplicaLog): number {
  const parting = partingOf([log, other])
  const hasDiverged = parting?.compared.length === 2 && parting.at < Math.min(log.logEndOffset, other.logEndOffset)
  return hasDiverged ? parting.at : Number.POSITIVE_INFINITY
}

function sharedPart(leader: ReplicaLog, follower: ReplicaLog): Segment {
  const start = Math.max(leader.logStartOffset, follower.logStartOffset)
  const to = Math.min(agreement(leader, follower), leader.logEndOffset)
  const knownFrom = Math.max(epochsKnownFrom(leader), epochsKnownFrom(follower))
  return { kind: 'shared', from: isSameBetween(leader, follower, start, to) ? start : knownFrom, to }
}

/** The offsets that both logs hold, and for which at least one of them has no leader epoch. */
function partWithoutEpochs(log: ReplicaLog, other: ReplicaLog): Segment {
  const withoutEpochs = [log, other].filter((one) => epochsKnownFrom(one) > one.logStartOffset)
  const to = Math.min(other.logEndOffset, Math.max(0, ...withoutEpochs.map(epochsKnownFrom)))
  return { kind: 'unknown', from: other.logStartOffset, to }
}

/** Gives each offset of the log the kind of the first of `parts` that contains it, or `rest` if none does. */
function cover({ logStartOffset, logEndOffset }: ReplicaLog, parts: readonly Segment[], rest: SegmentKind): Segment[] {
  const inside = parts.flatMap(({ from, to }) => [from, to]).filter((at) => at > logStartOffset && at < logEndOffset)
  const segments: Segment[] = []
  let from = logStartOffset
  for (const to of [...inside, logEndOffset].sort((a, b) => a - b)) {
    if (to <= from) continue
    const kind = parts.find((part) => part.from <= from && to <= part.to)?.kind ?? rest
    const joined = segments.at(-1)?.kind === kind ? segments.pop() : undefined
    segments.push({ kind, from: joined?.from ?? from, to })
    from = to
  }
  return segments
}
