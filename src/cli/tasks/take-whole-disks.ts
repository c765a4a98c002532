import { type MountedLogDir, openLogDirs } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { INTERNAL_TOPICS } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { saveDisksStep } from '../../recovery/drive/named/cluster-steps.js'
import { saveInPasses } from '../../salvage/from-disk/save-in-passes.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { salvageToJson } from '../../salvage/report.js'
import { type DiskTopic, topicsOn } from '../../salvage/whole-disks/disk-topics.js'
import { fileOfOtherHistory, wholeLogs } from '../../salvage/whole-disks/whole-logs.js'
import type { Remark } from '../../views/grouping.js'
import { wholeDisksReport } from '../../views/new-cluster.js'
import { documentText } from '../../views/render.js'
import { incompleteIn } from '../../views/taken-text.js'
import { withServers } from '../options/connection.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { noteReported } from '../process/notes.js'
import { takeStep } from './driving.js'
import { localStores } from './journals.js'
import { noteSalvage } from './known-salvages.js'
import { type DiskOptions, notCompared, noteWarnings } from './take-from-disks.js'

type WholeDiskOptions = DiskOptions & { readonly topic?: readonly string[] }

/** Saves all records of mounted log directories, for a cluster whose metadata is lost. @returns the exit code */
export async function takeWholeDisks(
  context: CommandContext,
  disks: Disks,
  logDirs: readonly string[],
  options: WholeDiskOptions,
): Promise<number> {
  const { output, interruption } = context
  const [all, stop] = [options.all === true, interruption.signal]
  const dirs = await openLogDirs(logDirs, { disks, ifRunning: 'stop the broker first' })
  const reading = { ...options, clock: systemClock, stop, notice: output.note }
  const { topics, whole, taken } = await saveInPasses(disks, dirs, reading, (resuming, timeLimitMs) =>
    saveBestLogs(context, resuming, options, timeLimitMs),
  )

  const problems = [...incompleteIn(taken), ...notCompared(whole), ...topics.flatMap(namesakeRemarks)]
  noteReported(output, problems, all)
  if (output.json) {
    const { notFound, diverged } = whole
    const { missing } = await readManifest(taken.folder)
    const found = topics.map(({ logs: _, namesakes: __, ...topic }) => topic)
    output.document({ ...salvageToJson(taken), notFound, missing, problems, topics: found, diverged })
  } else {
    const tools = { servers: options.bootstrapServer ?? 'HOST:PORT', commandConfig: options.commandConfig ?? null }
    const report = wholeDisksReport(taken, whole, topics, problems, { connection: withServers(options), tools, all })
    output.text(documentText(report, { width: output.columns, all }))
  }
  return problems.length === 0 ? EXIT.done : EXIT.failed
}

async function saveBestLogs(
  context: CommandContext,
  dirs: readonly MountedLogDir[],
  options: WholeDiskOptions,
  timeLimitMs: number | undefined,
) {
  const { output, interruption } = context
  const [all, stop] = [options.all === true, interruption.signal]
  const wanted = options.topic?.flatMap((list) => list.split(','))
  const { clusterId, topics } = await interruption.whileReading(topicsOn(dirs, wanted, { now: new Date(), stop }))
  const whole = await interruption.whileReading(wholeLogs(dirs, clusterId, topics))
  if (whole.replicas.length === 0) {
    const paths = dirs.map(({ path }) => path).join(',')
    throw new CliError(EXIT.failed, `${paths}: holds no records, nothing was saved: name the old log directories`)
  }
  noteWarnings(output, whole.warnings, all)
  // Errors are ignored here, because the save itself reports a folder that it cannot use.
  const mixed = fileOfOtherHistory(whole, (await readManifest(options.output).catch(() => null))?.files ?? [])
  if (mixed !== undefined) {
    const what = `${options.output}: ${mixed.path} is no part of the best log on these disks`
    throw new CliError(EXIT.usage, `${what}: name all disks in one command, and a new folder`)
  }

  const step = saveDisksStep(localStores(), whole, options.output, timeLimitMs ?? null)
  const taken = await takeStep(context, step, { readOnly: true })
  stop.throwIfAborted()
  await noteSalvage(output, clusterId, taken.folder)
  return { topics, whole, taken }
}

/**
 * Reports unsaved logs of other topics with the same name. Internal topics are exempt: a new cluster has its own, and
 * they are never replayed.
 */
function namesakeRemarks({ topic, topicId: saved, namesakes }: DiskTopic): Remark[] {
  return (INTERNAL_TOPICS.has(topic) ? [] : namesakes).map(({ dir, folder, partition, topicId }) => ({
    topic,
    partition,
    code: 'otherTopic',
    text: `${dir.path}/${folder} is not saved: it has topic id ${topicId}, and the larger topic of that name has ${saved}. Save it to another folder with --topic ${topicId}`,
  }))
}
