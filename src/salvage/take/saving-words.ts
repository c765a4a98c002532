import { offsetsOnlyOnDisks, onlyOnDisks } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { brokerList, capitalized, offsetsText } from '../../lib/text/wording.js'
import type { ExpectedSalvage } from './expected-salvage.js'

/** What an operator reads before an election about the records that it cuts: the same in the console and on the command line. */

/** "4,461 offsets on broker 3". */
export function cutText({ offsets, brokers }: Pick<ExpectedSalvage, 'offsets' | 'brokers'>): string {
  // Records without epochs: what Kafka cuts of them cannot be worked out.
  return brokers.length === 0 ? 'an unknown number of offsets' : `${offsetsText(offsets)} on ${brokerList(brokers)}`
}

/**
 * Why some of what is cut is not saved, and what would save it, one sentence or two each; none where all of it is.
 * @param howToRead what makes the salvage read these brokers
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

/** Says what electing these cuts and no salvage from brokers can hold, in one line. Empty: there is no such record. */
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
