import { join } from 'node:path'
import { findLeftOutLogDirs, type LeftOutLogDir } from '../../disks/inspection/former-dirs.js'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import { isLateEnoughToBeEmptied } from '../../incident/detectors/led-to-read.js'
import { isStrayStepSkipped, mayHaveLeftOutDirs } from '../../incident/disks/stray-logs.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { Incident } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import type { SeenCluster, SeenDirectory } from '../../incident/state/seen-placements.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  hasRole,
  isCompacted,
  type PartitionState,
  partitionName,
  sameTopic,
} from '../../kafka/cluster/snapshot.js'
import { hostPath } from '../../lib/files/host-path.js'
import { HostListings } from './host-listings.js'
import { sumOfLeaderEpochs } from './leader-epochs.js'
import type { LeaderStarts, LogStartLookup } from './leader-starts.js'
import { loadOrNothing } from './read-directories.js'

type LeftOutCluster = Pick<Cluster, 'leaderStarts' | 'readReplicaLogs' | 'topicConfigs'>

/** A partition whose log Kafka may have recreated on these brokers. `firstEpoch` is null if it is offline and empty. */
type NewLog = PartitionState & { readonly brokers: readonly number[]; readonly firstEpoch: number | null }

/** How long to wait for the brokers' answers. */
const ANSWER_MS = 5_000

/**
 * Finds the directories that running brokers have started without, although they hold records that the partitions lack.
 *
 * Example: /data2 is taken out of the log.dirs of broker 1, which creates the only replica of orders-0 again. The
 * partition is offline with an empty log, or Kafka elects that log, which then looks like one that was first written in
 * epoch 2. Only the old folder on the host, or its size in an earlier reading, shows that there were records before.
 */
export class LeftOutDirSearch {
  readonly #listings = new HostListings<LeftOutLogDir[]>()
  /**
   * The leader epochs and the searched brokers when a search last found nothing, and lacked no answer. Electing an empty
   * log would raise an epoch.
   */
  #lastWithAllDirs: string | null = null

  constructor(
    private readonly stores: Pick<IncidentStores, 'directories'>,
    private readonly hosts: Hosts | undefined,
  ) {}

  /** Adds `leftOutDirs` to a reading. Leaders are not checked during an outage, which would delay elections. */
  async complete(
    cluster: LeftOutCluster,
    starts: LeaderStarts,
    reading: Reading,
    incident: Incident,
  ): Promise<Reading> {
    const { snapshot } = reading
    const isOnline = snapshot.partitions.every(({ leader }) => leader !== null)
    const searched = snapshot.brokers
      .filter(({ id, state }) => state === 'up' && mayHaveLeftOutDirs(id, incident.remembered.declarations))
      .filter(({ id }) => !isStrayStepSkipped(incident, { broker: id, isKnown: true, leftOutDirs: [] }))
    const search = `${sumOfLeaderEpochs(snapshot.partitions)} ${searched.map(({ id }) => id)}`
    if (isOnline && search === this.#lastWithAllDirs) return reading
    const hosts = this.hosts?.key == null ? null : this.hosts
    const missing = isOnline ? unreportedDirs(snapshot, await loadOrNothing(this.stores, snapshot, [])) : []
    const { logs, isComplete } =
      hosts === null && missing.length === 0
        ? { logs: [], isComplete: true }
        : isOnline
          ? lateLogsOfLeaders(snapshot, await starts.ofAll(cluster, snapshot))
          : { logs: emptyOfflineLogs(reading), isComplete: false }
    let hasEveryAnswer = isComplete
    const found = searched.map(async ({ id, host }): Promise<[number, LeftOutLogDir[]]> => {
      const own = logs.filter(({ brokers }) => brokers.includes(id))
      const disks = own.length === 0 ? undefined : hosts?.disks(() => host, snapshot.clusterId)
      const question = `${search} ${own.map((log) => [partitionName(log), log.topicId, log.firstEpoch])}`
      const onHost =
        disks && (await this.#listings.of(id, question, () => dirsOnHost(disks, id, snapshot.clusterId, own)))
      const remembered = onHost?.length ? [] : missing.filter(({ broker }) => broker === id)
      const shrunk = await Promise.all(remembered.map((dir) => withShrunkLogs(cluster, dir, own)))
      if (onHost === null || shrunk.includes(null)) hasEveryAnswer = false
      return [id, [...(onHost ?? []), ...shrunk].flatMap((dir) => (dir?.partitions.length ? dir : []))]
    })
    const leftOutDirs = new Map((await Promise.all(found)).filter(([, dirs]) => dirs.length > 0))
    if (leftOutDirs.size > 0) return { ...reading, leftOutDirs }
    if (isOnline && hasEveryAnswer) this.#lastWithAllDirs = search
    return reading
  }
}

/** The directories of an earlier reading that their brokers no longer report. */
function unreportedDirs({ logDirs }: ClusterSnapshot, seen: SeenCluster): SeenDirectory[] {
  const pathsOf = (id: number) => (logDirs ?? []).flatMap(({ broker, path }) => (broker === id ? path : []))
  return seen.directories.filter(({ broker, path }) => pathsOf(broker).length > 0 && !pathsOf(broker).includes(path))
}

/** Finds the offline partitions with a never-written log on a running broker of the ISR, ELR or last known ELR. */
function emptyOfflineLogs({ logs }: Reading): NewLog[] {
  return [...logs.values()].flatMap(({ state, replicas }) => {
    const brokers = (state.leader === null ? replicas : [])
      .filter((log) => log.kind === 'read' && log.logEndOffset === 0 && hasRole(log.broker, state))
      .map(({ broker }) => broker)
    return brokers.length === 0 ? [] : { ...state, brokers, firstEpoch: null }
  })
}

/**
 * The partitions whose leader's log starts at offset 0, in a leader epoch that an emptied log can have. The list is
 * complete only if every leader that was asked has answered.
 */
function lateLogsOfLeaders({ partitions }: ClusterSnapshot, startOf: LogStartLookup) {
  const asked = partitions.filter(({ leaderEpoch }) => isLateEnoughToBeEmptied(leaderEpoch))
  const logs = asked.flatMap((state): NewLog | [] => {
    const { offset, epoch = null } = startOf(state) ?? {}
    const isLate = offset === 0 && epoch !== null && isLateEnoughToBeEmptied(epoch)
    return isLate ? { ...state, brokers: state.replicas, firstEpoch: epoch } : []
  })
  return { logs, isComplete: asked.every((state) => startOf(state) !== undefined) }
}

/** Finds the folders on a host that are older than the leader's log. One of the same first epoch is only a copy. */
async function dirsOnHost(
  disks: Disks,
  broker: number,
  clusterId: string,
  logs: readonly NewLog[],
): Promise<LeftOutLogDir[]> {
  const dirs = await findLeftOutLogDirs(disks, { broker, clusterId }, logs)
  const older = dirs.map(async ({ path, partitions }) => {
    const held = new Set<PartitionState>(partitions)
    const checked = logs
      .filter((log) => held.has(log))
      .map(async (log) => {
        if (log.firstEpoch === null) return log
        const { epochs } = await listLogFiles(disks, join(hostPath(broker, path), partitionName(log)), () => {})
        return (epochs[0]?.epoch ?? log.firstEpoch) < log.firstEpoch ? log : []
      })
    return { path, partitions: (await Promise.all(checked)).flat() }
  })
  return Promise.all(older)
}

/**
 * Finds the logs that are smaller now than they were in a directory that the broker no longer reports. These logs start
 * at offset 0, so retention cannot explain that. Compaction can, so a compacted log counts only if it is empty.
 * Returns null if it finds none, but a leader has not reported the size of its log.
 */
async function withShrunkLogs(
  cluster: LeftOutCluster,
  { path, replicas }: SeenDirectory,
  logs: readonly NewLog[],
): Promise<LeftOutLogDir | null> {
  const earlier = new Map((replicas ?? []).map((replica) => [partitionName(replica), replica]))
  const sizeBefore = (state: PartitionState): number => {
    const replica = earlier.get(partitionName(state))
    return replica !== undefined && sameTopic(replica, state.topicId) ? (replica.sizeBytes ?? 0) : 0
  }
  const held = logs.filter((state) => sizeBefore(state) > 0)
  if (held.length === 0) return { path, partitions: [] }
  const read = byPartition(await cluster.readReplicaLogs(held, { durationMs: ANSWER_MS, history: true }))
  const configs = await cluster.topicConfigs([...new Set(held.map(({ topic }) => topic))])
  const logOf = (state: PartitionState) =>
    reportedLog(read.get(state)?.replicas.find(({ broker }) => broker === state.leader))
  const partitions = held.filter((state) => {
    const log = logOf(state)
    if (log?.sizeBytes == null) return false
    return isCompacted(configs.get(state.topic)) ? log.logEndOffset === 0 : log.sizeBytes < sizeBefore(state)
  })
  return partitions.length === 0 && held.some((state) => logOf(state)?.sizeBytes == null) ? null : { path, partitions }
}
