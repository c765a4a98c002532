import { join } from 'node:path'
import { foldersOf, parseFolder, withoutSuffix } from '../../disks/log-dir/folder-names.js'
import { readTopicIdOfFolder } from '../../disks/log-dir/log-copies.js'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Declaration } from '../../incident/detectors/declarations.js'
import { brokersWithPossiblyNewIds } from '../../incident/disks/stray-logs.js'
import type { Reading } from '../../incident/state/reading.js'
import {
  type Broker,
  type ClusterSnapshot,
  type PartitionState,
  type StrayLogs,
  sameTopic,
} from '../../kafka/cluster/snapshot.js'
import { HostListings } from './host-listings.js'
import { sumOfLeaderEpochs } from './leader-epochs.js'

/**
 * Finds the stray logs on the hosts of running brokers. When a KRaft broker starts, it renames each log that is not
 * assigned to it to a -stray folder, and no Kafka API reports those folders.
 */
export class StrayFolderReader {
  readonly #listings = new HostListings<StrayLogs>()

  constructor(private readonly hosts: Hosts) {}

  /** Adds `strayFolders` to a reading. It never rejects. */
  async complete(reading: Reading, declarations: readonly Declaration[] = []): Promise<Reading> {
    const { snapshot } = reading
    if (this.hosts.key === null || snapshot.quorum === null) return reading
    const offline = snapshot.partitions.filter(({ leader }) => leader === null)
    const searched = brokersToSearch(snapshot, offline, declarations)
    if (searched.length === 0) return reading
    // Folders become strays when a broker starts, which changes the brokers' states or a leader epoch.
    const question = JSON.stringify([
      snapshot.brokers.map(({ id, host, state }) => [id, host, state]),
      sumOfLeaderEpochs(snapshot.partitions),
      offline.map(({ topic, partition, topicId }) => [topicId ?? topic, partition]),
    ])
    const listings = searched.map(async ({ id, host }) => {
      const disks = () => this.hosts.disks(() => host, snapshot.clusterId)
      return [id, await this.#listings.of(id, question, () => readStrayFolders(disks(), id, offline))] as const
    })
    return { ...reading, strayFolders: new Map(await Promise.all(listings)) }
  }
}

/**
 * Selects the hosts to search. A broker that may have a new id is searched in every outage. The others are searched
 * only if an offline partition may have no copy left, since each search needs a shell. Declarations that have ended
 * still count, because the stray logs that ended them must be found again.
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
    const folders = Map.groupBy(names, withoutSuffix)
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
