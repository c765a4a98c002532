import type { ReadingWithAlarmFindings } from '../../incident/detectors/alarms.js'
import { hasRecordsBeforeEpoch, logOfLeader } from '../../incident/detectors/held-logs.js'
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
} from '../../kafka/cluster/snapshot.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import { eachInSlices, runInSlices, sharedSlices } from '../../lib/slices.js'
import { type EmptiedLeaderOptions, type LedCluster, readEmptiedLeaderEvidence } from './emptied-leaders.js'

export type LogsCluster = LedCluster & Pick<Cluster, 'snapshot' | 'readPartitions'>

export interface LogOptions {
  /** The time limit for reading the logs. */
  readonly durationMs: number
  /** Logs that were read for this snapshot already. Those of offline partitions are not read again. */
  readonly known?: readonly PartitionEvidence[]
  /** Logs from an earlier read. They save round trips (see `ReplicaLogOptions.expected`). */
  readonly expected?: readonly PartitionEvidence[]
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
  { durationMs, expected = [], alsoRead, onProgress, ...options }: LogOptions & EmptiedLeaderOptions,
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
      readEmptiedLeaderEvidence(cluster, snapshot, withReplacedDisks(remembered, snapshot), durationMs, options),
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
