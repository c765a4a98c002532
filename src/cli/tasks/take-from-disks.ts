import { resolve } from 'node:path'
import { foldersOf } from '../../disks/log-dir/folder-names.js'
import { type MountedLogDir, openLogDirs } from '../../disks/log-dir/mounted-log-dir.js'
import { type ElectedPartition, type ElectionReport, parseReportFile } from '../../election/files/report-file.js'
import type { Disks } from '../../hosts/disks.js'
import type { UnreadDisk } from '../../incident/detectors/unread-disks.js'
import { type IncidentStores, keepFacts, record } from '../../incident/incident-stores.js'
import { partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { readInputFile } from '../../lib/files/input-file.js'
import { commandText, shellWord } from '../../lib/text/command-text.js'
import { brokerList, count, counted } from '../../lib/text/wording.js'
import type { SalvageReport } from '../../salvage/events.js'
import {
  AlreadySavedOffsets,
  findRecordsOnlyOnDisk,
  intactSalvageFiles,
  type RecordsOnlyOnDisk,
} from '../../salvage/from-disk/lost-on-disk.js'
import { saveInPasses } from '../../salvage/from-disk/save-in-passes.js'
import { type CheckedReplica, checkReplicas } from '../../salvage/from-disk/saved-replicas.js'
import type { MissingRecords } from '../../salvage/manifest.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { salvageToJson } from '../../salvage/report.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { EXAMPLES, listsEach, namesText, type Remark } from '../../views/grouping.js'
import { programOn } from '../../views/program.js'
import { documentText } from '../../views/render.js'
import { incompleteIn, takenReport } from '../../views/taken-text.js'
import { type AllOption, withServers } from '../options/connection.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { noteReported } from '../process/notes.js'
import { type SalvageLimits, saveWithProgress } from './driving.js'
import { journalsIn, localStores } from './journals.js'
import { noteSalvage } from './known-salvages.js'

export interface DiskOptions extends ConnectionOptions, AllOption, SalvageLimits {
  readonly output: string
}

/**
 * `salvage take --log-dir --report`: saves the records that a stopped broker's disks hold and the elected leaders lack,
 * which the broker would truncate at its start. The election's report names those leaders and their logs.
 * @returns the exit code, which is 1 if the save of any partition is incomplete or in doubt
 */
export async function takeFromDisks(
  context: CommandContext,
  disks: Disks,
  logDirs: readonly string[],
  reportPath: string,
  options: DiskOptions,
): Promise<number> {
  const { output, interruption } = context
  const all = options.all === true
  const report = parseReportFile(await readInputFile(reportPath), reportPath)
  const dirs = await openLogDirs(logDirs, { disks })
  const earlier = await interruption.whileReading(alreadySaved(context, dirs, report))
  const stores = localStores()
  const reading = { ...options, clock: systemClock, stop: interruption.signal, notice: output.note }
  const { lost, taken } = await saveInPasses(disks, dirs, reading, async (resuming, timeLimitMs) => {
    const lost = await interruption.whileReading(compareDisks(context, resuming, report, earlier.saved, all))
    // The source is a disk, not a broker, so it needs no rate limit and no request timeout.
    const source = { cluster: lost.disk, requestTimeoutMs: 0, maxBytesPerSecond: null }
    const ports = { ...stores, ...source, journals: journalsIn(), clock: systemClock }
    const limits = timeLimitMs === undefined ? {} : { timeLimitMs }
    return { lost, taken: await saveWithProgress(context, ports, lost.plan, options.output, limits) }
  })
  await noteSalvage(output, report.clusterId, taken.folder)
  const { missing } = await readManifest(taken.folder)

  const checked = await checkReplicas(lost, missing)
  const problems = [
    ...incompleteIn(taken),
    ...notCompared(lost),
    ...checked.flatMap((replica) => damageRemark(replica, options)),
  ]
  const saved = checked.filter(({ isSaved }) => isSaved)
  const empty = lost.replicas.filter(({ isEmpty }) => isEmpty)
  for (const broker of new Set(dirs.map((dir) => dir.broker))) {
    const own = (replicas: RecordsOnlyOnDisk['replicas']) =>
      replicas.filter((replica) => replica.broker === broker).map(({ elected }) => elected)
    const disk = { clusterId: report.clusterId, broker, path: resolve(reportPath) }
    for (const remark of await noteSaved(context, stores, disk, own(saved), own(empty))) problems.push(remark)
  }
  noteReported(output, problems, all)
  for (const line of unsavedAdvice(lost, taken, missing, options)) output.note(line)

  const { notFound } = lost
  const toProduce = problems.some(({ code }) => code === 'otherElection') ? [] : [...earlier.folders, taken.folder]
  if (output.json) output.document({ ...salvageToJson(taken), notFound, missing, problems })
  else {
    const isLowerBound = lost.plan.partitions.some(({ unknownEnds = [] }) => unknownEnds.length > 0)
    const saved = takenReport(taken, withServers(options), toProduce, isLowerBound)
    output.text([...notFoundLines(notFound, report, all), ...documentText(saved, { width: output.columns, all })])
  }
  return problems.length === 0 ? EXIT.done : EXIT.failed
}

/** @throws CliError if the directories hold no partition of the report */
async function compareDisks(
  context: CommandContext,
  dirs: readonly MountedLogDir[],
  report: ElectionReport,
  before: AlreadySavedOffsets,
  all: boolean,
): Promise<RecordsOnlyOnDisk> {
  const { output } = context
  const lost = await findRecordsOnlyOnDisk(dirs, report, before)
  const { replicas, warnings } = lost
  const paths = dirs.map(({ path }) => path).join(',')
  // This must fail: a script starts the broker after a success, and another disk may hold the records to save.
  if (replicas.length === 0) {
    throw new CliError(
      EXIT.failed,
      `${paths}: holds none of the ${counted(report.elected.length, 'partition')} that were elected, nothing was saved: name the log directory that holds ${namesText(lost.notFound, all)}`,
    )
  }
  // The directories' own broker was elected for each of their partitions, so there is nothing to save.
  if (replicas.every(({ logs, unreadable }) => logs.length + unreadable.length === 0)) {
    output.note(`${paths}: its broker was elected leader of all that it holds: that election truncated no record of it`)
  }
  noteWarnings(output, warnings, all)
  return lost
}

export function noteWarnings(output: CommandContext['output'], warnings: readonly string[], all: boolean): void {
  const shown = listsEach(warnings.length, all) ? warnings : warnings.slice(0, EXAMPLES)
  for (const warning of shown) output.note(`warning: ${warning}`)
  if (shown.length < warnings.length)
    output.note(`--all shows ${counted(warnings.length - shown.length, 'more warning')}`)
}

/**
 * The offsets that the election's own salvage holds, and the disks need not supply. Its folder is returned if intact.
 */
async function alreadySaved(
  { output }: CommandContext,
  dirs: readonly MountedLogDir[],
  { salvageFolder, clusterId, elected }: ElectionReport,
): Promise<{ readonly saved: AlreadySavedOffsets; readonly folders: readonly string[] }> {
  if (salvageFolder === null) return { saved: new AlreadySavedOffsets([]), folders: [] }
  const onDisk = elected.filter((partition) => dirs.some(({ folders }) => foldersOf(folders, partition).length > 0))
  const { files, problems } = await intactSalvageFiles(salvageFolder, clusterId, onDisk)
  const [first, ...others] = problems
  if (first !== undefined) {
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`
    output.note(`warning: ${first}${more}. Those records are saved again where this disk has them`)
  }
  if (files.length > 0) {
    await noteSalvage(output, clusterId, salvageFolder)
    output.note(`keep ${salvageFolder} and produce it too: it holds what the election saved`)
  }
  return {
    saved: new AlreadySavedOffsets(files),
    folders: files.length > 0 && problems.length === 0 ? [salvageFolder] : [],
  }
}

export function notCompared({ replicas }: RecordsOnlyOnDisk): Remark[] {
  return [
    ...replicas.flatMap(({ elected: { topic, partition }, unreadable }) =>
      unreadable.map((text) => ({ topic, partition, code: 'unreadable', text })),
    ),
    ...[...new Set(replicas.map(({ elected }) => elected))].flatMap(unknownResult),
  ]
}

function damageRemark(
  { elected: { topic, partition }, broker, otherDamage, isWantedSaved }: CheckedReplica,
  connection: ConnectionOptions,
): Remark[] {
  const [first, ...others] = otherDamage
  if (first === undefined) return []
  const more = others.length === 0 ? '' : `, and in ${counted(others.length, 'more place')}`
  const advice = isWantedSaved
    ? `All wanted records of this partition are saved: the damage is outside them. Check the disk before broker ${broker} starts. If no other partition of it is unsaved, run ${acknowledgeCommand(broker, connection)}`
    : `The salvage needs none of these offsets. Check the disk before broker ${broker} starts`
  const text = `${first.text} (offsets ${count(first.from)} to ${count(first.to)})${more}. ${advice}`
  return [{ topic, partition, code: 'damaged', text }]
}

function acknowledgeCommand(broker: number, connection: ConnectionOptions): string {
  const words = ['status', '--acknowledge-unsaved', String(broker)]
  return commandText(programOn(withServers(connection))(words))
}

/**
 * Reports a partition whose election has an unknown result. This save covers only what the replicas that were read
 * lack. If an unread replica has become the leader, the broker may truncate more than that.
 */
function unknownResult({ topic, partition, possibleLeaders }: ElectedPartition): Remark[] {
  if (possibleLeaders === undefined) return []
  const read = brokerList(possibleLeaders.map(({ broker }) => broker))
  const text = `the result of its election is unknown, and this salvage only covers a leader that was read (${read}). If one of those leads, use status --acknowledge-unsaved once the other partitions are saved; otherwise copy this directory before its broker starts`
  return [{ topic, partition, code: 'unknownResult', text }]
}

/** A mounted disk that logs were saved from. */
interface SavedDisk {
  readonly clusterId: string
  readonly broker: number
  /** The absolute path of the report that the disk was compared with. */
  readonly path: string
}

/**
 * Records what was saved in the incident state, and warns of what the broker still holds unsaved.
 * @returns a remark for each partition of `saved` or `empty` that still counts as unsaved
 */
async function noteSaved(
  { output }: CommandContext,
  stores: IncidentStores,
  source: SavedDisk,
  saved: readonly ElectedPartition[],
  empty: readonly TopicPartition[],
): Promise<Remark[]> {
  const { clusterId, broker, path } = source
  const { unreadDisks, trouble: problem = null } = await keepFacts(stores.memory, clusterId, {
    type: 'logsSaved',
    broker,
    path,
    saved,
  })
  const disks = unreadDisks.filter((disk) => disk.broker === broker)
  if (problem !== null) output.note(`warning: ${problem}`)
  for (const unread of disks) output.note(`warning: ${stillUnsavedText(unread)}`)
  const unsaved = new Set(disks.flatMap(({ partitions }) => partitions.map(partitionName)))
  const whole = saved.filter((partition) => !unsaved.has(partitionName(partition)))
  if (problem === null && whole.length > 0) {
    const event = { type: 'diskSaved', broker: source.broker, partitions: whole, at: new Date() } as const
    await record(stores, source.clusterId, event).catch((error: unknown) => output.note(`warning: ${messageOf(error)}`))
  }
  const remarks = (partitions: readonly TopicPartition[], code: string, text: string) =>
    partitions
      .filter((one) => unsaved.has(partitionName(one)))
      .map(({ topic, partition }) => ({ topic, partition, code, text }))
  const outdated = remarks(
    saved,
    'otherElection',
    'another election may truncate more: save with its report before you replay this folder',
  )
  const emptied = remarks(
    empty,
    'emptyLog',
    'its log here is empty: mount the original disk; if this is it, use status --acknowledge-unsaved once the other partitions are saved',
  )
  return [...outdated, ...emptied]
}

/** What to do about each broker that is not completely saved, after this run and earlier ones into the same folder. */
function unsavedAdvice(
  { replicas }: RecordsOnlyOnDisk,
  { folder }: SalvageReport,
  missing: readonly MissingRecords[],
  connection: ConnectionOptions,
): string[] {
  const lacking = [...Map.groupBy(missing, ({ broker }) => broker)].map(([broker, holes]) => {
    const names = someNames([...new Map(holes.map((hole) => [partitionName(hole), hole])).values()])
    return `warning: ${folder} lacks records of ${names} from broker ${broker}. Keep broker ${broker} stopped and save its disk again. If the disk is damaged, add --log-dir with a rescued copy or another replica's disk. To give the records up, run ${acknowledgeCommand(broker, connection)}`
  })
  const copiesOnly = replicas.filter(({ hasCurrent }) => !hasCurrent)
  const elsewhere = [...Map.groupBy(copiesOnly, ({ broker }) => broker)].map(([broker, found]) => {
    const names = someNames(found.map(({ elected }) => elected))
    return `warning: broker ${broker} has only a -stray, -future or -delete folder of ${names} here. Save its other log directories too. If none holds the current log, run ${acknowledgeCommand(broker, connection)}`
  })
  return [...lacking, ...elsewhere]
}

function notFoundLines(notFound: readonly TopicPartition[], { elected }: ElectionReport, all: boolean): string[] {
  if (notFound.length === 0) return []
  return [
    `${count(notFound.length)} of the report's ${counted(elected.length, 'partition')} not found: ${namesText(notFound, all)}`,
    'add --log-dir for each other directory that may hold them',
  ]
}

/** Warns of unsaved records that are in another directory of the broker, or that another election affects. */
function stillUnsavedText({ broker, report, partitions }: UnreadDisk): string {
  const how =
    report === null ? 'copy its log directories' : `save each of its log directories with --report ${shellWord(report)}`
  return `broker ${broker} may hold unsaved records of ${someNames(partitions)}. Before it starts, ${how}`
}
