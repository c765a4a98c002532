import type { Assessment } from '../../assessment/assessment.js'
import { TRUNCATION_PHRASE, truncationsInServerLog } from '../../disks/inspection/logged-truncations.js'
import { searchServerLog } from '../../disks/inspection/read-server-log.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { continuesAt } from '../../incident/losses/torn-logs.js'
import { startOfIncident } from '../../incident/outcome/lifecycle.js'
import type { DiskLog, IncidentEvent } from '../../incident/state/event.js'
import type { TornAt } from '../../incident/state/group-events.js'
import { logsSeenIn } from '../../incident/state/progress.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'
import { disksOnHosts } from './disks-on-hosts.js'
import { withFindings } from './with-findings.js'

/** The time limit for searching a server log, and again for reading the replicas' logs. */
const ANSWER_MS = 10_000

type LogsCluster = Pick<Cluster, 'readReplicaLogs'>

/** The end offset with which a broker has loaded its log of a partition. */
interface LoadedEnd {
  readonly state: PartitionState
  readonly offset: number
}

/**
 * Searches a broker's server log for partitions that an earlier start has truncated at a half-written batch (a tear),
 * and returns an event for those whose lost records no replica has. After that start, only the server log shows the
 * loss: the disk is sound again, and the next stop can be clean. An unreadable server log gives no event, which is why
 * the incident summary makes no claim about the time before the first reading.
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
  const since = startOfIncident(assessment.incident.progress) ?? snapshot.readAt
  const ends = truncationsInServerLog(log, since).flatMap((truncation) => {
    const state = findPartition(snapshot.partitions, truncation)
    return state?.replicas.includes(broker) ? { state, offset: truncation.offset } : []
  })
  const torn = await endsThatNoLogContinues(assessment, ends, cluster, onDisk)
  const [at, partitions] = [snapshot.readAt, torn.map(({ topic, partition }) => ({ topic, partition }))]
  return torn.length === 0 ? [] : [{ type: 'tearsFound', broker, partitions, reused: torn, at }]
}

/** Keeps the truncations that are a loss for the whole partition, because no replica has the later records. */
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
    // The lost records are older than the current leader epoch, and than any epoch that begins at or after the tear.
    const next = logs.flatMap(({ epochs }) => epochs.find(({ startOffset }) => startOffset >= offset)?.epoch ?? [])
    const leaderEpoch = Math.min(state.leaderEpoch, ...next) - 1
    return { topic: state.topic, partition: state.partition, state, offset, leaderEpoch }
  })
}

/** When an incident ends, searches the server logs of all running brokers, since no step may have inspected them. */
export async function withLoggedTears(
  cluster: LogsCluster,
  ports: IncidentStores & { readonly hosts?: Hosts },
  assessment: Assessment,
): Promise<Assessment> {
  const { reading, incident } = assessment
  const { brokers, readAt } = reading.snapshot
  if (ports.hosts?.key == null || incident.progress.finishedAt?.getTime() !== readAt.getTime()) return assessment
  const disks = disksOnHosts(ports.hosts, reading, incident.progress)
  const running = brokers.filter(({ state }) => state === 'up')
  const events = (await Promise.all(running.map(({ id }) => loggedTearEvents(assessment, id, disks, cluster)))).flat()
  return withFindings(ports, assessment, events)
}
