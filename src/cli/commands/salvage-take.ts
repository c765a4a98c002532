import { resolve } from 'node:path'
import { partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import { parseElectFile } from '../../recovery/files/elect-file.js'
import { readInputFile } from '../../recovery/files/input-file.js'
import {
  type ElectedPartition,
  type ElectionReport,
  isResultKnown,
  parseReportFile,
} from '../../recovery/files/report-file.js'
import { someNames } from '../../recovery/missing-brokers/alarm-lines.js'
import type { UnreadDisk } from '../../recovery/missing-brokers/unread-disks.js'
import { forgetSaved, type SavedDisk } from '../../recovery/missing-brokers/unread-disks-memory.js'
import type { RecoveryPlan } from '../../recovery/planning/plan.js'
import { planFromFile } from '../../recovery/use-cases/plan-from-file.js'
import type { SalvageReport } from '../../salvage/events.js'
import { AlreadySaved, intactFiles } from '../../salvage/log-dir/already-saved.js'
import { lostOnDisk } from '../../salvage/log-dir/lost-on-disk.js'
import { openLogDir, refuseOutputInside } from '../../salvage/log-dir/mounted-log-dir.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { salvageToJson } from '../../salvage/report-json.js'
import { shellWord } from '../../text/command-text.js'
import { brokerList } from '../../text/wording.js'
import type { AllOption, ConnectionOptions, JsonOption } from '../options/connection.js'
import { RECOVERY_DEFAULTS } from '../options/recovery.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { seenEmptyIn } from '../tasks/journals.js'
import { type SalvageLimits, saveWithProgress } from '../tasks/take-salvage.js'
import type { Remark } from '../text/grouping.js'
import { noteReported } from '../text/noted.js'
import { incompleteIn, takenText } from '../text/taken-text.js'
import { counted } from '../text/words.js'

export interface SalvageTakeOptions extends ConnectionOptions, JsonOption, AllOption, SalvageLimits {
  readonly plan?: string
  readonly logDir?: readonly string[]
  readonly report?: string
  readonly output: string
}

/** Saves what an election cuts: before it from the brokers, or afterwards from the disk of one that was down. */
export const salvageTake: CommandHandler<SalvageTakeOptions> = async (context, options) => {
  const { plan, logDir, report } = options
  if (plan !== undefined && logDir === undefined && report === undefined) return fromBrokers(context, plan, options)
  if (plan === undefined && logDir !== undefined && report !== undefined) {
    let exit: number = EXIT.done
    for (const dir of logDir) exit = Math.max(exit, await fromDisk(context, dir, report, options))
    return exit
  }
  throw new CliError(EXIT.usage, 'give --plan FILE, or both --log-dir DIR and --report FILE')
}

async function fromBrokers(context: CommandContext, path: string, options: SalvageTakeOptions): Promise<number> {
  const file = await parseElectFile(await readInputFile(path), path)
  if (file.kind === 'plain') {
    throw new CliError(
      EXIT.usage,
      `${path}: names leaders alone, and not what they lose: make a plan with kafka-recovery plan`,
    )
  }
  return withCluster(context, options, async (connected) => {
    const plan = await currentPlan(context, connected, file.plan)
    return showTaken(context, await saveWithProgress(context, connected, plan, options.output, options), [], options)
  })
}

/** Worked out again, so that no number matters that someone changed in the file. */
async function currentPlan(
  { interruption }: CommandContext,
  { cluster, memory }: Connected,
  saved: RecoveryPlan,
): Promise<RecoveryPlan> {
  const options = { durationMs: RECOVERY_DEFAULTS.recoveryDurationMs, memory }
  return (await interruption.whileReading(planFromFile(cluster, saved, 'auto', options))).plan
}

async function fromDisk(
  context: CommandContext,
  logDir: string,
  path: string,
  options: SalvageTakeOptions,
): Promise<number> {
  const report = parseReportFile(await readInputFile(path), path)
  const dir = await openLogDir(logDir)
  await refuseOutputInside(logDir, options.output)
  const onDisk = report.elected.filter((one) => dir.folders.has(partitionName(one)))
  const before = await context.interruption.whileReading(alreadySaved(context, { ...report, elected: onDisk }))
  const { plan, disk, unreadable, empty, ledByIt } = await context.interruption.whileReading(
    lostOnDisk(dir, report, before),
  )
  if (plan.partitions.length + unreadable.length === 0) {
    // A script starts the broker after a success: another disk may hold what was to be saved.
    if (ledByIt === 0) {
      throw new CliError(
        EXIT.failed,
        `${logDir}: holds none of the ${counted(report.elected.length, 'partition')} that were elected, nothing was saved: name the log directory that holds them`,
      )
    }
    context.output.note(
      `${logDir}: its broker was elected leader of all that it holds: that election cut no record of it`,
    )
  }
  // No broker is asked: nothing is to be spared, and nothing times out.
  const limits = { ...options, maxBytesPerSecond: 0 }
  const taken = await saveWithProgress(context, { cluster: disk, requestTimeoutMs: 0 }, plan, options.output, limits)
  const left = unreadable.map(({ reason, ...partition }) => ({ ...partition, code: 'unreadable', text: reason }))
  await warnOfOtherDisks(context, taken.folder, dir.broker)
  const unknown = onDisk.flatMap(unknownResult)
  const missing = new Set([...incompleteIn(taken), ...left, ...unknown, ...empty].map(partitionName))
  const saved = onDisk.filter((one) => !missing.has(partitionName(one)))
  const source = { clusterId: report.clusterId, broker: dir.broker, path: resolve(path) }
  const { outdated, emptied } = await noteSaved(context, source, saved, empty)
  context.output.note('other disks of this election: save them into the same folder, which keeps each record once')
  return showTaken(
    context,
    taken,
    [...left, ...unknown, ...outdated, ...emptied],
    withServers(options),
    outdated.length === 0,
  )
}

/**
 * Notes in this machine's memory what was saved, and warns of what the broker still holds unsaved.
 * @returns those of `saved`, and those of `empty`, that still count as unsaved
 */
async function noteSaved(
  { output }: CommandContext,
  source: SavedDisk,
  saved: readonly ElectedPartition[],
  empty: readonly TopicPartition[],
): Promise<{ readonly outdated: readonly Remark[]; readonly emptied: readonly Remark[] }> {
  const { disks, problem } = await forgetSaved(seenEmptyIn([]), source, saved)
  if (problem !== null) output.note(`warning: ${problem}`)
  for (const unread of disks) output.note(`warning: ${stillUnsavedText(unread)}`)
  const unsaved = new Set(disks.flatMap(({ partitions }) => partitions.map(partitionName)))
  const remarks = (partitions: readonly TopicPartition[], code: string, text: string) =>
    partitions
      .filter((one) => unsaved.has(partitionName(one)))
      .map(({ topic, partition }) => ({ topic, partition, code, text }))
  const outdated = remarks(
    saved,
    'otherElection',
    'another election may cut more: save with its report before you produce this folder',
  )
  const emptied = remarks(
    empty,
    'emptyLog',
    'its log here is empty: mount the original disk; if this is it, use status --acknowledge-unsaved once the rest is saved',
  )
  return { outdated, emptied }
}

/** A replica that was not read may have become leader, and may lack more. */
function unknownResult({ topic, partition, possibleLeaders }: ElectedPartition): Remark[] {
  if (possibleLeaders === undefined) return []
  const read = brokerList(possibleLeaders.map(({ broker }) => broker))
  const text = `the result of its election is unknown, and this salvage only covers a leader that was read (${read}). If one of those leads, use status --acknowledge-unsaved once the rest is saved; otherwise copy this directory before its broker starts`
  return [{ topic, partition, code: 'unknownResult', text }]
}

/** Opening the folder may have found damage in what was saved of them. */
async function warnOfOtherDisks({ output }: CommandContext, folder: string, ownBroker: number): Promise<void> {
  const missing = (await readManifest(folder)).missing.filter(({ broker }) => broker !== ownBroker)
  for (const [broker, some] of groupBy(missing, (one) => one.broker)) {
    output.note(
      `warning: ${folder} lacks records of ${someNames(some)} from broker ${broker}: save its disk again before it starts`,
    )
  }
}

/** In another directory of the broker, or after another election. */
function stillUnsavedText({ broker, report, partitions }: UnreadDisk): string {
  const how =
    report === null ? 'copy its log directories' : `save each of its log directories with --report ${shellWord(report)}`
  return `broker ${broker} may hold unsaved records of ${someNames(partitions)}. Before it starts, ${how}`
}

/** No cluster was asked, and the next command needs one. */
function withServers(options: SalvageTakeOptions): SalvageTakeOptions {
  const { bootstrapServer, commandConfig, profile } = options
  const isConnected = bootstrapServer !== undefined || commandConfig !== undefined || profile !== undefined
  return isConnected ? options : { ...options, bootstrapServer: 'HOST:PORT' }
}

/** What the salvage of that election has: saved again, it would be produced twice. */
async function alreadySaved(
  { output }: CommandContext,
  { salvageFolder, clusterId, elected }: ElectionReport,
): Promise<AlreadySaved> {
  if (salvageFolder === null) return new AlreadySaved([])
  const { files, problems } = await intactFiles(salvageFolder, clusterId, elected)
  const twice = 'A record that is produced from both folders is in its topic twice'
  const [first, ...others] = problems
  if (first !== undefined) {
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`
    output.note(`warning: ${first}${more}. Those records are saved again where this disk has them. ${twice}`)
  }
  const saved = new Set(files.map(partitionName))
  const inBoth = elected.filter((one) => !isResultKnown(one) && saved.has(partitionName(one)))
  if (inBoth.length > 0) {
    output.note(
      `warning: ${salvageFolder} also holds records of ${someNames(inBoth)}. ${twice}: compare them with salvage show`,
    )
  }
  if (saved.size > inBoth.length) {
    output.note(`records in ${salvageFolder} are not saved again: keep that folder, and produce it too`)
  }
  return new AlreadySaved(files)
}

function showTaken(
  { output }: CommandContext,
  report: SalvageReport,
  unreadable: readonly Remark[],
  options: SalvageTakeOptions,
  suggestsNext = true,
): number {
  const missing = [...incompleteIn(report), ...unreadable]
  noteReported(output, missing, options.all === true)
  if (output.json) output.document(salvageToJson(report))
  else output.text(takenText(report, options, output.columns, suggestsNext))
  return missing.length === 0 ? EXIT.done : EXIT.failed
}
