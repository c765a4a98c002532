import { partitionName } from '../../kafka/cluster/snapshot.js'
import { brokerList, count, utcText } from '../../lib/text/wording.js'
import type { SalvagedFile } from '../../salvage/manifest.js'
import type { OpenedSalvage } from '../../salvage/reading/open-salvage.js'
import type { SavedPartition } from '../../salvage/reading/saved-partition.js'
import { timesText } from '../../salvage/report.js'
import { namesText, reasonLines } from './grouping.js'
import { bytesText, counted } from './words.js'

/** What the folder holds in all, and what is missing from it. */
export function salvageHeading({ manifest }: Pick<OpenedSalvage, 'manifest'>): string[] {
  const { clusterId, files, missing, planId, takenAt } = manifest
  const sum = (of: (file: SalvagedFile) => number) => files.reduce((total, file) => total + of(file), 0)
  const partitions = new Set(files.map(partitionName)).size
  return [
    `${clusterId}  saved ${utcText(takenAt)}  ${planId === null ? 'from a mounted disk' : `plan ${planId}`}`,
    `${counted(
      sum(({ records }) => records),
      'record',
    )} of ${counted(partitions, 'partition')}, ${bytesText(sum(({ bytes }) => bytes))}`,
    ...reasonLines(
      missing.map(({ topic, partition, broker, ranges, reason }) => ({
        ...{ topic, partition, code: 'missing' },
        text: `broker ${broker}${ranges.length === 0 ? '' : `, ${offsetsOf(ranges)}`}: ${reason}`,
      })),
      false,
    ),
  ]
}

/** Which records a file holds. */
export function savedLogText(file: SalvagedFile): string[] {
  const { alsoOn, broker, bytes, ranges, reason, records } = file
  const same = alsoOn.length === 0 ? '' : ` (the same on ${brokerList(alsoOn)})`
  return [
    `${partitionName(file)}, broker ${broker}${same}: ${offsetsOf(ranges)}, ${counted(records, 'record')}, ${[bytesText(bytes), ...timesText(file)].join(', ')}`,
    ...(reason === null ? [] : [`NOT COMPLETE: ${reason}`]),
  ]
}

/** What the limit left out. */
export function restText(
  partitions: readonly SavedPartition[],
  begun: ReadonlySet<SalvagedFile>,
  limit: number,
): string[] {
  const further = partitions.filter(({ files }) => !files.some((file) => begun.has(file)))
  return [
    '',
    `${counted(limit, 'record')} shown; --limit shows more, --topic, --partition and --from choose others.`,
    ...(further.length === 0 ? [] : [`Not shown: ${namesText(further)}`]),
  ]
}

function offsetsOf(ranges: SalvagedFile['ranges']): string {
  const first = ranges.at(0)
  const last = ranges.at(-1)
  if (first === undefined || last === undefined) return 'no offsets'
  if (first.from === last.to) return `offset ${count(first.from)}`
  const gaps = ranges.length === 1 ? '' : ` in ${count(ranges.length)} ranges`
  return `offsets ${count(first.from)} to ${count(last.to)}${gaps}`
}
