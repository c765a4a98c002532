import { type InspectOptions, inspectDirs } from '../../disks/inspection/inspect-dirs.js'
import { type InspectedLog, inspectedLogsOf } from '../../disks/inspection/inspection.js'
import type { MountedLogDir } from '../../disks/log-dir/mounted-log-dir.js'
import { INTERNAL_TOPICS } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'

export interface DiskLog extends InspectedLog {
  readonly dir: MountedLogDir
}

/** What the disks alone show of a topic, without the cluster's metadata. */
export interface DiskTopic {
  readonly topic: string
  readonly topicId: string | null
  /** The highest partition number, plus one. Disks that were not named may hold higher ones. */
  readonly partitions: number
  /** False also for a compacted topic that the log cleaner has not reached yet. */
  readonly isCompacted: boolean
  readonly logs: readonly DiskLog[]
  /** Non-empty logs with the same topic name but another topic id. A salvage holds only one topic of each name. */
  readonly namesakes: readonly DiskLog[]
}

/**
 * Lists the topics on these disks, sorted by name. If several share a name, the one with the most offsets is chosen.
 * @param wanted topic names or ids, or undefined for all topics
 * @throws InputFileError in one line
 */
export async function topicsOn(
  dirs: readonly MountedLogDir[],
  wanted: readonly string[] | undefined,
  options: InspectOptions,
): Promise<{ readonly clusterId: string; readonly topics: readonly DiskTopic[] }> {
  const all: DiskLog[] = []
  // The ends of the logs are enough here: no broker starts on them, and the save reads each of them whole.
  const endsOnly = { ...options, mayLead: () => false }
  for (const dir of dirs)
    for (const log of inspectedLogsOf(await inspectDirs([dir], endsOnly))) all.push({ ...log, dir })
  // A topic that has only -delete folders was deleted on purpose, so it is saved only if the operator names it.
  const live = new Set(all.filter(({ role }) => role !== 'delete').map(({ topicId }) => topicId))
  const isNamed = (log: DiskLog, word: string) => log.topic === word || log.topicId === word
  const unknown = wanted?.find((word) => !all.some((log) => isNamed(log, word)))
  if (unknown !== undefined) throw new InputFileError(`--topic: these log directories hold no log of ${unknown}`)
  const chosen = all.filter((log) => wanted?.some((word) => isNamed(log, word)) ?? live.has(log.topicId))
  const topics = [...Map.groupBy(chosen, ({ topic }) => topic)].map(([topic, logs]) => topicOf(topic, logs))
  return { clusterId: clusterOf(dirs, all), topics: topics.sort((a, b) => (a.topic < b.topic ? -1 : 1)) }
}

export function mayHoldRecords({ offsets, damage }: DiskLog): boolean {
  return offsets === null || damage.length > 0 || offsets.logEndOffset > offsets.logStartOffset
}

function topicOf(topic: string, named: readonly DiskLog[]): DiskTopic {
  const sizeOf = (same: readonly DiskLog[]) =>
    same.reduce((sum, { offsets }) => sum + (offsets === null ? 1 : offsets.logEndOffset - offsets.logStartOffset), 0)
  const byId = [...Map.groupBy(named, (log) => log.topicId)].filter(([id]) => id !== null)
  const topicId = byId.sort(([, a], [, b]) => sizeOf(b) - sizeOf(a))[0]?.[0] ?? null
  const isOwn = (log: DiskLog) => log.topicId === null || log.topicId === topicId
  const logs = named.filter(isOwn)
  return {
    topic,
    topicId,
    partitions: logs.reduce((most, { partition }) => Math.max(most, partition + 1), 0),
    isCompacted: INTERNAL_TOPICS.has(topic) || logs.some((log) => log.dir.checkpointsOf(log).cleanedTo !== null),
    logs,
    namesakes: named.filter((log) => !isOwn(log) && mayHoldRecords(log)),
  }
}

/**
 * Returns the cluster id of these disks, and refuses disks of different clusters. A disk that was started against new
 * controllers has their cluster id, but is accepted if it shares topic ids with the others.
 */
function clusterOf(dirs: readonly MountedLogDir[], logs: readonly DiskLog[]): string {
  const current = logs.filter((log) => log.role === 'current' && mayHoldRecords(log)).map(({ dir }) => dir)
  const first = [...current, ...dirs].find(({ clusterId }) => clusterId !== null)
  if (first?.clusterId == null) throw new InputFileError(`${dirs[0]?.path}: its meta.properties has no cluster.id`)
  const isOwn = ({ dir }: DiskLog) => (dir.clusterId ?? first.clusterId) === first.clusterId
  const ids = new Set(logs.filter(isOwn).flatMap(({ topicId }) => topicId ?? []))
  const related = new Set(logs.filter(({ topicId }) => ids.has(topicId ?? '')).map(({ dir }) => dir.clusterId))
  const foreign = logs.find((log) => !isOwn(log) && !related.has(log.dir.clusterId))?.dir
  if (foreign === undefined) return first.clusterId
  throw new InputFileError(
    `${foreign.path}: is of cluster ${foreign.clusterId}, and ${first.path} of ${first.clusterId}: save each cluster to a folder of its own`,
  )
}
