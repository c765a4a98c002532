import { examining, logsOf } from '../incident/detect.js'
import type { Alarm } from '../incident/detectors/alarm.js'
import { alarmsAndDoubts, type Examined } from '../incident/detectors/alarms.js'
import { NOTHING_REMEMBERED, type Remembered, withReplacedDisks } from '../incident/detectors/remembered.js'
import type { FactEvent } from '../incident/event.js'
import { updateFacts } from '../incident/update.js'
import { type Cluster, type LogReadProgress, takeSnapshot } from '../kafka/cluster/cluster.js'
import { byPartition, findPartition } from '../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { sameState } from '../kafka/cluster/same-reads.js'
import { type ClusterSnapshot, isCountedOn, type PartitionState } from '../kafka/cluster/snapshot.js'
import { clusterContext } from '../kafka/replication/planning-context.js'
import { runInSlices, sharedSlices } from '../lib/slices.js'
import { findOvertaken, keepLogs, proofOfWipe } from './live/overtaken-logs.js'
import { type LedCluster, readLedLogs, type WellLed } from './live/read-led-logs.js'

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
  /** Partitions with a leader whose logs are wanted, too. */
  readonly alsoRead?: (snapshot: ClusterSnapshot) => readonly PartitionState[]
  readonly onProgress?: (progress: LogReadProgress) => void
}

/** The safety facts during one read. */
export interface Facts {
  readonly before: Remembered
  /** Resolves to the facts with this event. Never rejects. */
  add(last: Remembered, event: FactEvent): Promise<Remembered>
}

export interface LogsRead {
  readonly examined: Examined
  /** All logs that were read, of partitions with and without a leader. */
  readonly logs: readonly PartitionEvidence[]
  /** The safety facts with all that this read has shown. */
  readonly remembered: Remembered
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
    const reading = { durationMs, history: true, expected, offlinePlacements, ...(onProgress && { onProgress }) }
    const [read, leaders] = await Promise.all([
      missing.length === 0 ? [] : cluster.readReplicaLogs(missing, reading),
      readLedLogs(cluster, snapshot, withReplacedDisks(remembered, snapshot), durationMs, wellLed),
    ])
    const all = [...known.filter(({ state }) => state.leader === null), ...read]
    const { overtaken, brokersUp } = await findOvertaken(cluster, all)
    const proofs = [...overtaken].flatMap(([evidence, now]) =>
      evidence.state.leader === null ? (proofOfWipe(evidence, now) ?? []) : [],
    )
    // No later read can show these records, so they are stored before the next one may fail.
    if (proofs.length > 0) {
      const shown = { alarms: [], doubtful: [] }
      remembered = await facts.add(remembered, { type: 'sighted', shown, snapshot, logs: logsOf(proofs) })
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
    const examined = await runInSlices(examining(snapshot, offline, leaders), sharedSlices)
    remembered = await facts.add(remembered, { type: 'detected', examined })
    return { examined, remembered, logs: [...leaders.suspects, ...checked] }
  }
}

/** The alarms of a cluster that has no incident record: a simulated copy. */
export async function readAlarms(cluster: LogsCluster, durationMs: number): Promise<readonly Alarm[]> {
  const facts: Facts = { before: NOTHING_REMEMBERED, add: async (last, event) => updateFacts(last, event) }
  const { examined, remembered } = await readLogs(cluster, await takeSnapshot(cluster, false), facts, { durationMs })
  return alarmsAndDoubts(examined, remembered).alarms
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
function haveBrokersChanged({ brokers }: ClusterSnapshot, brokersUp: ReadonlySet<number> | null): boolean {
  if (brokersUp === null) return false
  return brokers.some(({ id, state }) => (brokersUp.has(id) ? !isCountedOn(state) : state === 'up'))
}

function isUnchanged({ state }: PartitionEvidence, { partitions }: ClusterSnapshot): boolean {
  const now = findPartition(partitions, state)
  return now !== undefined && sameState(state, now)
}
