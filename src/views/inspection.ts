import { basename, dirname } from 'node:path'
import type { StartDiagnosis } from '../disks/inspection/diagnose.js'
import {
  type InspectedDirectory,
  type InspectedLog,
  type Inspection,
  inspectedLogsOf,
} from '../disks/inspection/inspection.js'
import { type Change, changeWords } from '../disks/remedy/changes.js'
import {
  canDestroyRecords,
  isRemediable,
  needsRemedyBeforeStart,
  type StartFault,
} from '../incident/state/start-faults.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { parseHostPath, pathOnHost } from '../lib/files/host-path.js'
import { bytesText } from '../lib/text/bytes.js'
import { cutMiddle } from '../lib/text/cut-middle.js'
import { displayWidth, tailWithin } from '../lib/text/display-width.js'
import { count, counted, utcText } from '../lib/text/wording.js'
import type { ConnectionOptions } from './command-line.js'
import { type Document, facts, section, sentences, table } from './document.js'
import { EXAMPLES, listsEach } from './grouping.js'
import type { CellRoom, Column } from './layout/columns.js'
import { nextCommand, programOn } from './program.js'

// The output of `inspect`, which reads a stopped broker's log directories. It says whether Kafka will start on them,
// and lists their logs and faults. A remedy is the fix of a fault, and an automatic one is also shown file by file.

/** The number of a log's newest leader epochs that its row shows. */
const EPOCHS_SHOWN = 3

const NOT_COMPARED =
  'Its cluster id and topic ids were not compared with the cluster, and may be wrong: add --bootstrap-server.'

const ZOOKEEPER_ASSUMED =
  'These files were written in ZooKeeper mode, and the verdict holds only for that mode. To compare the settings, use --broker with --host-prefix and --server-properties.'

/** What the checks found beyond the contents of an inspection file. */
export interface InspectionChecks extends Pick<StartDiagnosis, 'isCompared' | 'isZookeeperAssumed'> {
  /** Whether `lastStart` is a failure that nothing shows to be fixed. */
  readonly hasFailed: boolean
  readonly changes: readonly Change[]
}

type Offsets = NonNullable<InspectedLog['offsets']>

/** Makes a cell that shows `?` if the log's offsets could not be read. */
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
  { title: 'SERVED', cell: ({ served }) => (served === undefined ? '?' : served ? 'yes' : 'NO') },
  { title: 'SIZE', align: 'right', drop: 2, cell: known(({ sizeBytes }) => bytesText(sizeBytes)) },
  { title: 'EPOCH@OFFSET', drop: 1, cell: known(epochsText) },
]

function epochsText({ epochs }: Offsets): string {
  const newest = epochs.slice(-EPOCHS_SHOWN).map(({ epoch, startOffset }) => `${epoch}@${startOffset}`)
  return [...(epochs.length > EPOCHS_SHOWN ? ['...'] : []), ...newest].join(' ') || '-'
}

export function inspectionHeadline(inspection: Inspection, { hasFailed }: InspectionChecks): string {
  const logs = inspectedLogsOf(inspection)
  const damaged = logs.filter(({ damage }) => damage.length > 0).length
  const isFaultless = !inspection.faults?.some(needsRemedyBeforeStart) && inspection.start !== 'unknown'
  const found = damaged > 0 ? `, ${count(damaged)} damaged` : isFaultless ? ', no damage found' : ''
  const failure = hasFailed ? `The last run of broker ${inspection.broker} FAILED. ${inspection.lastStart} ` : ''
  const verdict = `Broker ${inspection.broker} has ${counted(logs.length, 'log')}${found}. ${startText(inspection, isFaultless, hasFailed)}`
  // The advice for a failure leads to another start, so a warning against that start precedes it.
  return inspection.faults?.some(canDestroyRecords) ? `${verdict} ${failure}`.trim() : failure + verdict
}

function startText(inspection: Inspection, isFaultless: boolean, hasFailed: boolean): string {
  const { start, faults = [], lastStart } = inspection
  if (faults.some(canDestroyRecords)) return 'Do NOT start it: a start can DESTROY RECORDS.'
  if (start === 'exits') return 'Kafka will NOT START on these directories.'
  if (start === 'unknown') return 'It is NOT KNOWN whether Kafka will start and serve them.'
  const logs = inspectedLogsOf(inspection)
  const served = logs.filter((log) => log.served).length
  const share = served === logs.length ? 'all' : served === 0 ? 'NONE' : `${isFaultless ? '' : 'ONLY '}${count(served)}`
  // The cause of a failed start may lie outside the disks, as with controllers of another cluster.
  const proviso = hasFailed ? 'Once that cause is removed, Kafka can' : 'By these files alone, Kafka will'
  const will = isFaultless && lastStart !== undefined ? proviso : 'Kafka will'
  const isShort = logs.some((log) => log.served && log.damage.length > 0)
  return `${will} start, and serve ${share} of them${isShort ? ', but a damaged log lacks records' : ''}.`
}

function faultFacts(fault: StartFault): Document {
  const { cause, remedy, cost, accept } = fault
  if (remedy === null && !needsRemedyBeforeStart(fault))
    return sentences([cause], fault.reaction === 'starts' ? 'muted' : 'warning')
  const rows = facts(
    ['Cause', cause, 'danger'],
    remedy === null ? null : ['Remedy', remedy],
    cost === null ? null : [accept === undefined ? 'Cost' : 'Risk', cost, 'warning'],
  )
  return [{ line: '' }, ...rows]
}

/** Says how much was not checked for damage. Null if every segment was read in full. */
function unreadText(inspection: Inspection): string | null {
  const logs = inspectedLogsOf(inspection).filter(({ unreadBytes = 0 }) => unreadBytes > 0)
  if (logs.length === 0) return null
  const bytes = bytesText(logs.reduce((sum, { unreadBytes = 0 }) => sum + unreadBytes, 0))
  return logs.every(({ role, isRecoveryChecked }) => role !== 'current' || isRecoveryChecked)
    ? `All that Kafka reads at a start was checked for damage. The other ${bytes} were not.`
    : `Only the end of some logs was read. The other ${bytes} were not checked for damage.`
}

/** Lists a remedy's changes, file by file. Pass `undoWords` to list those of its undo. */
export function changesTable(changes: readonly Change[], wordsOf = changeWords): Document {
  const columns: Column<Change>[] = [
    { title: 'CHANGE', cell: (change) => wordsOf(change)[0] },
    { title: 'FILE', cut: 'middle', cell: (change, room) => fittedPath(wordsOf(change)[1], room) },
    { title: 'TO', drop: 1, cell: (change) => wordsOf(change)[2] },
  ]
  return table(changes.some((change) => wordsOf(change)[2] !== '') ? columns : columns.slice(0, 2), changes)
}

/** What `undoRemedy` does to reverse a change, in the form of `changeWords`. */
export function undoWords(change: Change): ReturnType<typeof changeWords> {
  const file = pathOnHost(change.path)
  if (change.kind === 'rename') return ['rename', pathOnHost(change.to), basename(file)]
  if (change.kind === 'own') return changeWords({ ...change, owner: change.before })
  const isMovedBack = change.kind === 'aside' || (change.kind === 'install' && change.replaces)
  return [isMovedBack ? 'move back' : 'move out', file, '']
}

/** Shortens a path from its beginning. Its last folder is kept, because that names the partition of a log's file. */
function fittedPath(path: string, room: CellRoom | null): string {
  if (room === null || displayWidth(path) <= room.width) return path
  const { width, glyphs } = room
  const [folder, file] = [basename(dirname(path)), basename(path)]
  const tail = tailWithin(path, width - displayWidth(glyphs.ellipsis))
  if (tail.endsWith(`/${folder}/${file}`)) return glyphs.ellipsis + tail
  const name = cutMiddle(file, Math.max(Math.floor(width / 2), width - displayWidth(folder) - 1), glyphs.ellipsis)
  return `${cutMiddle(folder, width - displayWidth(name) - 1, glyphs.ellipsis)}/${name}`
}

/** `file` is where the inspection was written, or null if it was not. */
export function inspectionReport(
  inspection: Inspection,
  file: string | null,
  all: boolean,
  connection: ConnectionOptions,
  checked: InspectionChecks,
): Document {
  const { clusterId, broker, host, inspectedAt, directories, faults = [], lastStart = null } = inspection
  const run = programOn({})
  const isOnHost = directories.some(({ path }) => parseHostPath(path) !== null)
  const isRemedied = faults.some(isRemediable)
  const again = ['inspect', '--log-dir', ...directories.map(({ path }) => path), '--output', `broker-${broker}.json`]
  const purpose = isRemedied ? 'preview the remedies, and apply them' : 'go on'
  const hasCluster = (connection.bootstrapServer ?? connection.profile ?? connection.docker) !== undefined
  const where = 'import it where you run the recovery, with your connection options'
  return [
    ...sentences([
      inspectionHeadline(inspection, checked),
      `Cluster ${clusterId ?? 'unknown'}, read on ${host} at ${utcText(new Date(inspectedAt))}.`,
    ]),
    ...sentences([unreadText(inspection)], 'muted'),
    ...sentences([lastStart === null || checked.hasFailed ? null : `At its last start: ${lastStart}`], 'warning'),
    ...sentences(
      [checked.isCompared ? null : NOT_COMPARED, checked.isZookeeperAssumed ? ZOOKEEPER_ASSUMED : null],
      'warning',
    ),
    ...faults.flatMap(faultFacts),
    ...section('The automatic remedies, file by file', changesTable(checked.changes)),
    ...directories.flatMap((directory) => directorySection(directory, all)),
    { line: '' },
    ...sentences([
      isRemedied && !isOnHost
        ? 'To preview these remedies and apply them, run recover here with --bootstrap-server and --host-prefix env.'
        : null,
    ]),
    ...(file === null && isOnHost
      ? nextCommand(hasCluster ? purpose : `add --bootstrap-server to ${purpose}`, programOn(connection)(['recover']))
      : file === null
        ? nextCommand('for a recovery that does not reach this host, write this to a file', run(again))
        : [
            { sentence: `Wrote ${file}. It is valid only while broker ${broker} stays stopped.` },
            ...nextCommand(where, run(['incident', 'import', file])),
          ]),
  ]
}

function directorySection(directory: InspectedDirectory, all: boolean): Document {
  const { path, directoryId, cleanShutdown, warnings, logs } = directory
  const epoch = cleanShutdown?.brokerEpoch == null ? '' : ` in broker epoch ${cleanShutdown.brokerEpoch}`
  const shutdown = cleanShutdown === null ? 'No clean shutdown' : `Clean shutdown${epoch}`
  const bytes = logs.reduce((sum, { offsets }) => sum + (offsets?.sizeBytes ?? 0), 0)
  // In a directory that does not come online, no log is served.
  const isNotable = ({ damage, role, served }: InspectedLog): boolean =>
    damage.length > 0 || role !== 'current' || (served === false && directory.online === true)
  const listed = listsEach(logs.length, all) ? logs : logs.filter(isNotable).slice(0, EXAMPLES)
  const remarks = [
    ...logs.flatMap(({ damage }) => damage.map((text) => `damage: ${text}`)),
    ...[...warnings, ...logs.flatMap(warningsOf)].map((text) => `warning: ${text}`),
  ]
  const shown = listsEach(remarks.length, all) ? remarks : remarks.slice(0, EXAMPLES)
  const hidden = logs.length - listed.length + remarks.length - shown.length
  return section(
    `${path}${directoryId === null ? '' : ` (directory id ${directoryId})`}`,
    sentences([
      directory.isMetadataOnly
        ? 'It holds only the metadata log.'
        : `${shutdown}; ${counted(logs.length, 'log')}, ${bytesText(bytes)}.`,
    ]),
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
