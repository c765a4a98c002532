import { offsetsOnlyOnDisks, onlyOnDisks } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { brokerList, capitalized, offsetsText } from '../../lib/text/wording.js'
import type { ExpectedSalvage } from './expected-salvage.js'

/** The sentences that say, before an election, which truncated records its save (the salvage) will not include. */

/**
 * Explains why some truncated records will not be saved, and what would save them. Empty if all will be saved.
 * @param howToRead says how the operator can make the salvage read these brokers
 */
export function notReadTexts(
  { notSaved }: ExpectedSalvage,
  howToRead: (brokers: readonly number[]) => string,
): string[] {
  if (notSaved === null) return []
  const { brokers, reasons } = notSaved
  return [
    ...reasons.map((reason) => `${capitalized(reason)}.`),
    `${capitalized(brokerList(brokers))} will not be read, unless ${howToRead(brokers)}. That may take further log directories offline.`,
  ]
}

/** Returns a line about the truncated records that are only on stopped brokers' disks, or no line if there are none. */
export function onlyOnDisksLines(partitions: readonly PlannedPartition[]): string[] {
  const brokers = partitions.flatMap((planned) => onlyOnDisks(planned).map(({ broker }) => broker))
  if (brokers.length === 0) return []
  const offsets = partitions.reduce((sum, planned) => sum + offsetsOnlyOnDisks(planned), 0)
  return [`${offsetsText(offsets)} that will be truncated ${offsets === 1 ? 'is' : 'are'} ${onlyOnDisksText(brokers)}`]
}

/** "only on the disk of broker 1, and NOT saved here. Keep the disk, and follow the recovery steps." */
export function onlyOnDisksText(brokers: readonly number[]): string {
  const ids = [...new Set(brokers)].sort((a, b) => a - b)
  const disks = ids.length === 1 ? 'disk' : 'disks'
  return `only on the ${disks} of ${brokerList(ids)}, and NOT saved here. Keep the ${disks}, and follow the recovery steps.`
}
