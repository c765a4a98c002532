import { distinctOffsets } from '../../kafka/replication/loss.js'
import { offsetRangesText } from '../../kafka/replication/ranges-text.js'
import { brokerList, counted, offsetsText } from '../../lib/text/wording.js'
import type { ActionOf, Words } from './words.js'

/** Maximum partitions, and ranges of each, that a reason names. The preview has a row for every range. */
const NAMED_DAMAGED = 3

/** The title names the source first, because two saves may differ in nothing else and a narrow screen drops the end. */
export function saveWords(
  { disk, offsets, records, failingBrokers, isDamaged }: ActionOf<'save'>,
  names: string,
): Words {
  const failing = failingBrokers.length > 0 ? ` from ${brokerList(failingBrokers)}:` : ''
  const source = disk === null ? failing : ` from the disk of broker ${disk.broker}:`
  const wanted = records.reduce(
    (sum, { replicas }) => sum + distinctOffsets(replicas.flatMap(({ ranges }) => ranges)),
    0,
  )
  if (isDamaged) {
    const places = records.slice(0, NAMED_DAMAGED).map(
      ({ topic, partition, replicas }) =>
        `${offsetRangesText(
          replicas.flatMap(({ ranges }) => ranges),
          NAMED_DAMAGED,
        )} of ${topic}-${partition}`,
    )
    const more =
      records.length > places.length ? ` The step's preview lists all ${counted(records.length, 'partition')}.` : ''
    return {
      title: `Give up ${counted(wanted, 'damaged offset')} of ${names}.`,
      reason: `The last save found these damaged: ${places.join('; ')}.${more} The step reads them again, and saves what it can.`,
    }
  }
  const precaution =
    'A returning replica may lack the newest records. If it becomes leader, they are truncated. The copy is deleted once the in-sync replicas are proven to hold it.'
  const reasons = [
    offsets > 0 &&
      disk === null &&
      `The logs differ by ${offsetsText(offsets)}. Records that the next leader lacks will be truncated.`,
    offsets > 0 && disk !== null && 'Only this disk holds these records.',
    wanted > offsets && precaution,
  ]
  return {
    title: `Save${source} up to ${counted(wanted, 'at-risk record')} of ${names}.`,
    reason: reasons.filter(Boolean).join(' '),
  }
}
