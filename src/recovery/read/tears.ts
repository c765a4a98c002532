import type { Assessment } from '../../assessment/assessment.js'
import { continuesAt, isOfEarlierIncident } from '../../incident/losses/torn-logs.js'
import { startOfIncident } from '../../incident/outcome/lifecycle.js'
import type { DiskLog, IncidentEvent } from '../../incident/state/event.js'
import type { TornAt } from '../../incident/state/group-events.js'
import { logsSeenIn } from '../../incident/state/progress.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { DAY_MS } from '../../lib/clock.js'

// A log is torn if a power loss has cost it its unflushed end. Once its broker has started again, the disk is sound and
// the log grows on. Three things can still show the tear: the server log, an inspection from before that start, and the
// times of a group's commits. Each yields only the offsets at which logs ended. This file decides what those have cost.

/** The time limit for reading the replicas' logs. */
const ANSWER_MS = 10_000

export type LogsCluster = Pick<Cluster, 'readReplicaLogs'>

/** The end offset with which these brokers have loaded their logs of a partition. */
export interface LoadedEnd {
  readonly state: PartitionState
  readonly offset: number
  readonly brokers: readonly number[]
}

/** Tears are searched for from a day before the incident on. That also allows for a server log in another time zone. */
export function tearsSearchedSince({ incident, reading }: Assessment): Date {
  return new Date((startOfIncident(incident.progress) ?? reading.snapshot.readAt).getTime() - DAY_MS)
}

/**
 * Returns an event for the ends that are a loss for the whole partition, or none.
 * @param onDisk the logs that were just read on the broker's disks
 */
export async function tearEvents(
  assessment: Assessment,
  ends: readonly LoadedEnd[],
  cluster: LogsCluster | null,
  onDisk: readonly DiskLog[] = [],
): Promise<IncidentEvent[]> {
  const reused = await endsThatNoLogContinues(assessment, ends, cluster, onDisk)
  const logs = reused.flatMap(({ topic, partition, brokers }) =>
    brokers.map((broker) => ({ topic, partition, broker })),
  )
  return reused.length === 0 ? [] : [{ type: 'tearsFound', logs, reused, at: assessment.reading.snapshot.readAt }]
}

/** Keeps the ends whose later records no replica has, unless an earlier incident has counted that loss. */
export async function endsThatNoLogContinues<End extends Omit<LoadedEnd, 'brokers'>>(
  { incident: { progress } }: Assessment,
  ends: readonly End[],
  cluster: LogsCluster | null,
  onDisk: readonly DiskLog[] = [],
): Promise<(End & TornAt)[]> {
  if (ends.length === 0) return []
  const states = [...new Set(ends.map(({ state }) => state))]
  const options = { durationMs: ANSWER_MS, history: true }
  const served = byPartition((await cluster?.readReplicaLogs(states, options).catch(() => [])) ?? [])
  const stored = new Map(onDisk.flatMap(({ state, log: own }) => (own === null ? [] : [[partitionName(state), own]])))
  return ends.flatMap((end) => {
    const { state, offset } = end
    const watched = findPartition(progress.partitions, state)
    const logs = [
      ...(served.get(state)?.replicas.map(reportedLog) ?? []),
      ...(watched === undefined ? [] : logsSeenIn(watched)),
      stored.get(partitionName(state)),
    ].filter((log) => log !== undefined)
    if (logs.some((log) => continuesAt(log, offset))) return []
    // The lost records are older than the current leader epoch, and than any epoch that begins at or after the tear.
    const next = logs.flatMap(({ epochs }) => epochs.find(({ startOffset }) => startOffset >= offset)?.epoch ?? [])
    const leaderEpoch = Math.min(state.leaderEpoch, ...next) - 1
    const tear = { ...end, topic: state.topic, partition: state.partition, leaderEpoch }
    return isOfEarlierIncident(progress, tear) ? [] : tear
  })
}
