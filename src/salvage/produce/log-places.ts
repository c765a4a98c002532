import type { EpochHistory } from '../../kafka/replication/truncation.js'
import type { Place, Span } from '../reading/places.js'

/**
 * Whether the log still has the record that was written at this place, which is a leader epoch and an offset. Only one
 * leader writes in an epoch (KIP-101), so the epoch and the offset identify a record.
 */
export function holds({ epochs, logEndOffset }: EpochHistory, { epoch, offset }: Place): boolean {
  const index = epochs.findIndex((one) => one.epoch === epoch)
  // Reading an array at -1 is slow, and this runs for each record.
  if (index === -1) return false
  const start = epochs[index]?.startOffset
  return start !== undefined && offset >= start && offset < (epochs[index + 1]?.startOffset ?? logEndOffset)
}

/** The place of a log's last record. Null if the log is empty, or that record has no epoch. */
export function lastPlaceIn({ epochs, logEndOffset }: EpochHistory): Place | null {
  const last = epochs.findLast(({ startOffset }) => startOffset < logEndOffset)
  return last === undefined ? null : { epoch: last.epoch, offset: logEndOffset - 1 }
}

/** The offsets of a log from `start` on, by leader epoch. */
export function spansFrom({ epochs, logEndOffset }: EpochHistory, start: number): Span[] {
  return epochs
    .map(({ epoch, startOffset }, index) => ({
      epoch,
      from: Math.max(start, startOffset),
      to: (epochs[index + 1]?.startOffset ?? logEndOffset) - 1,
    }))
    .filter(({ from, to }) => from <= to)
}

/**
 * The first offset at which a log may hold records that were written at this place or later. The place may be from
 * another replica's log. An epoch has one leader, which only appends, so a later record has a higher epoch, or the same
 * epoch and a higher offset.
 */
export function writtenSince({ epochs, logStartOffset, logEndOffset }: EpochHistory, { epoch, offset }: Place): number {
  const next = epochs.findIndex((one) => one.epoch > epoch)
  // The records below the first known epoch may be of any epoch.
  if (next === 0 || epochs.length === 0) return logStartOffset
  const end = epochs[next]?.startOffset ?? logEndOffset
  const last = epochs.at(next === -1 ? -1 : next - 1)
  if (last === undefined || last.epoch < epoch) return end
  return Math.min(end, Math.max(last.startOffset, offset))
}

/** The next record of a log is written at this place or later. */
export function endOf({ epochs, logEndOffset }: EpochHistory): Place {
  return { epoch: epochs.at(-1)?.epoch ?? -1, offset: logEndOffset }
}

/** Whether an election has removed the record that was the last one of an earlier read. */
export function isTruncated(log: EpochHistory, last: Place | null): boolean {
  return last !== null && last.offset >= log.logStartOffset && !holds(log, last)
}
