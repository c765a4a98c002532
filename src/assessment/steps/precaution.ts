import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { byEpoch } from '../../kafka/replication/loss.js'
import { type LostRange, within, withoutRanges } from '../../kafka/replication/ranges.js'
import type { Partition, Replica } from './partition.js'

/**
 * Maximum bytes of the precautionary save, over all partitions. Saving this much takes seconds.
 *
 * A killed broker can lose records that it had not flushed, even committed ones, and still be elected. So the newest
 * records of the best live log are saved before an unread replica may lead. Example: broker 2 holds offsets 0-12, all
 * committed. The killed last leader, broker 1, returns with 0-9 and leads, and broker 2 truncates 10-12.
 */
export const PRECAUTION_BYTES = 64 * 1024 * 1024
/** Maximum offsets per partition in the precautionary save. The limit is lifted when the unread replica is about to start. */
const PRECAUTION_OFFSETS = 1_000
/** The assumed size of a record in bytes, if the broker does not report the size of the log. */
const ASSUMED_RECORD_BYTES = 10_000

export const PRECAUTION_CAP = `This precaution is limited to ${PRECAUTION_BYTES / 2 ** 20} MiB, so older records stay unsaved.`

function bytesOf({ sizeBytes, logStartOffset, logEndOffset }: ReplicaLog): number {
  return sizeBytes || (logEndOffset - logStartOffset) * ASSUMED_RECORD_BYTES
}

/**
 * The bytes that the precaution saves of each of these logs at most. It is infinite if all fit. Small logs leave the rest
 * of their share to the others. Example: beside 10,000 logs of 1 kB, one large log gets 54 MiB instead of 6 kB.
 */
export function precautionShareOf(replicas: readonly (Replica | null)[]): number {
  const sizes = new Float64Array(replicas.map((replica) => (replica?.log == null ? 0 : bytesOf(replica.log)))).sort()
  let left = PRECAUTION_BYTES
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
 * The unsaved records among the newest `share` bytes of a log, limited to `PRECAUTION_OFFSETS` unless the save is deep.
 * The share grows as other partitions recover. To avoid a new save each time, the result is empty if the newest record
 * is saved. A deep save is needless once the whole log is saved, or a quarter of the share if the log does not fit.
 */
export function newestRecords(
  { secured }: Partition,
  replica: Replica,
  share: number,
  isDeep: boolean,
): readonly LostRange[] {
  const { log } = replica
  if (log === null) return []
  const { logStartOffset, logEndOffset } = log
  const unsavedOfLast = (offsets: number): readonly LostRange[] =>
    withoutRanges(byEpoch(log, logEndOffset - Math.max(1, Math.floor(offsets)), logEndOffset), secured)
  const isCapped = exceedsShare(replica, share)
  const offsets = (logEndOffset - logStartOffset) * (isCapped ? share / bytesOf(log) : 1)
  if (!isDeep) return unsavedOfLast(1).length === 0 ? [] : unsavedOfLast(Math.min(PRECAUTION_OFFSETS, offsets))
  return isCapped && unsavedOfLast(offsets / 4).length === 0 ? [] : unsavedOfLast(offsets)
}

/** The newest of the records that a leader has either deleted or never had. A branch diverges at the end of a log. */
export function newestOfUnknownBranch(ranges: readonly LostRange[]): readonly LostRange[] {
  const last = ranges.at(-1)
  return last === undefined ? ranges : within(ranges, last.to + 1 - PRECAUTION_OFFSETS, last.to + 1)
}
