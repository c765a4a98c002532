import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { epochsKnownFrom, hasUnknownEpochs } from '../../kafka/replication/truncation.js'

/** A range of offsets in one leader epoch. `to` is exclusive. `epoch` is null if the records have no known epoch. */
interface EpochSegment {
  readonly from: number
  readonly to: number
  readonly epoch: number | null
}

/** The point at which the logs of one partition begin to differ. */
export interface Parting {
  /** The first offset that is not the same in all logs. If they are all equal, it is their log end offset. */
  readonly at: number
  /** All logs hold the same records from this offset up to `at`. Null if no such range is known. */
  readonly sameFrom: number | null
  /** The brokers whose logs were compared. A log that is empty, or has no leader epochs, cannot be compared. */
  readonly compared: readonly number[]
}

/**
 * Splits a log, from the offset `from` on, wherever its leader epoch changes. The segments are ascending and have no
 * gaps.
 */
function epochSegments(log: ReplicaLog, from: number): EpochSegment[] {
  const start = Math.max(from, log.logStartOffset)
  if (log.logEndOffset <= start) return []
  const segments: EpochSegment[] = []
  const add = (segmentStart: number, end: number, epoch: number | null) => {
    const clipped = { from: Math.max(segmentStart, start), to: Math.min(end, log.logEndOffset), epoch }
    if (clipped.to > clipped.from) segments.push(clipped)
  }
  add(log.logStartOffset, log.epochs[0]?.startOffset ?? log.logEndOffset, null)
  log.epochs.forEach(({ epoch, startOffset }, index) => {
    add(startOffset, log.epochs[index + 1]?.startOffset ?? log.logEndOffset, epoch)
  })
  return segments
}

/**
 * Finds the first offset at which the logs differ. Returns null if no log can be compared.
 *
 * Two records are the same if their offsets and leader epochs are. The comparison starts at the first offset for which
 * every log knows its epoch, so that retention does not look like divergence. Example: broker 1 has offsets 0-14, all
 * of epoch 4. Broker 2 has 5-9 of epoch 4, and 10-12 of epoch 5. Then `sameFrom` is 5, and `at` is 10.
 *
 * An empty log counts only if all other logs are equal. Otherwise it would hide where those differ.
 */
export function partingOf(logs: readonly ReplicaLog[]): Parting | null {
  const compared = logs.filter((log) => !isEmptyLog(log) && !hasUnknownEpochs(log))
  const [first] = compared
  if (first === undefined) return null
  const ids = compared.map(({ broker }) => broker)
  const start = Math.max(...compared.map(epochsKnownFrom))
  const end = Math.min(...compared.map(({ logEndOffset }) => logEndOffset))
  if (end <= start) {
    // One log ends before another starts, or before the other's epochs are known, so no offset can be compared.
    return { at: end, sameFrom: null, compared: ids }
  }
  const at = Math.min(end, ...compared.map((log) => firstDifference(first, log, start, end)))
  const longest = Math.max(...compared.map(({ logEndOffset }) => logEndOffset))
  const empties = logs.filter(isEmptyLog).map(({ logEndOffset }) => logEndOffset)
  const lacking = Math.max(start, Math.min(longest, ...empties))
  // The logs that have records are all equal, so the only difference is what an empty log lacks.
  if (at === longest && lacking < longest) return { at: lacking, sameFrom: null, compared: ids }
  return { at, sameFrom: at > start ? start : null, compared: ids }
}

/**
 * The first offset in [from, to) whose leader epoch differs between the logs, or else `to`. Both must hold that range.
 */
function firstDifference(a: ReplicaLog, b: ReplicaLog, from: number, to: number): number {
  const others = epochSegments(b, from)
  let index = 0
  for (const segment of epochSegments(a, from)) {
    for (;;) {
      const other = others[index]
      if (other === undefined) return to
      const start = Math.max(segment.from, other.from)
      if (start >= to) return to
      if (segment.epoch !== other.epoch) return start
      if (other.to > segment.to) break
      index += 1
      if (other.to === segment.to) break
    }
  }
  return to
}
