import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { epochsKnownFrom, hasUnknownEpochs } from '../../kafka/replication/truncation.js'

/** Offsets from (inclusive) to (exclusive) of one log, all of one leader epoch; null: they have none. */
interface EpochSegment {
  readonly from: number
  readonly to: number
  readonly epoch: number | null
}

/** Where logs stop being the same. Offsets. */
export interface Parting {
  /** The first offset that is not the same in all of them; the longest one's end where nothing differs, and no empty log lacks anything. */
  readonly at: number
  /** From here up to `at` all hold the same; null: they have nothing in common. */
  readonly sameFrom: number | null
  /** Logs that could be compared: neither empty nor without epochs. */
  readonly compared: readonly number[]
}

/** The part of a log from `from` on, split where its leader epoch changes; ascending, without gaps. */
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
 * The end of the smallest common prefix of these logs: two records are the same where epoch and offset are. Begins at the
 * offset from which all know their epochs: retention at the head is no divergence, and what has no epoch cannot be compared. Logs without epochs are left
 * out, and empty ones where the others part: these would hide it. Null: no log can be compared.
 */
export function partingOf(logs: readonly ReplicaLog[]): Parting | null {
  const compared = logs.filter((log) => !isEmptyLog(log) && !hasUnknownEpochs(log))
  const [first] = compared
  if (first === undefined) return null
  const ids = compared.map(({ broker }) => broker)
  const start = Math.max(...compared.map(epochsKnownFrom))
  const end = Math.min(...compared.map(({ logEndOffset }) => logEndOffset))
  if (end <= start) {
    // One ends before another begins, or before the other's epochs are known: from the end of the shortest there is nothing to compare.
    return { at: end, sameFrom: null, compared: ids }
  }
  const at = Math.min(end, ...compared.map((log) => firstDifference(first, log, start, end)))
  const longest = Math.max(...compared.map(({ logEndOffset }) => logEndOffset))
  const empties = logs.filter(isEmptyLog).map(({ logEndOffset }) => logEndOffset)
  const lacking = Math.max(start, Math.min(longest, ...empties))
  // All that have records have the same: what an empty one lacks is the whole difference.
  if (at === longest && lacking < longest) return { at: lacking, sameFrom: null, compared: ids }
  return { at, sameFrom: at > start ? start : null, compared: ids }
}

/** In [from, to), which both hold; `to` where nothing differs. */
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
