import { count } from '../../lib/text/wording.js'
import type { EpochStart, ReplicaLog } from '../cluster/replica-log.js'
import type { PartitionState } from '../cluster/snapshot.js'

/** The parts of a log on which truncation depends. The end offset is exclusive. */
export type EpochHistory = Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset' | 'epochs'>

/** Whether a log has records but no epochs. Kafka then truncates to the high watermark, which cannot be predicted. */
export function hasUnknownEpochs(log: Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset' | 'epochs'>): boolean {
  return log.logEndOffset > log.logStartOffset && log.epochs.length === 0
}

/** Returns the leader epoch of an offset, or null if the history starts after it. */
export function epochAt(epochs: readonly EpochStart[], offset: number): number | null {
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? null
}

/** The first offset whose epoch is known: the log start, or the start of the epoch history if that is higher. */
export function epochsKnownFrom(log: EpochHistory): number {
  return Math.max(log.logStartOffset, log.epochs[0]?.startOffset ?? log.logEndOffset)
}

/**
 * The offset (exclusive) up to which a follower keeps its log under this leader. If that is below its log start, it
 * keeps nothing. Both logs need known epochs.
 *
 * This repeats Kafka's truncation by epochs (AbstractFetcherThread.getOffsetTruncationState with
 * LeaderEpochFileCache.endOffsetFor) until the logs agree. Example: the follower has epoch 1 at offsets 0-14, and the
 * leader has epoch 1 at 0-9 and epoch 2 from 10 on. The follower truncates to 10.
 */
export function agreement(leader: EpochHistory, follower: EpochHistory): number {
  let end = follower.logEndOffset
  let entries = follower.epochs.length
  for (;;) {
    while (entries > 0 && (follower.epochs[entries - 1]?.startOffset ?? end) >= end) entries -= 1
    const last = follower.epochs[entries - 1]
    if (last === undefined) return Math.min(end, leader.logEndOffset)
    // A new leader starts its epoch at its log end (measured), and that epoch is above all of the follower's. So the
    // leader's last written epoch ends at its log end.
    const asked = endOfEpoch(leader.epochs, leader.epochs.length, leader.logEndOffset, last.epoch)
    if (asked.epoch === last.epoch && asked.endOffset >= end) return end
    const own = endOfEpoch(follower.epochs, entries, end, asked.epoch)
    const cut = own.epoch === asked.epoch ? Math.min(own.endOffset, asked.endOffset) : own.endOffset
    // The loop ends, because each round either drops the follower's last epoch or stops within it.
    if (cut >= end) return end
    end = cut
  }
}

/**
 * Kafka's LeaderEpochFileCache.endOffsetFor over the first `entries` of a history. Returns the largest epoch up to
 * `asked`, and its end offset. For an epoch below the first known one, it returns `asked` itself, with the first
 * epoch's start offset.
 */
export function endOfEpoch(
  epochs: readonly EpochStart[],
  entries: number,
  logEndOffset: number,
  asked: number,
): { readonly epoch: number; readonly endOffset: number } {
  let low = 0
  let high = entries
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((epochs[middle]?.epoch ?? asked) <= asked) low = middle + 1
    else high = middle
  }
  const higher = low < entries ? epochs[low] : undefined
  return { epoch: epochs[low - 1]?.epoch ?? asked, endOffset: higher?.startOffset ?? logEndOffset }
}

/**
 * A warning for a log that starts below its leader epoch history, or null. Kafka truncates a follower by the end
 * offsets of epochs (LeaderEpochFileCache.endOffsetFor). So it detects no divergence below the first entry, and
 * followers keep what they have there (measured on 3.9.2, 4.0.2 and 4.4.0).
 */
export function partialEpochsText(log: ReplicaLog): string | null {
  if (log.epochCoverage !== 'partial') return null
  const known = count(epochsKnownFrom(log))
  return `the log of broker ${log.broker} starts at ${count(log.logStartOffset)}, but its leader epochs are known only from ${known}: older records may have been deleted and be readable again, and Kafka does not detect whether they differ between replicas`
}

/** Whether a partition still has its first leader. Every follower's log is then a prefix of that leader's, read or not. */
export function isUnderFirstLeader({ leader, leaderEpoch }: PartitionState): boolean {
  return leader !== null && leaderEpoch === 0
}
