import type { Assessment } from '../../assessment/assessment.js'
import {
  CommitsAtPowerLoss,
  commitsToDate,
  isBeyondKnownTruncation,
  PRODUCER_RETRIES_MS,
  possibleTruncationsOf,
  truncationAfterCommit,
} from '../../incident/consumers/reused-offsets.js'
import { startOfIncident } from '../../incident/outcome/lifecycle.js'
import type { TornAt } from '../../incident/state/group-events.js'
import {
  coordinatingPartition,
  type LoggedCommit,
  OFFSETS_TOPIC,
  type PartitionOffset,
} from '../../kafka/cluster/consumers.js'
import { type CommitLogCluster, readLoggedCommits } from '../../kafka/cluster/coordinator-logs.js'
import { fetchableLogsOf } from '../../kafka/cluster/leader-batches.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { CONSUMERS_WITHIN_MS } from './read-consumer-impact.js'

/** How long before the incident a power loss is searched for. */
const BEFORE_INCIDENT_MS = 24 * 3_600_000

/**
 * Finds the truncations that only the times of a group's commits show (incident/consumers/reused-offsets.ts).
 * @param missingFrom the offsets from which the group has consumed records that no log has
 * @throws TransportError
 */
export async function findReusedOffsets(
  cluster: CommitLogCluster,
  { reading: { snapshot }, incident: { progress } }: Assessment,
  group: string,
  missingFrom: readonly PartitionOffset[],
): Promise<TornAt[]> {
  const coordinators = snapshot.partitions.filter(({ topic }) => topic === OFFSETS_TOPIC)
  const coordinator = coordinators[coordinatingPartition(group, coordinators.length)]
  if (coordinator === undefined) return []
  const since = new Date((startOfIncident(progress) ?? snapshot.readAt).getTime() - BEFORE_INCIDENT_MS)
  const commits = new CommitsAtPowerLoss(missingFrom)
  const wanted = { group, since, durationMs: CONSUMERS_WITHIN_MS }
  await readLoggedCommits(cluster, coordinator, wanted, (commit) => commits.add(commit))
  const consumed = snapshot.partitions.filter((state) => commits.in(state).length > 0)
  const logs = [...Map.groupBy(consumed, ({ leader }) => knownLeader(leader))].map(([leader, states]) =>
    leader === null ? [] : fetchableLogsOf(cluster, leader, states, CONSUMERS_WITHIN_MS),
  )
  const toDate = (await Promise.all(logs)).flat().flatMap(({ state, log }) =>
    log === null
      ? []
      : commitsToDate(possibleTruncationsOf(log, state.leaderEpoch), commits.in(state))
          .filter((commit) => !isBeyondKnownTruncation(progress, commit))
          .map((commit) => ({ ...commit, state, log })),
  )
  // A consumer commits all its partitions at once, so there are few different timestamps.
  const found = [...Map.groupBy(toDate, ({ timestamp }) => timestamp)].map(([timestamp, some]) =>
    truncationsAfter(cluster, timestamp, some),
  )
  return (await Promise.all(found)).flat()
}

/** The truncations that these commits, all of one time, have missed. */
async function truncationsAfter(
  cluster: CommitLogCluster,
  timestamp: number,
  commits: readonly (LoggedCommit & { readonly state: PartitionState; readonly log: ReplicaLog })[],
): Promise<TornAt[]> {
  const states = [...new Set(commits.map(({ state }) => state))]
  const newer = await cluster.leaderStarts(states, CONSUMERS_WITHIN_MS, new Date(timestamp))
  const maybeNewer = await cluster.leaderStarts(states, CONSUMERS_WITHIN_MS, new Date(timestamp - PRODUCER_RETRIES_MS))
  return commits.flatMap(({ topic, partition, state, log, offset: committed }) => {
    const truncation = truncationAfterCommit(possibleTruncationsOf(log, state.leaderEpoch), {
      committed,
      newer: newer.get(state)?.offset ?? log.logEndOffset,
      maybeNewer: maybeNewer.get(state)?.offset ?? log.logEndOffset,
    })
    return truncation === null ? [] : { topic, partition, state, ...truncation }
  })
}
