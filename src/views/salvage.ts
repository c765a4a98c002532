import { partitionName } from '../kafka/cluster/snapshot.js'
import { bytesText } from '../lib/text/bytes.js'
import { brokerList, count, counted, utcText } from '../lib/text/wording.js'
import type { SalvagedFile, SalvageManifest } from '../salvage/manifest.js'
import type { SavedPartition } from '../salvage/reading/saved-partition.js'
import { timesText } from '../salvage/report.js'
import { type Document, sentences } from './document.js'
import { namesText, reasonLines } from './grouping.js'

// The summaries that `salvage show` prints. A salvage is a folder of saved records, which its manifest describes.

interface SavedAmounts {
  readonly partitions: number
  readonly records: number
  readonly bytes: number
}

function savedAmounts({ files }: SalvageManifest): SavedAmounts {
  return {
    partitions: new Set(files.map(partitionName)).size,
    records: files.reduce((sum, { records }) => sum + records, 0),
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
  }
}

/** Sums up a salvage folder, and lists the records that are missing from it. */
export function folderSummary(manifest: SalvageManifest): Document {
  const { clusterId, planId, takenAt } = manifest
  const { partitions, records, bytes } = savedAmounts(manifest)
  return [
    ...sentences([
      `${clusterId}  saved ${utcText(takenAt)}  ${planId === null ? 'from a mounted disk' : `plan ${planId}`}`,
      `${counted(records, 'record')} of ${counted(partitions, 'partition')}, ${bytesText(bytes)}`,
    ]),
    ...missingRecords(manifest),
  ]
}

function missingRecords({ missing }: SalvageManifest): Document {
  const remarks = missing.map(({ topic, partition, broker, ranges, reason }) => {
    const text = `broker ${broker}${ranges.length === 0 ? '' : `, ${offsetsOf(ranges)}`}: ${reason}`
    return { topic, partition, code: 'missing', text }
  })
  return sentences(reasonLines(remarks, false), 'warning')
}

/** Describes the records in one file of a salvage. */
export function fileSummary(file: SalvagedFile): Document {
  const { alsoOn, broker, bytes, ranges, reason, records } = file
  const same = alsoOn.length === 0 ? '' : ` (the same on ${brokerList(alsoOn)})`
  const contents = [offsetsOf(ranges), counted(records, 'record'), bytesText(bytes), ...timesText(file)]
  return [
    ...sentences([`${partitionName(file)}, broker ${broker}${same}: ${contents.join(', ')}`]),
    ...sentences([reason && `NOT COMPLETE: ${reason}`], 'warning'),
  ]
}

/** Says what `--limit` left out. `begun` has the files of which some records were shown. */
export function notShown(
  partitions: readonly SavedPartition[],
  begun: ReadonlySet<SalvagedFile>,
  limit: number,
): Document {
  const further = partitions.filter(({ files }) => !files.some((file) => begun.has(file)))
  return sentences([
    `${counted(limit, 'record')} shown; --limit shows more, --topic, --partition and --from choose others.`,
    further.length === 0 ? null : `Not shown: ${namesText(further)}`,
  ])
}

function offsetsOf(ranges: SalvagedFile['ranges']): string {
  const first = ranges.at(0)
  const last = ranges.at(-1)
  if (first === undefined || last === undefined) return 'no offsets'
  if (first.from === last.to) return `offset ${count(first.from)}`
  const gaps = ranges.length === 1 ? '' : ` in ${count(ranges.length)} ranges`
  return `offsets ${count(first.from)} to ${count(last.to)}${gaps}`
}
