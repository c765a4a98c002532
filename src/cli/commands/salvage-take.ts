import { resolve } from 'node:path'
import { partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { parseElectFile } from '../../recovery/files/elect-file.js'
import { readInputFile } from '../../recovery/files/input-file.js'
import { type ElectionReport, parseReportFile } from '../../recovery/files/report-file.js'
import { someNames } from '../../recovery/missing-brokers/alarm-lines.js'
import type { UnreadDisk } from '../../recovery/missing-brokers/unread-disks.js'
import { forgetSaved } from '../../recovery/missing-brokers/unread-disks-memory.js'
import type { RecoveryPlan } from '../../recovery/planning/plan.js'
import { planFromFile } from '../../recovery/use-cases/plan-from-file.js'
import type { SalvageReport } from '../../salvage/events.js'
import { AlreadySaved } from '../../salvage/log-dir/already-saved.js'
import { lostOnDisk } from '../../salvage/log-dir/lost-on-disk.js'
import { openLogDir, refuseOutputInside } from '../../salvage/log-dir/mounted-log-dir.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { salvageToJson } from '../../salvage/report-json.js'
import { shellWord } from '../../text/command-text.js'
import type { AllOption, ConnectionOptions, JsonOption } from '../options/connection.js'
import { RECOVERY_DEFAULTS } from '../options/recovery.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { seenEmptyIn } from '../tasks/journals.js'
import { type SalvageLimits, saveWithProgress } from '../tasks/take-salvage.js'
import type { Remark } from '../text/grouping.js'
import { noteReported } from '../text/noted.js'
import { incompleteIn, takenText } from '../text/taken-text.js'
import { counted } from '../text/words.js'

export interface SalvageTakeOptions extends ConnectionOptions, JsonOption, AllOption, SalvageLimits {
  readonly plan?: string
  readonly logDir?: string
  readonly report?: string
  readonly output: string
}

/** Saves what an election cuts: before it from the brokers, or afterwards from the disk of one that was down. */
export const salvageTake: CommandHandler<SalvageTakeOptions> = (context, options) => {
  const { plan, logDir, report } = options
  if (plan !== undefined && logDir === undefined && report === undefined) return fromBrokers(context, plan, options)
  if (plan === undefined && logDir !== undefined && report !== undefined) {
    return fromDisk(context, logDir, report, options)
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
  const before = await alreadySaved(context, report)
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
  const missing = new Set([...incompleteIn(taken), ...left, ...empty].map(partitionName))
  const saved = report.elected.filter((one) => dir.folders.has(partitionName(one)) && !missing.has(partitionName(one)))
  const source = { clusterId: report.clusterId, broker: dir.broker, path: resolve(path) }
  const { disks, problem } = await forgetSaved(seenEmptyIn([]), source, saved)
  if (problem !== null) context.output.note(`warning: ${problem}`)
  for (const unread of disks) context.output.note(`warning: ${stillUnsavedText(unread)}`)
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
  context.output.note('other disks of this election: save them into the same folder, which keeps each record once')
  return showTaken(context, taken, [...left, ...outdated, ...emptied], withServers(options), outdated.length === 0)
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
async function alreadySaved({ output }: CommandContext, { salvageFolder }: ElectionReport): Promise<AlreadySaved> {
  if (salvageFolder === null) return new AlreadySaved([])
  try {
    return new AlreadySaved((await readManifest(salvageFolder)).files)
  } catch (error) {
    output.note(
      `warning: what was saved before that election cannot be left out (${messageOf(error)}): produce only one of the two folders`,
    )
    return new AlreadySaved([])
  }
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
