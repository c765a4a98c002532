import type { Assessment } from '../../assessment/assessment.js'
import { TRUNCATION_PHRASE, truncationsInServerLog } from '../../disks/inspection/logged-truncations.js'
import { searchServerLog } from '../../disks/inspection/read-server-log.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { continuesAt } from '../../incident/losses/torn-logs.js'
import type { DiskLog, IncidentEvent } from '../../incident/state/event.js'
import type { TornAt } from '../../incident/state/group-events.js'
import { logsSeenIn } from '../../incident/state/record.js'
import { update } from '../../incident/update.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'
import { disksOnHosts } from './disks-on-hosts.js'

/** How long a host, and then the brokers, are waited for. */
const ANSWER_MS = 10_000

type LogsCluster = Pick<Cluster, 'readReplicaLogs'>

/** The end offset with which a broker has loaded its log of a partition. */
interface LoadedEnd {
  readonly state: PartitionState
  readonly offset: number
}

/**
 * The events for the logs that a broker has truncated at an earlier start, unless some replica still has the records.
 * After that start, only the server log shows the loss: the disk is sound again, and its next stop can be clean.
 * A server log that cannot be read gives no event, which is why no summary vouches for the time before its readings.
 * @param onDisk the logs that were just read on the broker's disks
 */
export async function loggedTearEvents(
  assessment: Assessment,
  broker: number,
  disks: Disks,
  cluster: LogsCluster | null,
  onDisk: readonly DiskLog[] = [],
): Promise<IncidentEvent[]> {
  const { snapshot } = assessment.reading
  const log = (await answeredWithin(ANSWER_MS, searchServerLog(disks, broker, TRUNCATION_PHRASE))) ?? ''
  const since = new Date(assessment.incident.progress.id ?? snapshot.readAt)
  const ends = truncationsInServerLog(log, since).flatMap((truncation) => {
    const state = findPartition(snapshot.partitions, truncation)
    return state?.replicas.includes(broker) ? { state, offset: truncation.offset } : []
  })
  const torn = await endsThatNoLogContinues(assessment, ends, cluster, onDisk)
  const [at, partitions] = [snapshot.readAt, torn.map(({ topic, partition }) => ({ topic, partition }))]
  return torn.length === 0 ? [] : [{ type: 'tearsFound', broker, partitions, reused: torn, at }]
}

/** Those of the ends at which the partition itself was truncated, because no replica has kept the later records. */
export async function endsThatNoLogContinues(
  { incident: { progress } }: Assessment,
  ends: readonly LoadedEnd[],
  cluster: LogsCluster | null,
  onDisk: readonly DiskLog[] = [],
): Promise<TornAt[]> {
  if (ends.length === 0) return []
  const states = [...new Set(ends.map(({ state }) => state))]
  const options = { durationMs: ANSWER_MS, history: true }
  const served = byPartition((await cluster?.readReplicaLogs(states, options).catch(() => [])) ?? [])
  const stored = new Map(onDisk.flatMap(({ state, log: own }) => (own === null ? [] : [[partitionName(state), own]])))
  return ends.flatMap(({ state, offset }) => {
    const watched = findPartition(progress.partitions, state)
    const logs = [
      ...(served.get(state)?.replicas.map(reportedLog) ?? []),
      ...(watched === undefined ? [] : logsSeenIn(watched)),
      stored.get(partitionName(state)),
    ].filter((log) => log !== undefined)
    if (logs.some((log) => continuesAt(log, offset))) return []
    const next = logs.flatMap(({ epochs }) => epochs.find(({ startOffset }) => startOffset >= offset)?.epoch ?? [])
    const leaderEpoch = Math.min(state.leaderEpoch, ...next) - 1
    return { topic: state.topic, partition: state.partition, state, offset, leaderEpoch }
  })
}

/** At the reading that ends an incident, asks the hosts of the running brokers, at which no step may have looked. */
export async function withLoggedTears(
  cluster: LogsCluster,
  ports: IncidentStores & { readonly hosts?: Hosts },
  assessment: Assessment,
): Promise<Assessment> {
  const { reading, incident } = assessment
  const { brokers, clusterId, readAt } = reading.snapshot
  if (ports.hosts?.key == null || incident.progress.finishedAt?.getTime() !== readAt.getTime()) return assessment
  const disks = disksOnHosts(ports.hosts, reading, incident.progress)
  const running = brokers.filter(({ state }) => state === 'up')
  const events = (await Promise.all(running.map(({ id }) => loggedTearEvents(assessment, id, disks, cluster)))).flat()
  if (events.length === 0) return assessment
  // A state that cannot be stored has an alarm of its own.
  await record(ports, clusterId, ...events).catch(() => {})
  return { ...assessment, incident: events.reduce(update, incident) }
}
