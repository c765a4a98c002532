import { join } from 'node:path'
import { findLeftOutLogDirs, type LeftOutLogDir } from '../../disks/inspection/former-dirs.js'
import { foldersOf, parseFolder, withoutSuffix } from '../../disks/log-dir/folder-names.js'
import { readTopicIdOfFolder } from '../../disks/log-dir/log-copies.js'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Declaration } from '../../incident/detectors/declarations.js'
import { brokersWithPossiblyNewIds, mayHaveLeftOutDirs } from '../../incident/disks/stray-logs.js'
import type { Reading } from '../../incident/state/reading.js'
import {
  type Broker,
  type ClusterSnapshot,
  hasRole,
  type PartitionState,
  type StrayLogs,
  sameTopic,
} from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'
import { addTo, groupBy } from '../../lib/groups.js'

/** How long a reading waits for a host's listing. ms */
const LISTING_PATIENCE_MS = 5_000

/**
 * Finds the logs on the hosts of running brokers that no answer reports. A KRaft broker renames each log that is not
 * assigned to it to a -stray folder as it starts, and no broker knows a directory that was taken out of its log.dirs.
 */
export class StrayFolderReader {
  readonly #strays = new Listings<StrayLogs>()
  readonly #leftOut = new Listings<LeftOutLogDir[]>()

  constructor(private readonly hosts: Hosts) {}

  /** Adds `strayFolders` and `leftOutDirs` to a reading. It never rejects. */
  async complete(reading: Reading, declarations: readonly Declaration[] = []): Promise<Reading> {
    if (this.hosts.key === null) return reading
    const { snapshot } = reading
    const { clusterId } = snapshot
    const disksOf = ({ host }: Broker): Disks => this.hosts.disks(() => host, clusterId)
    const offline = snapshot.partitions.filter(({ leader }) => leader === null)
    const empty = emptyLogsWithRoles(reading)
    const [strays, dirs] = await Promise.all([
      this.#strays.of(snapshot.quorum === null ? [] : brokersToSearch(snapshot, offline, declarations), (broker) =>
        readStrayFolders(disksOf(broker), broker.id, offline),
      ),
      this.#leftOut.of(
        snapshot.brokers.filter(({ id }) => empty.has(id) && mayHaveLeftOutDirs(id, declarations)),
        (broker) => findLeftOutLogDirs(disksOf(broker), { broker: broker.id, clusterId }, empty.get(broker.id) ?? []),
      ),
    ])
    const leftOut = dirs.flatMap(([id, found]) => (found === null || found.length === 0 ? [] : [[id, found] as const]))
    if (strays.length + leftOut.length === 0) return reading
    return {
      ...reading,
      ...(strays.length > 0 && { strayFolders: new Map(strays) }),
      ...(leftOut.length > 0 && { leftOutDirs: new Map(leftOut) }),
    }
  }
}

/** The listings that have not ended, by broker. A host that hangs therefore delays only one reading. */
class Listings<Found> {
  readonly #pending = new Map<number, Promise<Found | null>>()

  /** A broker's result is null if its listing has failed, or takes too long. */
  of(brokers: readonly Broker[], list: (broker: Broker) => Promise<Found>): Promise<[number, Found | null][]> {
    const listings = brokers.map(async (broker): Promise<[number, Found | null]> => {
      const { id } = broker
      const listing =
        this.#pending.get(id) ??
        answeredWithin(
          LISTING_PATIENCE_MS,
          list(broker).finally(() => this.#pending.delete(id)),
        )
      this.#pending.set(id, listing)
      return [id, await listing]
    })
    return Promise.all(listings)
  }
}

/** The offline partitions in which the cluster counts on a running broker whose log has never had a record, by broker. */
function emptyLogsWithRoles({ logs }: Reading): Map<number, PartitionState[]> {
  const empty = new Map<number, PartitionState[]>()
  for (const { state, replicas } of logs.values()) {
    for (const log of state.leader === null ? replicas : [])
      if (log.kind === 'read' && log.logEndOffset === 0 && hasRole(log.broker, state)) addTo(empty, log.broker, state)
  }
  return empty
}

/**
 * A broker that may have a new id is searched in every outage. The others are
 * searched only if an offline partition may have no copy left, since each search needs a shell. A declaration that has
 * ended still counts, because the stray logs that ended it must be found again.
 */
function brokersToSearch(
  snapshot: ClusterSnapshot,
  offline: readonly PartitionState[],
  declarations: readonly Declaration[],
): Broker[] {
  if (offline.length === 0) return []
  const lost = new Set(declarations.filter(({ disks }) => disks !== 'intact').map(({ broker }) => broker))
  const mayLackCopy = offline.some(({ replicas }) => replicas.every((id) => lost.has(id)))
  const suspects = brokersWithPossiblyNewIds(snapshot)
  return snapshot.brokers.filter(({ id, state }) => (mayLackCopy ? state === 'up' : suspects.includes(id)))
}

async function readStrayFolders(disks: Disks, broker: number, offline: readonly PartitionState[]): Promise<StrayLogs> {
  const { logDirs } = await disks.layoutOf(broker)
  const inDirs = logDirs.map(async (dir) => {
    const names = (await disks.list(dir)).filter((name) => parseFolder(name)?.role === 'stray')
    const folders = groupBy(names, withoutSuffix)
    const logs = (names.length === 0 ? [] : offline).flatMap((state) =>
      foldersOf(folders, state).map((name) => readStrayLog(disks, join(dir, name), state)),
    )
    return { count: names.length, logs: (await Promise.all(logs)).flat() }
  })
  const dirs = await Promise.all(inDirs)
  return { count: dirs.reduce((sum, { count }) => sum + count, 0), logs: dirs.flatMap(({ logs }) => logs) }
}

/** Returns no log if the folder is left from a deleted topic of the same name. */
async function readStrayLog(
  disks: Disks,
  folder: string,
  { topic, partition, topicId }: PartitionState,
): Promise<StrayLogs['logs']> {
  const [found, { bytes }] = await Promise.all([
    readTopicIdOfFolder(disks, folder),
    listLogFiles(disks, folder, () => {}),
  ])
  return sameTopic({ topicId }, found) ? [{ topic, partition, sizeBytes: bytes }] : []
}
