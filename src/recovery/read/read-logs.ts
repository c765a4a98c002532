import type { ReadingWithAlarmFindings } from '../../incident/detectors/alarms.js'
import { hasInternalTopic } from '../../incident/detectors/all-empty.js'
import { hasRecordsBeforeEpoch, logOfLeader } from '../../incident/detectors/held-logs.js'
import { type EmptiedLeaderEvidence, NO_LEADER_LOGS } from '../../incident/detectors/led-by-emptied.js'
import {
  directoriesWithRecords,
  firstRecordEpochKindOfLeader,
  type LogDirsOfBroker,
  needsAllLogsRead,
  partitionsToCheckForEmptiedLeader,
  seenEmptyPartitionsWithLeader,
  unavailableReplicasOf,
} from '../../incident/detectors/led-to-read.js'
import { type RememberedFacts, withReplacedDisks } from '../../incident/detectors/remembered.js'
import type { FactEvent } from '../../incident/state/event.js'
import { examining, logsOf } from '../../incident/updates/detect.js'
import { type Cluster, type LogReadProgress, takeSnapshot } from '../../kafka/cluster/cluster.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import { byPartition, findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../../kafka/cluster/replica-log.js'
import { sameState } from '../../kafka/cluster/same-reads.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isBlackout,
  isCountedOn,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { eachInSlices, runInSlices, sharedSlices } from '../../lib/slices.js'

export type LogsCluster = LedCluster & Pick<Cluster, 'snapshot' | 'readPartitions'>

export interface LogOptions {
  /** The time limit for reading the logs. */
  readonly durationMs: number
  /** Logs that were read for this snapshot already. Those of offline partitions are not read again. */
  readonly known?: readonly PartitionEvidence[]
  /** Logs from an earlier read. They save round trips (see `ReplicaLogOptions.expected`). */
  readonly expected?: readonly PartitionEvidence[]
  /** Partitions whose leaders need not be asked again for the start of their logs. */
  readonly withOldRecords?: WithOldRecords
  readonly holdsNothing?: NonNullable<EmptiedLeaderEvidence['holdsNothing']>
  /** Selects online partitions whose logs are read as well. */
  readonly alsoRead?: (snapshot: ClusterSnapshot) => readonly PartitionState[]
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** Gives access to the remembered facts, such as which logs were seen empty, while the logs are read. */
export interface Facts {
  readonly before: RememberedFacts
  /** Records the event, and returns the updated facts. It never rejects. */
  add(last: RememberedFacts, event: FactEvent): Promise<RememberedFacts>
}

export interface LogsRead {
  readonly examined: ReadingWithAlarmFindings
  /** All logs that were read, of partitions with and without a leader. */
  readonly logs: readonly PartitionEvidence[]
  /** The remembered facts, including everything that this read has shown. */
  readonly remembered: RememberedFacts
}

/** Maximum attempts. A cluster whose leaders keep changing must still be reported. */
const MAX_READS = 3

/**
 * Reads the logs of all offline partitions, and of those whose leader may have been emptied. If leaders or brokers change
 * meanwhile it reads again, so the snapshot of the result can be newer than `first`.
 */
export async function readLogs(
  cluster: LogsCluster,
  first: ClusterSnapshot,
  facts: Facts,
  { durationMs, expected = [], withOldRecords, alsoRead, onProgress, ...options }: LogOptions,
): Promise<LogsRead> {
  let snapshot = first
  let known = options.known ?? []
  let remembered = facts.before
  for (let reads = 1; ; reads += 1) {
    const have = byPartition(known)
    const led = new Set(alsoRead?.(snapshot))
    const missing = snapshot.partitions.filter(
      (state) => (state.leader === null || led.has(state)) && have.get(state) === undefined,
    )
    const { offlinePlacements } = snapshot
    const logOptions = { durationMs, history: true, expected, offlinePlacements, ...(onProgress && { onProgress }) }
    const [read, leaders] = await Promise.all([
      missing.length === 0 ? [] : cluster.readReplicaLogs(missing, logOptions),
      readLedLogs(
        cluster,
        snapshot,
        withReplacedDisks(remembered, snapshot),
        durationMs,
        withOldRecords,
        options.holdsNothing,
      ),
    ])
    const all = [...known.filter(({ state }) => state.leader === null), ...read]
    const { overtaken, brokersUp } = await findOvertaken(cluster, all)
    const proofs = [...overtaken].flatMap(([evidence, now]) =>
      evidence.state.leader === null ? (proofOfWipe(evidence, now) ?? []) : [],
    )
    // The followers are about to truncate these records, so the proof is stored before the next attempt can fail.
    if (proofs.length > 0) {
      const shown = { emptied: [], doubtful: [] }
      remembered = await facts.add(remembered, { type: 'sighted', shown, snapshot, logs: logsOf(proofs) })
    }
    const hasMissedBroker =
      !hasNoBrokerProcess(snapshot) && (hasUnlistedLeader(snapshot) || haveBrokersChanged(snapshot, brokersUp))
    const again = reads < MAX_READS && (overtaken.size > 0 || hasMissedBroker)
    const next = again ? await takeSnapshot(cluster, snapshot.logDirs !== null, snapshot).catch(() => null) : null
    if (next !== null) {
      const returned = brokersReturned(snapshot, next, (was) => was !== 'up')
      known = all.filter(
        (evidence) =>
          evidence.state.leader === null && !overtaken.has(evidence) && isUnchanged(evidence, next, returned),
      )
      snapshot = next
      continue
    }
    const checked = all.map((evidence) => (overtaken.has(evidence) ? keepLogs(evidence, () => false) : evidence))
    const offline = checked.filter(({ state }) => state.leader === null)
    const examined = await runInSlices(examining(snapshot, offline, leaders), sharedSlices)
    remembered = await facts.add(remembered, { type: 'detected', examined })
    return { examined, remembered, logs: [...leaders.suspects, ...checked] }
  }
}

/** Whether the hosts show that no broker runs or is starting, so that every leader in the metadata is dead. */
function hasNoBrokerProcess(snapshot: ClusterSnapshot): boolean {
  const isAbsent = ({ process }: NodeOnHost): boolean => process === 'stopped' || process === 'controller'
  return isBlackout(snapshot) && snapshot.nodes?.every(isAbsent) === true
}

/** Whether a broker returned, and became a leader, after the snapshot listed the brokers. */
function hasUnlistedLeader(snapshot: ClusterSnapshot): boolean {
  const { brokers } = clusterContext(snapshot)
  return snapshot.partitions.some(({ leader }) => typeof leader === 'number' && !isCountedOn(brokers.get(leader)))
}

/**
 * Whether a broker died or returned during the read. Either one outdates the snapshot: a dead broker's partitions may
 * be offline now, and a returned broker has logs that were not read and could be elected.
 */
export function haveBrokersChanged({ brokers }: ClusterSnapshot, brokersUp: ReadonlySet<number> | null): boolean {
  if (brokersUp === null) return false
  return brokers.some(({ id, state }) => (brokersUp.has(id) ? !isCountedOn(state) : state === 'up'))
}

/** The brokers that are up in the second snapshot, and whose state in the first one `wasUnavailable` accepts. */
export function brokersReturned(
  before: ClusterSnapshot,
  { brokers }: ClusterSnapshot,
  wasUnavailable: (state: BrokerState | undefined) => boolean,
): number[] {
  const states = clusterContext(before).brokers
  return brokers.flatMap(({ id, state }) => (state === 'up' && wasUnavailable(states.get(id)) ? id : []))
}

/** Whether a partition's logs are still valid: its state is the same, and no broker with a replica has returned. */
function isUnchanged(
  { state }: PartitionEvidence,
  { partitions }: ClusterSnapshot,
  returned: readonly number[],
): boolean {
  const now = findPartition(partitions, state)
  return now !== undefined && sameState(state, now) && !returned.some((id) => state.replicas.includes(id))
}

interface Recheck {
  /** Logs whose partition changed its leader or epoch during the read, each with the partition's new state. */
  readonly overtaken: ReadonlyMap<PartitionEvidence, PartitionState>
  /** The brokers that the controller considers alive now. Null if the cluster was not asked, or did not answer. */
  readonly brokersUp: ReadonlySet<number> | null
}

/**
 * Finds the logs that are overtaken: their partition changed its leader or epoch while they were read. Followers
 * truncate as soon as a partition has a leader, so such logs may mix the states before and after. If the Metadata
 * request fails, no log counts as overtaken. They are still the best knowledge, and remembered log ends never shrink.
 */
async function findOvertaken(
  cluster: Pick<Cluster, 'readPartitions'>,
  evidences: readonly PartitionEvidence[],
): Promise<Recheck> {
  const overtaken = new Map<PartitionEvidence, PartitionState>()
  if (evidences.length === 0) return { overtaken, brokersUp: null }
  const asked = evidences.map(({ state }) => state)
  const read = await cluster.readPartitions(asked, { elr: false }).catch(() => null)
  const states = new PartitionMap<PartitionState>()
  await eachInSlices(read?.found ?? [], sharedSlices, 256, (state) => void states.set(state, state))
  await eachInSlices(evidences, sharedSlices, 256, (evidence) => {
    const { state } = evidence
    const now = states.get(state) ?? state
    if (now.leader !== state.leader || now.leaderEpoch !== state.leaderEpoch) overtaken.set(evidence, now)
  })
  return { overtaken, brokersUp: read?.brokersUp ?? null }
}

/**
 * Returns the logs which prove that an empty log became leader during the read, or undefined if they do not. Example:
 * broker 1 now leads with end offset 0, and broker 2 still had records of an older epoch. Broker 2 is about to truncate
 * them, so no later read can show the loss.
 */
function proofOfWipe(evidence: PartitionEvidence, now: PartitionState): PartitionEvidence | undefined {
  const leader = logOfLeader(now, evidence)
  if (leader?.logEndOffset !== 0) return undefined
  const hasOlderRecords = (log: ReplicaRead) => log.kind === 'read' && hasRecordsBeforeEpoch(now.leaderEpoch, log)
  return evidence.replicas.some(hasOlderRecords)
    ? keepLogs(evidence, (log) => log === leader || hasOlderRecords(log))
    : undefined
}

/** Marks the logs that `keep` rejects as not read. */
function keepLogs(evidence: PartitionEvidence, keep: (log: ReplicaLog) => boolean): PartitionEvidence {
  const replicas = evidence.replicas.map((log): ReplicaRead => {
    if (log.kind !== 'read' || keep(log)) return log
    const reason = `the leader epoch changed while broker ${log.broker} was read`
    return { kind: 'notRead', broker: log.broker, cause: 'moving', reason }
  })
  return { ...evidence, replicas }
}

type LedCluster = Pick<Cluster, 'leaderStarts' | 'readReplicaLogs' | 'directories'>

/** Partition states whose leader is known to have records of older epochs, and so cannot be an emptied leader. */
type WithOldRecords = WeakSet<PartitionState>

/**
 * Reads the evidence for emptied leaders in two rounds. First, the leaders of partitions with unavailable replicas are
 * asked where their logs start. Then all logs are read for the few partitions that remain in doubt, and for those with
 * a log that was seen empty. A leader with older records is added to `well`, and is not asked again.
 */
async function readLedLogs(
  cluster: LedCluster,
  snapshot: ClusterSnapshot,
  { seenEmpty }: Pick<RememberedFacts, 'seenEmpty'>,
  durationMs: number,
  withOldRecords: WithOldRecords = new WeakSet(),
  holdsNothing: LogOptions['holdsNothing'] = () => false,
): Promise<EmptiedLeaderEvidence> {
  const { brokers } = clusterContext(snapshot)
  const inQuestion = partitionsToCheckForEmptiedLeader(snapshot, brokers)
  const isAtStake = (state: PartitionState): boolean =>
    !unavailableReplicasOf(state, brokers).every((id) => holdsNothing(id, state, null))
  const unasked = inQuestion.filter((state) => !withOldRecords.has(state) && isAtStake(state))
  const starts = unasked.length === 0 ? null : await cluster.leaderStarts(unasked, durationMs)
  const suspects = new Map<string, PartitionState>()
  for (const state of unasked) {
    const start = firstRecordEpochKindOfLeader(state, starts?.get(state))
    if (needsAllLogsRead(state, start)) suspects.set(partitionName(state), state)
    else if (start === 'older') withOldRecords.add(state)
  }
  const doubtful = suspects.size > 0
  for (const state of seenEmptyPartitionsWithLeader(snapshot, seenEmpty)) suspects.set(partitionName(state), state)
  if (suspects.size === 0) return NO_LEADER_LOGS
  const leaders = new Set([...suspects.values()].flatMap(({ leader }) => (typeof leader === 'number' ? [leader] : [])))
  const [read, disks] = await Promise.all([
    cluster.readReplicaLogs([...suspects.values()], { durationMs, history: true }),
    doubtful ? disksOf(cluster, leaders) : [],
  ])
  return {
    suspects: read,
    holdsNothing,
    // If the leaders' directories were not read, assume that they have records.
    records: doubtful
      ? directoriesWithRecords(disks, snapshot, suspects)
      : [...leaders].map((broker) => ({ broker, logDir: null })),
    nothingWritten: doubtful && !hasInternalTopic(snapshot) && disks.every(({ logDirs }) => isBlank(logDirs)),
  }
}

async function disksOf(
  cluster: Pick<Cluster, 'directories'>,
  brokers: ReadonlySet<number>,
): Promise<LogDirsOfBroker[]> {
  return Promise.all(
    [...brokers].map(async (broker) => {
      const read = await cluster.directories(broker).catch(() => null)
      return { broker, logDirs: read?.kind === 'read' ? read.logDirs : null }
    }),
  )
}

/** Whether all directories of a broker are reported, and all replicas in them are empty. */
function isBlank(logDirs: LogDirsOfBroker['logDirs']): boolean {
  return logDirs?.every(({ replicas }) => replicas?.every(({ sizeBytes }) => sizeBytes === 0) === true) === true
}
