import { bytesText } from '../../lib/text/bytes.js'
import { count, counted, utcText } from '../../lib/text/wording.js'
import {
  type InspectedDirectory,
  type InspectedLog,
  type Inspection,
  logsOf,
} from '../../salvage/inspection/inspection.js'
import { type Column, columns } from './columns.js'
import { nextLines } from './command-line.js'
import { EXAMPLES, listsEach } from './grouping.js'

interface Shown {
  /** Where the inspection was written. Null: nowhere. */
  readonly file: string | null
  readonly all: boolean
  readonly width: number | null
}

/** Epochs of one log that a row names, the newest ones. */
const EPOCHS_SHOWN = 3

const HEADS: readonly Column[] = [
  { title: 'LOG', mayCut: true },
  { title: 'START', align: 'right' },
  { title: 'END', align: 'right' },
  { title: 'HIGH WATERMARK', short: 'HW', align: 'right' },
  { title: 'SIZE', align: 'right', drop: 1 },
  { title: 'EPOCH@OFFSET', drop: 2 },
]

export function inspectionHeadline(inspection: Inspection): string {
  const logs = logsOf(inspection)
  const damaged = logs.filter(({ damage }) => damage.length > 0).length
  const found = damaged === 0 ? 'no damage found' : `${count(damaged)} damaged`
  return `Broker ${inspection.broker} has ${counted(logs.length, 'log')}, ${found}.`
}

export function inspectionText(inspection: Inspection, { file, all, width }: Shown): string[] {
  const { clusterId, broker, host, inspectedAt, directories } = inspection
  const words = ['inspect', '--log-dir', ...directories.map(({ path }) => path), '--output', `broker-${broker}.json`]
  const next =
    file === null
      ? { why: 'write this to a file for the recovery', words }
      : {
          why: 'import it where you run the recovery, with your connection options',
          words: ['incident', 'import', file],
        }
  return [
    inspectionHeadline(inspection),
    `Cluster ${clusterId ?? 'unknown'}, read on ${host} at ${utcText(new Date(inspectedAt))}.`,
    ...directories.flatMap((directory) => ['', ...directoryLines(directory, all, width)]),
    '',
    ...(file === null ? [] : [`Wrote ${file}. It holds only while broker ${broker} stays stopped.`]),
    ...nextLines({}, next, width),
  ]
}

function directoryLines(directory: InspectedDirectory, all: boolean, width: number | null): string[] {
  const { path, directoryId, cleanShutdown, warnings, logs } = directory
  const epoch = cleanShutdown?.brokerEpoch == null ? '' : ` in broker epoch ${cleanShutdown.brokerEpoch}`
  const shutdown = cleanShutdown === null ? 'No clean shutdown' : `Clean shutdown${epoch}`
  const bytes = logs.reduce((sum, { offsets }) => sum + (offsets?.sizeBytes ?? 0), 0)
  const isNotable = ({ damage, role }: InspectedLog): boolean => damage.length > 0 || role !== 'current'
  const listed = listsEach(logs.length, all) ? logs : logs.filter(isNotable).slice(0, EXAMPLES)
  const remarks = [
    ...logs.flatMap(({ damage }) => damage.map((text) => `damage: ${text}`)),
    ...[...warnings, ...logs.flatMap(warningsOf)].map((text) => `warning: ${text}`),
  ]
  const shown = listsEach(remarks.length, all) ? remarks : remarks.slice(0, EXAMPLES)
  const hidden = logs.length - listed.length + remarks.length - shown.length
  return [
    `${path}${directoryId === null ? '' : ` (directory id ${directoryId})`}`,
    `${shutdown}; ${counted(logs.length, 'log')}, ${bytesText(bytes)}.`,
    ...(listed.length === 0 ? [] : columns(HEADS, listed.map(rowOf), width)),
    ...shown,
    ...(hidden === 0 ? [] : [`--all shows ${counted(hidden, 'more line')}`]),
  ]
}

function warningsOf({ folder, offsets, warnings }: InspectedLog): string[] {
  if (offsets === null || offsets.firstSegmentOffset <= offsets.logStartOffset) return warnings
  const below = count(offsets.firstSegmentOffset)
  return [...warnings, `${folder} has no segment below offset ${below}: they are in remote storage, or missing`]
}

function rowOf({ topic, partition, role, offsets, damage }: InspectedLog): string[] {
  const name = `${topic}-${partition}${role === 'current' ? '' : ` (${role})`}`
  if (offsets === null) return [name, '?', '?', '?', '?', '?']
  const { logStartOffset, logEndOffset, highWatermark, sizeBytes, epochs } = offsets
  const newest = epochs.slice(-EPOCHS_SHOWN).map(({ epoch, startOffset }) => `${epoch}@${startOffset}`)
  return [
    name,
    count(logStartOffset),
    `${count(logEndOffset)}${damage.length === 0 ? '' : ' ?'}`,
    highWatermark === null ? '?' : count(highWatermark),
    bytesText(sizeBytes),
    [...(epochs.length > EPOCHS_SHOWN ? ['...'] : []), ...newest].join(' ') || '-',
  ]
}
