import type { LogsOfReading } from '../../incident/detectors/held-logs.js'
import { type LedReading, NO_LED } from '../../incident/detectors/led-by-emptied.js'
import { summarizing } from '../../incident/detectors/offline-summary.js'
import {
  recall,
  remember,
  rememberAll,
  type SeenEmptyStorage,
  withReplacedDisks,
} from '../../incident/detectors/remembered.js'
import {
  type Situation,
  shownEmpty,
  situationContext,
  situationOf,
  toReadForSituation,
} from '../../incident/detectors/situation.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { takeSnapshot } from '../../kafka/cluster/cluster.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { sameState } from '../../kafka/cluster/same-reads.js'
import { type ClusterSnapshot, isCountedOn, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { findOvertaken, keepLogs, proofOfWipe } from '../live/overtaken-logs.js'
import { type LedCluster, readLedLogs, type WellLed } from '../live/read-led-logs.js'

export interface SituationOptions {
  /** How long logs may take that have to be read for it. ms */
  readonly durationMs: number
  /** What was read already, of any partitions. */
  readonly known?: readonly PartitionEvidence[]
  /** Logs as they were at some earlier time: they save round trips (ReplicaLogOptions.expected). */
  readonly expected?: readonly PartitionEvidence[]
  /** Partitions whose leaders need not be asked again for the start of their logs. */
  readonly wellLed?: WellLed
  /** Partitions whose logs are wanted beside those that decide the alarms. */
  readonly alsoRead?: (snapshot: ClusterSnapshot) => readonly PartitionState[]
  /** Absent: nothing is remembered from run to run. */
  readonly memory?: SeenEmptyStorage
}

export type SituationCluster = LedCluster & Pick<Cluster, 'snapshot' | 'readPartitions'>

/** A situation with the snapshot that it describes. */
export interface SituationRead {
  readonly snapshot: ClusterSnapshot
  readonly situation: Situation
  /** All logs that were read, of partitions with and without a leader. */
  readonly logs: readonly PartitionEvidence[]
}

/** Maximum reads for one situation: a cluster whose leaders keep changing must still be reported. */
const MAX_READS = 3

/**
 * Alarms and advice over the whole cluster: a broker's start does not stop at the partitions that were chosen. Reads the logs
 * that decide it, unless they are known; remembers brokers that are seen empty. Sends nothing that writes.
 * If leaders change meanwhile, the cluster is read again, and the situation is newer than `snapshot`.
 */
export async function readSituation(
  cluster: SituationCluster,
  snapshot: ClusterSnapshot,
  options: SituationOptions,
): Promise<Situation> {
  return (await readConsistently(cluster, snapshot, options)).situation
}

/** Reads the cluster, and its situation as it is at this moment. Sends nothing that writes. */
export async function readSituationNow(
  cluster: SituationCluster,
  { logDirs = false, known = [], ...options }: SituationOptions & { readonly logDirs?: boolean },
): Promise<SituationRead> {
  const snapshot = await takeSnapshot(cluster, logDirs)
  return readConsistently(cluster, snapshot, { ...options, known: known.filter((log) => isUnchanged(log, snapshot)) })
}

/** As readSituation, with the snapshot and the logs that the situation rests on. */
export async function readConsistently(
  cluster: SituationCluster,
  first: ClusterSnapshot,
  options: SituationOptions,
): Promise<SituationRead> {
  const { durationMs, memory = null, expected = [], wellLed } = options
  let snapshot = first
  let known = options.known ?? []
  let before = await recall(memory, snapshot.clusterId)
  for (let reads = 1; ; reads += 1) {
    before = withReplacedDisks(before, snapshot)
    const have = byPartition(known)

    const wanted = new Set([...toReadForSituation(snapshot, before), ...(options.alsoRead?.(snapshot) ?? [])])
    const missing = [...wanted].filter((state) => have.get(state) === undefined)
    const { offlinePlacements } = snapshot
    const [read, led] = await Promise.all([
      missing.length === 0
        ? []
        : cluster.readReplicaLogs(missing, { durationMs, history: true, expected, offlinePlacements }),
      readLedLogs(cluster, snapshot, before, durationMs, wellLed),
    ])
    const all = [...known.filter(({ state }) => state.leader === null), ...read]
    const { overtaken, brokersUp } = await findOvertaken(cluster, all)
    const proofs = [...overtaken].flatMap(([evidence, now]) =>
      evidence.state.leader === null ? (proofOfWipe(evidence, now) ?? []) : [],
    )
    if (proofs.length > 0) {
      before = await remember(memory, before, { alarms: [], doubtful: [] }, snapshot, logsOf(proofs, NO_LED))
    }
    const again =
      reads < MAX_READS &&
      (overtaken.size > 0 || hasUnlistedLeader(snapshot) || haveBrokersChanged(snapshot, brokersUp))
    const next = again ? await takeSnapshot(cluster, snapshot.logDirs !== null, snapshot).catch(() => null) : null
    if (next !== null) {
      known = all.filter(
        (evidence) => evidence.state.leader === null && !overtaken.has(evidence) && isUnchanged(evidence, next),
      )
      snapshot = next
      continue
    }
    const checked = all.map((evidence) => (overtaken.has(evidence) ? keepLogs(evidence, () => false) : evidence))
    const offline = checked.filter(({ state }) => state.leader === null)
    const logs = logsOf(offline, led)
    const summary = await runInSlices(summarizing(snapshot, offline, situationContext(snapshot)), sharedSlices)
    const { remembered } = await rememberAll(
      memory,
      before,
      (last) => shownEmpty(snapshot, { offline, led, remembered: last }, summary),
      () => logs,
      snapshot,
    )
    const situation = situationOf(snapshot, { offline, led, remembered }, summary)
    return { snapshot, situation, logs: [...led.suspects, ...checked] }
  }
}

/** Whether a broker returned, and became a leader, after the snapshot listed the brokers. */
function hasUnlistedLeader(snapshot: ClusterSnapshot): boolean {
  const { brokers } = situationContext(snapshot)
  return snapshot.partitions.some(({ leader }) => typeof leader === 'number' && !isCountedOn(brokers.get(leader)))
}

/**
 * Whether a broker died or returned during the read. The partitions that it led are then offline, or its logs can be
 * elected, whether or not they were read.
 */
function haveBrokersChanged({ brokers }: ClusterSnapshot, brokersUp: ReadonlySet<number> | null): boolean {
  if (brokersUp === null) return false
  return brokers.some(({ id, state }) => (brokersUp.has(id) ? !isCountedOn(state) : state === 'up'))
}

function isUnchanged({ state }: PartitionEvidence, { partitions }: ClusterSnapshot): boolean {
  const now = findPartition(partitions, state)
  return now !== undefined && sameState(state, now)
}

function logsOf(offline: readonly PartitionEvidence[], led: LedReading): LogsOfReading {
  const logs = byPartition([...led.suspects, ...offline])
  return { evidenceOf: (partition) => logs.get(partition), offline: () => offline }
}
