import pLimit from 'p-limit'
import type { Assessment } from '../../assessment/assessment.js'
import { type IncidentStores, loadDirectories, recordApplied } from '../../incident/incident-stores.js'
import { describeDirectories } from '../../incident/state/directories.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { DirectoriesRead } from '../../incident/state/observe-directories.js'
import type { Incident } from '../../incident/state/progress.js'
import { findSeen, NOTHING_SEEN, type SeenCluster } from '../../incident/state/seen-placements.js'
import { update } from '../../incident/update.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import type { ClusterSnapshot, LogDir } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'
import { counted } from '../../lib/text/wording.js'

export type DirectoryCluster = Pick<Cluster, 'directories' | 'brokerConfig' | 'topicConfigs' | 'readReplicaLogs'>

/** Which log directories a reading is to describe. */
export interface DirectoryQuery {
  /** Limits the result to one broker, and reads the logs in which it is out of sync. If absent, all are described. */
  readonly broker?: number
}

/** Maximum online partitions whose logs are read. The others are described from the metadata alone. */
const LOGS_READ = 20_000
const BROKERS_AT_ONCE = 8

/**
 * Adds `reading.directories` to an assessment, and stores which replicas each log directory holds. It does not write to
 * the cluster. @param durationMs the time limit for reading the logs
 */
export async function withDirectories(
  cluster: DirectoryCluster,
  assessment: Assessment,
  stores: IncidentStores,
  query: DirectoryQuery,
  durationMs: number,
): Promise<Assessment> {
  const { reading } = assessment
  const { broker = null } = query
  const problems: string[] = []
  const behind = reading.snapshot.partitions.filter(
    ({ leader, replicas, isr }) =>
      broker !== null && leader !== null && replicas.includes(broker) && !isr.includes(broker),
  )
  if (behind.length > LOGS_READ) {
    const unread = counted(behind.length - LOGS_READ, 'partition')
    problems.push(`not read, since there are too many: the logs of ${unread} of broker ${broker} with a leader`)
  }
  const [logDirs, recorded, logs] = await Promise.all([
    readPlacements(cluster, reading.snapshot),
    loadOrNothing(stores, reading.snapshot, problems),
    behind.length === 0 ? [] : cluster.readReplicaLogs(behind.slice(0, LOGS_READ), { durationMs, history: false }),
  ])
  const snapshot = { ...reading.snapshot, logDirs }
  const incident = await recordRead(stores, { ...assessment.incident, directories: recorded }, { snapshot }, problems)
  const directories = { all: describeDirectories(snapshot, recorded, broker), problems, ledLogs: byPartition(logs) }
  return { ...assessment, reading: { ...reading, directories }, incident }
}

/**
 * Loads the remembered log directories into the incident, but only if one has failed or a broker is not up. It stores a
 * new failure at once, because nothing shows the directory's replicas after the broker stops. It never rejects.
 */
export async function withFailedDirectories(
  { reading: { snapshot }, incident }: Assessment,
  stores: IncidentStores,
  problems: string[],
): Promise<Incident> {
  const failed = (snapshot.logDirs ?? []).filter(({ state }) => state === 'offline')
  if (failed.length === 0 && snapshot.brokers.every(({ state }) => state === 'up')) return incident
  const directories = await loadOrNothing(stores, snapshot, problems)
  const isNew = failed.some(({ broker, path }) => findSeen(directories, broker, path)?.lost == null)
  const loaded = { ...incident, directories }
  return isNew && problems.length === 0 ? recordRead(stores, loaded, { snapshot }, problems) : loaded
}

export function loadOrNothing(
  stores: Pick<IncidentStores, 'directories'>,
  { clusterId }: ClusterSnapshot,
  problems: string[],
): Promise<SeenCluster> {
  return loadDirectories(stores, clusterId).catch((error: unknown) => {
    problems.push(`what was seen of the log directories before cannot be read: ${errorText(error)}`)
    return NOTHING_SEEN
  })
}

function recordRead(
  stores: IncidentStores,
  before: Incident,
  read: DirectoriesRead,
  problems: string[],
): Promise<Incident> {
  const { clusterId, readAt: at } = read.snapshot
  const event: IncidentEvent = { type: 'directoriesRead', ...read, at }
  const after = update(before, event)
  return recordApplied(stores, clusterId, [event], { before, after }).catch((error: unknown) => {
    const advice = 'set KAFKA_RECOVERY_HOME to a folder that can be written, or save this output'
    problems.push(
      `what was seen of the log directories cannot be kept: ${errorText(error)}. Once a broker is stopped, the partitions of its failed directory can no longer be determined: ${advice}`,
    )
    return after
  })
}

/** The directories of the brokers that reported any, with their replicas where those can be read. */
async function readPlacements(cluster: DirectoryCluster, { logDirs }: ClusterSnapshot): Promise<LogDir[] | null> {
  if (logDirs === null) return null
  const brokers = [...Map.groupBy(logDirs, ({ broker }) => broker)]
  const placed = await pLimit(BROKERS_AT_ONCE).map(brokers, async ([broker, dirs]) => {
    const read = await cluster.directories(broker).catch(() => null)
    return read?.kind === 'read' ? read.logDirs : dirs
  })
  return placed.flat()
}
