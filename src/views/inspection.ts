import { partitionName } from '../kafka/cluster/snapshot.js'
import { bytesText } from '../lib/text/bytes.js'
import { count, counted, utcText } from '../lib/text/wording.js'
import {
  type InspectedDirectory,
  type InspectedLog,
  type Inspection,
  logsOf,
} from '../salvage/inspection/inspection.js'
import { type Document, section, sentences, table } from './document.js'
import { EXAMPLES, listsEach } from './grouping.js'
import type { Column } from './layout/columns.js'
import { nextCommand, programOn } from './program.js'

/** Epochs of one log that a row names, the newest ones. */
const EPOCHS_SHOWN = 3

type Offsets = NonNullable<InspectedLog['offsets']>

/** A cell of a log whose offsets could be read. */
function known(text: (offsets: Offsets, log: InspectedLog) => string): Column<InspectedLog>['cell'] {
  return (log) => (log.offsets === null ? '?' : text(log.offsets, log))
}

const COLUMNS: readonly Column<InspectedLog>[] = [
  { title: 'LOG', cut: 'middle', cell: (log) => partitionName(log) + (log.role === 'current' ? '' : ` (${log.role})`) },
  { title: 'START', align: 'right', cell: known(({ logStartOffset }) => count(logStartOffset)) },
  {
    title: 'END',
    align: 'right',
    cell: known(({ logEndOffset }, { damage }) => `${count(logEndOffset)}${damage.length === 0 ? '' : ' ?'}`),
  },
  {
    title: 'HIGH WATERMARK',
    align: 'right',
    cell: known(({ highWatermark }) => (highWatermark === null ? '?' : count(highWatermark))),
  },
  { title: 'SIZE', align: 'right', drop: 2, cell: known(({ sizeBytes }) => bytesText(sizeBytes)) },
  { title: 'EPOCH@OFFSET', drop: 1, cell: known(epochsText) },
]

function epochsText({ epochs }: Offsets): string {
  const newest = epochs.slice(-EPOCHS_SHOWN).map(({ epoch, startOffset }) => `${epoch}@${startOffset}`)
  return [...(epochs.length > EPOCHS_SHOWN ? ['...'] : []), ...newest].join(' ') || '-'
}

export function inspectionHeadline(inspection: Inspection): string {
  const logs = logsOf(inspection)
  const damaged = logs.filter(({ damage }) => damage.length > 0).length
  const found = damaged === 0 ? 'no damage found' : `${count(damaged)} damaged`
  return `Broker ${inspection.broker} has ${counted(logs.length, 'log')}, ${found}.`
}

/** `file`: where the inspection was written. Null: nowhere. */
export function inspectionReport(inspection: Inspection, file: string | null, all: boolean): Document {
  const { clusterId, broker, host, inspectedAt, directories } = inspection
  const run = programOn({})
  const again = ['inspect', '--log-dir', ...directories.map(({ path }) => path), '--output', `broker-${broker}.json`]
  const where = 'import it where you run the recovery, with your connection options'
  return [
    ...sentences([
      inspectionHeadline(inspection),
      `Cluster ${clusterId ?? 'unknown'}, read on ${host} at ${utcText(new Date(inspectedAt))}.`,
    ]),
    ...directories.flatMap((directory) => directorySection(directory, all)),
    { line: '' },
    ...(file === null
      ? nextCommand('write this to a file for the recovery', run(again))
      : [
          { sentence: `Wrote ${file}. It holds only while broker ${broker} stays stopped.` },
          ...nextCommand(where, run(['incident', 'import', file])),
        ]),
  ]
}

function directorySection(directory: InspectedDirectory, all: boolean): Document {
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
  return section(
    `${path}${directoryId === null ? '' : ` (directory id ${directoryId})`}`,
    sentences([`${shutdown}; ${counted(logs.length, 'log')}, ${bytesText(bytes)}.`]),
    table(COLUMNS, listed),
    sentences(shown, 'warning'),
    sentences([hidden === 0 ? null : `--all shows ${counted(hidden, 'more line')}`], 'muted'),
  )
}

function warningsOf({ folder, offsets, warnings }: InspectedLog): string[] {
  if (offsets === null || offsets.firstSegmentOffset <= offsets.logStartOffset) return warnings
  const below = count(offsets.firstSegmentOffset)
  return [...warnings, `${folder} has no segment below offset ${below}: they are in remote storage, or missing`]
}
