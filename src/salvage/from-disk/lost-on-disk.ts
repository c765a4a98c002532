import type { Run } from '../../disks/log-dir/batch-runs.js'
import type { Warn } from '../../disks/log-dir/checkpoints.js'
import { mapEntries, readConcurrencyOf } from '../../disks/log-dir/entries.js'
import { findPartitionFolders, type PartitionLogFolder } from '../../disks/log-dir/log-copies.js'
import type { MountedLogDir } from '../../disks/log-dir/mounted-log-dir.js'
import type { Gap } from '../../disks/log-dir/stored-log.js'
import { StoredLog } from '../../disks/log-dir/stored-log.js'
import type { Depth } from '../../disks/log-dir/stored-segment.js'
import { type ElectedPartition, type ElectionReport, isResultKnown } from '../../election/files/report-file.js'
import { errorCode } from '../../hosts/files.js'
import { MAX_PATHS_PER_COMMAND } from '../../hosts/shell.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Loss, ReplicaLoss } from '../../kafka/replication/loss.js'
import { distinctOffsets, lossOf } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'
import type { EpochHistory } from '../../kafka/replication/truncation.js'
import { counting, type OnCount } from '../../lib/counting.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { errorText } from '../../lib/text/error-text.js'
import type { SalvagedFile, SalvageManifest } from '../manifest.js'
import { readManifest } from '../manifest-file.js'
import { damageOf, savedPartitions } from '../reading/saved-partition.js'
import type { LogAnswer, LogRequest } from '../take/log-source.js'
import type { PartitionLoss } from '../take/partition-salvage.js'
import { sourceAsCluster } from '../take/source-cluster.js'
import type { ClusterToSave, PlanToSave } from '../take/take.js'

/** What the directories of one broker hold of an elected partition. */
export interface ReplicaFoundOnDisk {
  readonly elected: ElectedPartition
  readonly broker: number
  readonly logs: readonly StoredLog[]
  /** One message for each folder that could not be compared with the leader's log. */
  readonly unreadable: readonly string[]
  /** False if only -stray, -future or -delete folders were found. */
  readonly hasCurrent: boolean
  /** Whether the replica is empty although the leader has records, which suggests a new disk or a failed copy. */
  readonly isEmpty: boolean
}

/** The records that disks hold and that the leaders lack, because they were elected without those disks. */
export interface RecordsOnlyOnDisk {
  readonly plan: PlanToSave
  /** An adapter through which a salvage reads the disks as if they were brokers. */
  readonly disk: ClusterToSave
  readonly replicas: readonly ReplicaFoundOnDisk[]
  /** Partitions of the report that no directory holds. */
  readonly notFound: readonly TopicPartition[]
  readonly warnings: readonly string[]
}

export interface DiskReadOptions {
  /** `whole`, the default, finds all damage in the newest segments. `tail` reads only log ends and what is saved. */
  readonly depth?: 'whole' | 'tail'
  readonly stop?: AbortSignal
  /** Reports progress as a number of partitions. */
  readonly onCount?: OnCount
}

/**
 * Compares the logs on the disks of one or more brokers with the leaders' logs in an election report. Example: broker 2
 * was elected with 13 records, and the disk of broker 1 has 15. Offsets 13 and 14 then have to be saved.
 * @param before the offsets that were already saved before that election
 * @throws InputFileError for a disk of another cluster
 */
export async function findRecordsOnlyOnDisk(
  dirs: readonly MountedLogDir[],
  report: Pick<ElectionReport, 'clusterId' | 'elected'>,
  before = new AlreadySavedOffsets([]),
  { depth = 'whole', stop, onCount }: DiskReadOptions = {},
): Promise<RecordsOnlyOnDisk> {
  const { clusterId } = report
  const foreign = dirs.find((dir) => dir.clusterId !== null && dir.clusterId !== clusterId)
  if (foreign !== undefined) {
    throw new InputFileError(`${foreign.path}: is of cluster ${foreign.clusterId}, the report is of ${clusterId}`)
  }
  const logsByName = new Map<string, readonly StoredLog[]>()
  const partitions: PartitionLoss[] = []
  const replicas: ReplicaFoundOnDisk[] = []
  const notFound: TopicPartition[] = []
  const warnings = dirs.flatMap((dir) => dir.warnings)
  const counted = counting(report.elected.length, onCount)
  const open = async (elected: ElectedPartition) => {
    const [found, warned]: [ReplicaFoundOnDisk[], string[]] = [[], []]
    for (const [broker, copies] of Map.groupBy(await findPartitionFolders(dirs, elected), ({ dir }) => dir.broker)) {
      found.push(await openReplica(elected, broker, copies, depth, (text) => warned.push(text)))
    }
    counted()
    return { elected, found, warned }
  }
  // Local directories are limited by open files, so the lowest concurrency of any directory applies to all.
  const place = dirs.map(({ path }) => path).sort((a, b) => readConcurrencyOf(a) - readConcurrencyOf(b))[0] ?? ''
  for (const { elected, found, warned } of await mapEntries(place, report.elected, open, stop)) {
    warnings.push(...warned)
    if (found.length === 0) notFound.push({ topic: elected.topic, partition: elected.partition })
    replicas.push(...found)
    const logs = found.flatMap((replica) => replica.logs)
    if (logs.length === 0) continue
    logsByName.set(partitionName(elected), logs)
    const lost = lossOfDisks(elected, logs)
    // If the election's result is unknown, saved offsets are saved again: skipping them could leave a gap in the middle
    // of the range, and hide a transaction's abort marker.
    partitions.push(isResultKnown(elected) ? { ...lost, loss: before.withoutSaved(lost, lost.loss) } : lost)
  }
  const plan = { clusterId, planId: null, partitions }
  const hasUnread = (partition: TopicPartition): boolean => dirs.some((dir) => dir.hasUnread?.(partition))
  const disk = diskCluster(clusterId, partitions, logsByName, readConcurrencyOf(place), hasUnread)
  return { plan, disk, replicas, notFound, warnings }
}

async function openReplica(
  elected: ElectedPartition,
  broker: number,
  copies: readonly PartitionLogFolder[],
  depth: Depth,
  warn: Warn,
): Promise<ReplicaFoundOnDisk> {
  const leaderEnd = elected.leaderLog.logEndOffset
  const isLeader = elected.leader === broker && isResultKnown(elected)
  const logs: StoredLog[] = []
  const unreadable: string[] = []
  for (const { dir, path, isCurrent, mismatch } of copies) {
    if (mismatch !== null) {
      unreadable.push(mismatch)
      continue
    }
    try {
      const stored = await StoredLog.open({ dir, path }, { ...elected, leaderEnd }, depth, warn)
      if (!(isLeader && isCurrent && isElectedLog(elected, stored))) logs.push(stored)
    } catch (error) {
      unreadable.push(`${path} cannot be read (${errorCode(error)})`)
    }
  }
  const isEmpty = !isLeader && leaderEnd > 0 && logs.length > 0 && logs.every(({ log }) => log.logEndOffset === 0)
  return { elected, broker, logs, unreadable, hasCurrent: copies.some(({ isCurrent }) => isCurrent), isEmpty }
}

/**
 * Whether a log of the elected broker is the one that was elected: all it adds was written after the election.
 * A broker that was elected with a new disk has another log on its old one.
 */
function isElectedLog({ leaderLog }: ElectedPartition, { log, doubt }: StoredLog): boolean {
  const { leaderEpoch = Number.POSITIVE_INFINITY } = leaderLog
  return doubt === null && lossOf(leaderLog, log).ranges.every(({ epoch }) => epoch !== null && epoch > leaderEpoch)
}

/** The offsets that any possible leader would truncate on a broker. Replay skips those that the real leader has. */
function replicaLoss(elected: ElectedPartition, broker: number, logs: readonly StoredLog[]): ReplicaLoss {
  const { leaderLog, possibleLeaders } = elected
  const leaders: readonly EpochHistory[] = possibleLeaders?.filter((log) => log.broker !== broker) ?? [leaderLog]
  const losses = logs.flatMap(({ log }) => leaders.map((leader) => lossOf(leader, log)))
  const ranges: OffsetRange[] = []
  for (const loss of losses) ranges.push(...withoutRanges(loss.ranges, ranges))
  ranges.sort((a, b) => a.from - b.from)
  return { broker, offsets: losses.every(({ offsets }) => offsets !== null) ? offsetsIn(ranges) : null, ranges }
}

function lossOfDisks(elected: ElectedPartition, logs: readonly StoredLog[]): PartitionLoss {
  const { topic, partition, leader } = elected
  const { topicId, epochs } = elected.leaderLog
  const byBroker = Map.groupBy(logs, ({ log }) => log.broker)
  const state: PartitionState = {
    topic,
    topicId,
    partition,
    leader,
    leaderEpoch: (epochs.at(-1)?.epoch ?? 0) + 1,
    replicas: [leader, ...byBroker.keys()],
    isr: [],
    elr: null,
    lastKnownElr: null,
    offlineReplicas: [],
  }
  const perReplica = [...byBroker].map(([broker, copies]) => replicaLoss(elected, broker, copies))
  const atLeast = distinctOffsets(perReplica.flatMap(({ ranges }) => ranges))
  return {
    topic,
    topicId,
    partition,
    loss: { known: perReplica.every(({ offsets }) => offsets !== null) ? atLeast : null, atLeast, perReplica },
    evidence: { state, replicas: logs.map(({ log }) => log), readAt: new Date(0) },
    unknownEnds: logs.flatMap(({ log, doubt }) => (doubt === null ? [] : { broker: log.broker, reason: doubt })),
  }
}

/** Wraps the logs on disk, keyed by partition name, in the interface through which a salvage reads brokers. */
function diskCluster(
  clusterId: string,
  partitions: readonly PartitionLoss[],
  logs: ReadonlyMap<string, readonly StoredLog[]>,
  atOnce: number,
  hasUnread: (partition: TopicPartition) => boolean,
): ClusterToSave {
  const states = partitions.map(({ evidence }) => evidence.state)
  return sourceAsCluster(clusterId, states, {
    logsPerRequest: Math.min(atOnce, MAX_PATHS_PER_COMMAND),
    async fetch(broker, requests, { maxBytes }) {
      let room = maxBytes
      const answers = requests.map((request, index) => {
        const copies = (logs.get(partitionName(request)) ?? []).filter(({ log }) => log.broker === broker)
        // Small logs are read together to save round trips. A large log is read alone, which is fastest on a disk.
        const hasRoom = ({ at, end }: Run): boolean => {
          if (index > 0 && end - at > room) return false
          room -= end - at
          return true
        }
        return answerFrom(copies, request, maxBytes, hasRoom, hasUnread)
      })
      return (await Promise.all(answers)).filter((answer) => answer !== null)
    },
  })
}

/**
 * Answers a fetch from the first folder that has the offset. If none has it, the answer is a gap up to the next offset
 * that any folder may have. Returns null if the response has no room left.
 */
async function answerFrom(
  copies: readonly StoredLog[],
  request: LogRequest,
  maxBytes: number,
  hasRoom: (run: Run) => boolean,
  hasUnread: (partition: TopicPartition) => boolean,
): Promise<LogAnswer | null> {
  const { topic, partition, offset, range } = request
  const causes: Gap['damage'][] = []
  let end = range.to + 1
  let hasFailedSinceScan = false
  for (const copy of copies) {
    const { epochs, logStartOffset, logEndOffset } = copy.log
    const index = epochs.findIndex(({ epoch }) => epoch === range.epoch)
    const epochStart = range.epoch === null ? logStartOffset : epochs[index]?.startOffset
    const epochEnd = epochs[index + 1]?.startOffset ?? logEndOffset
    if (epochStart === undefined || epochEnd <= offset) continue
    end = Math.min(end, epochStart > offset ? epochStart : epochEnd)
    if (epochStart > offset) continue
    for (const found of await copy.find(offset)) {
      if (found.kind === 'run' && !hasRoom(found.run)) return null
      const read = found.kind === 'gap' ? found.damage : await found.segment.read(found.run, offset, range.to, maxBytes)
      if (Buffer.isBuffer(read) && read.length > 0) return { topic, partition, kind: 'records', bytes: read }
      // The scan found this whole run intact. Only a new scan can say how much of it a later error has cost.
      hasFailedSinceScan ||= found.kind === 'run' && typeof read === 'string'
      causes.push(typeof read === 'string' ? read : null)
      end = Math.min(end, found.kind === 'gap' ? found.end : found.run.to + 1)
    }
  }
  const damage = causes.includes(null) ? null : (causes[0] ?? 'no log directory holds them')
  if (damage !== null && (hasFailedSinceScan || hasUnread(request)))
    return { topic, partition, kind: 'unread', end, reason: damage }
  return { topic, partition, kind: 'gap', end, damage }
}

/**
 * Returns the files of an earlier salvage that can still be replayed for these partitions, and a message for each
 * folder or partition that cannot. It verifies every file, because a record that is skipped as already saved may have
 * no other copy once the disk's broker starts. It never rejects.
 */
export async function intactSalvageFiles(
  folder: string,
  clusterId: string,
  partitions: readonly TopicPartition[],
): Promise<{ readonly files: readonly SalvagedFile[]; readonly problems: readonly string[] }> {
  const manifest = await readManifest(folder).catch(errorText)
  if (typeof manifest === 'string') return { files: [], problems: [manifest] }
  if (manifest.clusterId !== clusterId)
    return { files: [], problems: [`${folder}: holds a salvage of another cluster`] }
  const names = new Set(partitions.map(partitionName))
  const files: SalvagedFile[] = []
  const problems: string[] = []
  for (const saved of savedPartitions(manifest, {})) {
    if (!names.has(partitionName(saved))) continue
    const damage = await damageOf(folder, saved)
    if (damage === null) files.push(...saved.files)
    else problems.push(damage)
  }
  return { files, problems }
}

/** The offsets that an election's salvage already holds. Replicas overlap, so these are not saved again from a disk. */
export class AlreadySavedOffsets {
  private readonly ranges = new Map<string, OffsetRange[]>()

  constructor(files: SalvageManifest['files']) {
    for (const file of files) {
      // An incomplete file does not say which of its offsets are missing, so none of them counts as saved.
      if (!file.complete) continue
      const key = keyOf(file)
      // Without a leader epoch, equal offsets on two replicas need not be the same records.
      const ranges = file.ranges.filter(({ epoch }) => epoch !== null)
      this.ranges.set(key, [...(this.ranges.get(key) ?? []), ...ranges])
    }
  }

  /** Subtracts the saved offsets from a partition's loss. */
  withoutSaved(partition: TopicPartition & { readonly topicId: string | null }, loss: Loss): Loss {
    const saved = this.ranges.get(keyOf(partition)) ?? []
    if (saved.length === 0) return loss
    const perReplica = loss.perReplica.map((replica) => {
      const ranges = withoutRanges(replica.ranges, saved)
      return { ...replica, ranges, offsets: replica.offsets === null ? null : distinctOffsets(ranges) }
    })
    const atLeast = distinctOffsets(perReplica.flatMap(({ ranges }) => ranges))
    return { known: loss.known === null ? null : atLeast, atLeast, perReplica }
  }
}

function keyOf(partition: TopicPartition & { readonly topicId: string | null }): string {
  return `${partition.topicId ?? ''} ${partitionName(partition)}`
}
