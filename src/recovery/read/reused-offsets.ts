import type { Assessment } from '../../assessment/assessment.js'
import {
  isBeyondKnownTruncation,
  PRODUCER_RETRIES_MS,
  truncationAfterCommit,
} from '../../incident/consumers/reused-offsets.js'
import type { TornAt } from '../../incident/state/group-events.js'
import { coordinatingPartition, OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { type CommitLogCluster, type LoggedCommit, readLoggedCommits } from '../../kafka/cluster/coordinator-logs.js'
import { fetchableLogsOf } from '../../kafka/cluster/leader-batches.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { CONSUMERS_WITHIN_MS } from './read-consumer-impact.js'

/** A truncation from longer before the incident is not its business, and groups must not be moved back that far. */
const BEFORE_INCIDENT_MS = 24 * 3_600_000

/**
 * Finds the truncations that only the times of a stopped group's commits show (incident/consumers/reused-offsets.ts).
 * Those times are the timestamps of the group's records in __consumer_offsets. @throws TransportError
 */
export async function findReusedOffsets(
  cluster: CommitLogCluster,
  { reading: { snapshot }, incident: { progress } }: Assessment,
  group: string,
): Promise<TornAt[]> {
  const coordinators = snapshot.partitions.filter(({ topic }) => topic === OFFSETS_TOPIC)
  const coordinator = coordinators[coordinatingPartition(group, coordinators.length)]
  if (coordinator === undefined) return []
  // An incident's id is the time at which it began.
  const since = new Date(new Date(progress.id ?? snapshot.readAt).getTime() - BEFORE_INCIDENT_MS)
  const logged = await readLoggedCommits(cluster, coordinator, group, since, CONSUMERS_WITHIN_MS)
  const commits = logged.flatMap((commit) => {
    const state = findPartition(snapshot.partitions, commit)
    return state === undefined || isBeyondKnownTruncation(progress, commit) ? [] : { ...commit, state }
  })
  const byLeader = [...Map.groupBy(commits, ({ state }) => knownLeader(state.leader))]
  const found = await Promise.all(
    byLeader.map(([leader, some]) => (leader === null ? [] : findOn(cluster, leader, some))),
  )
  return found.flat()
}

async function findOn(
  cluster: CommitLogCluster,
  leader: number,
  commits: readonly (LoggedCommit & { readonly state: PartitionState })[],
): Promise<TornAt[]> {
  const states = commits.map(({ state }) => state)
  const logs = byPartition(await fetchableLogsOf(cluster, leader, states, CONSUMERS_WITHIN_MS))
  const readable = commits.flatMap((commit) => {
    const log = logs.get(commit)?.log ?? null
    return log === null ? [] : { ...commit, log }
  })
  // A consumer commits all its partitions at once, so there are few different timestamps.
  const found = [...Map.groupBy(readable, ({ timestamp }) => timestamp)].map(async ([timestamp, some]) => {
    const asked = some.map(({ state }) => state)
    const newer = await cluster.leaderStarts(asked, CONSUMERS_WITHIN_MS, new Date(timestamp))
    const maybeNewer = await cluster.leaderStarts(asked, CONSUMERS_WITHIN_MS, new Date(timestamp - PRODUCER_RETRIES_MS))
    return some.flatMap(({ topic, partition, state, log, offset: committed }) => {
      const truncation = truncationAfterCommit(log, {
        committed,
        newer: newer.get(state)?.offset ?? log.logEndOffset,
        maybeNewer: maybeNewer.get(state)?.offset ?? log.logEndOffset,
      })
      return truncation === null ? [] : { topic, partition, state, ...truncation }
    })
  })
  return (await Promise.all(found)).flat()
}
