import type { Reading } from '../../incident/state/reading.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { byEpoch, rangesOf } from '../../kafka/replication/loss.js'
import { type OffsetRange, offsetsIn, within, withoutRanges } from '../../kafka/replication/ranges.js'
import type { Partition, Replica } from './partition.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from './save-rate.js'

// A killed broker can lose records that it had not flushed, even committed ones, and still be elected. So before an
// unread replica may lead, the best running log is saved. That save is called the precaution. Example: broker 2 holds
// offsets 0-12, all committed. The killed last leader, broker 1, returns with 0-9 and leads, and broker 2 truncates
// 10-12.
//
// One bad sector can make Kafka truncate a whole segment, so the precaution saves whole logs, the newest records first.
// It is needless once the replica's disk is read. Without access to the hosts, it comes before the questions about the
// disks, since a supervisor may start the broker at any moment. If some records exceed its limit, the operator has to
// accept the risk `unreadLog` for the start.

/** How long one precaution may prolong the outage, at the default rate of a save. */
const PRECAUTION_SECONDS = 60
/** The assumed size of a record in bytes, if the broker does not report the size of the log. */
const ASSUMED_RECORD_BYTES = 10_000
/** The number of newest offsets that `nextOfUnknownBranch` saves before the older ones. */
const NEWEST_OF_BRANCH = 1_000

/** Maximum bytes of a precaution. It leaves half of the room to the saves of records that are known to be truncated. */
export function precautionBytesOf({ bytesForSaves = Number.POSITIVE_INFINITY }: Reading): number {
  return Math.min(PRECAUTION_SECONDS * DEFAULT_MAX_BYTES_PER_SECOND, bytesForSaves / 2)
}

/** Says which limit leaves older records out of a precaution. */
export function precautionLimitText(reading: Reading): string {
  return precautionBytesOf(reading) < PRECAUTION_SECONDS * DEFAULT_MAX_BYTES_PER_SECOND
    ? 'Only the newest of them fit into the folder for saves. Choose a larger one with recover --salvage DIR.'
    : `This takes as many of them as can be saved in about ${PRECAUTION_SECONDS} s.`
}

function bytesOf({ sizeBytes, logStartOffset, logEndOffset }: ReplicaLog): number {
  return sizeBytes || (logEndOffset - logStartOffset) * ASSUMED_RECORD_BYTES
}

/**
 * The bytes that a precaution saves of each of these logs at most. It is infinite if all fit. Small logs leave the rest
 * of their share to the others. Example: of 100 MB, one large log beside 10,000 logs of 1 kB gets 90 MB instead of 10 kB.
 */
export function precautionShareOf(replicas: readonly (Replica | null)[], maxBytes: number): number {
  const sizes = new Float64Array(replicas.map((replica) => (replica?.log == null ? 0 : bytesOf(replica.log)))).sort()
  let left = maxBytes
  for (const [index, size] of sizes.entries()) {
    const share = left / (sizes.length - index)
    if (size > share) return share
    left -= size
  }
  return Number.POSITIVE_INFINITY
}

export function exceedsShare({ log }: Replica, share: number): boolean {
  return log !== null && bytesOf(log) > share
}

/**
 * The unsaved records among the newest `share` bytes of a log. The share changes as other partitions recover and the
 * disk fills. To avoid a new save each time, the result is empty for a log that does not fit, once half of its share is saved.
 */
export function newestRecords({ secured }: Partition, replica: Replica, share: number): readonly OffsetRange[] {
  const { log } = replica
  if (log === null) return []
  const { logStartOffset, logEndOffset } = log
  const unsavedOfLast = (offsets: number): readonly OffsetRange[] =>
    withoutRanges(byEpoch(log, logEndOffset - Math.max(1, Math.floor(offsets)), logEndOffset), secured)
  const isCapped = exceedsShare(replica, share)
  const offsets = (logEndOffset - logStartOffset) * (isCapped ? share / bytesOf(log) : 1)
  return isCapped && unsavedOfLast(offsets / 2).length === 0 ? [] : unsavedOfLast(offsets)
}

/** How much of a replica's log is neither saved nor given up. The bytes are an estimate. */
export function unsavedSizeOf({ secured }: Partition, log: ReplicaLog): { offsets: number; bytes: number } {
  const offsets = offsetsIn(withoutRanges(rangesOf(log), secured))
  return { offsets, bytes: offsets === 0 ? 0 : (offsets * bytesOf(log)) / (log.logEndOffset - log.logStartOffset) }
}

/**
 * Picks the offsets to save next from `ranges`, which are records that the leader has either deleted or never had.
 *
 * Logs diverge at their end, so the newest records are the likeliest to exist nowhere else, and come first. The older
 * ones can be the whole log of a broker that was down for weeks. They get a save of their own, which the operator can
 * skip without giving up anything else.
 */
export function nextOfUnknownBranch(
  ranges: readonly OffsetRange[],
  secured: readonly OffsetRange[],
): readonly OffsetRange[] {
  const last = ranges.at(-1)
  if (last === undefined) return ranges
  const newest = within(ranges, last.to + 1 - NEWEST_OF_BRANCH, last.to + 1)
  return withoutRanges(newest, secured).length > 0 ? newest : ranges
}
