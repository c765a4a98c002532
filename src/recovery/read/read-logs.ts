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
  /** How long the logs may take. ms */
  readonly durationMs: number
  /** Logs that were read for this snapshot already. Those of offline partitions are not read again. */
  readonly known?: readonly PartitionEvidence[]
  /** Logs as they were at some earlier time: they save round trips (ReplicaLogOptions.expected). */
  readonly expected?: readonly PartitionEvidence[]
  /** Partitions whose leaders need not be asked again for the start of their logs. */
  readonly wellLed?: WellLed
  readonly holdsNothing?: NonNullable<EmptiedLeaderEvidence['holdsNothing']>
  /** Partitions with a leader whose logs are wanted, too. */
  readonly alsoRead?: (snapshot: ClusterSnapshot) => readonly PartitionState[]
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** The safety facts during one read. */
export interface Facts {
  readonly before: RememberedFacts
  /** Resolves to the facts with this event. Never rejects. */
  add(last: RememberedFacts, event: FactEvent): Promise<RememberedFacts>
}

export interface LogsRead {
  readonly examined: ReadingWithAlarmFindings
  /** All logs that were read, of partitions with and without a leader. */
  readonly logs: readonly PartitionEvidence[]
  /** The safety facts with all that this read has shown. */
  readonly remembered: RememberedFacts
}

/** A cluster whose leaders keep changing must still be reported. */
const MAX_READS = 3

/**
 * Reads the logs of all offline partitions, and of those whose leader may have been emptied. If leaders or brokers change
 * meanwhile it reads again, so the snapshot of the result can be newer than `first`.
 */
export async function readLogs(
  cluster: LogsCluster,
  first: ClusterSnapshot,
  facts: Facts,
  { durationMs, expected = [], wellLed, alsoRead, onProgress, ...options }: LogOptions,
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
        wellLed,
        options.holdsNothing,
      ),
    ])
    const all = [...known.filter(({ state }) => state.leader === null), ...read]
    const { overtaken, brokersUp } = await findOvertaken(cluster, all)
    const proofs = [...overtaken].flatMap(([evidence, now]) =>
      evidence.state.leader === null ? (proofOfWipe(evidence, now) ?? []) : [],
    )
    // No later read can show these records, so they are stored before the next one may fail.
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

/** Whether every host shows that its broker is not even starting, so that a leader in the metadata is a dead one. */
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
 * Whether a broker died or returned during the read. The partitions that it led are then offline, or its logs can be
 * elected, whether or not they were read.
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

/** A snapshot lists the brokers before the partitions, so an unchanged partition can still have a replica that was not asked. */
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
  /** The brokers that the controller counts on now. Null: it was not asked, or did not answer. */
  readonly brokersUp: ReadonlySet<number> | null
}

/**
 * Checks leaders and epochs again after logs were read, with one Metadata request. Followers truncate as soon as a
 * partition has a leader, so overtaken logs do not describe the state that they were requested for.
 * A failed check finds nothing: the logs are still the best knowledge, and remembered log ends never shrink.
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
 * The part of overtaken logs that proves a wipe: the new leader's empty log, and the older records that others still
 * held. No later read can see those records. Undefined: the logs prove no wipe.
 */
function proofOfWipe(evidence: PartitionEvidence, now: PartitionState): PartitionEvidence | undefined {
  const leader = logOfLeader(now, evidence)
  if (leader?.logEndOffset !== 0) return undefined
  const isUncut = (log: ReplicaRead) => log.kind === 'read' && hasRecordsBeforeEpoch(now.leaderEpoch, log)
  return evidence.replicas.some(isUncut) ? keepLogs(evidence, (log) => log === leader || isUncut(log)) : undefined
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

/** States of partitions whose leader's log was found to have older records: that stays so as long as the state does. */
type WellLed = WeakSet<PartitionState>

/**
 * Logs of partitions that have a leader, where an emptied log may lead. First where the leaders' logs begin, of all that have unavailable
 * replicas; then all logs of the few that this leaves in doubt, and of those that are remembered. `well` is filled, and what is in it is not
 * asked again.
 */
async function readLedLogs(
  cluster: LedCluster,
  snapshot: ClusterSnapshot,
  { seenEmpty }: Pick<RememberedFacts, 'seenEmpty'>,
  durationMs: number,
  well: WellLed = new WeakSet(),
  holdsNothing: LogOptions['holdsNothing'] = () => false,
): Promise<EmptiedLeaderEvidence> {
  const { brokers } = clusterContext(snapshot)
  const inQuestion = partitionsToCheckForEmptiedLeader(snapshot, brokers)
  const isAtStake = (state: PartitionState): boolean =>
    !unavailableReplicasOf(state, brokers).every((id) => holdsNothing(id, state, null))
  const unasked = inQuestion.filter((state) => !well.has(state) && isAtStake(state))
  const starts = unasked.length === 0 ? null : await cluster.leaderStarts(unasked, durationMs)
  const suspects = new Map<string, PartitionState>()
  for (const state of unasked) {
    const start = firstRecordEpochKindOfLeader(state, starts?.get(state))
    if (needsAllLogsRead(state, start)) suspects.set(partitionName(state), state)
    else if (start === 'older') well.add(state)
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
    // Directories that were not read must not pass for blank ones.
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

/** All its directories are reported, and no replica in them has a byte. */
function isBlank(logDirs: LogDirsOfBroker['logDirs']): boolean {
  return logDirs?.every(({ replicas }) => replicas?.every(({ sizeBytes }) => sizeBytes === 0) === true) === true
}
