import type { Assessment } from '../../assessment/assessment.js'
import {
  CommitsAtPowerLoss,
  commitsToDate,
  datableTearsIn,
  isBeyondKnownTruncation,
  PRODUCER_RETRIES_MS,
  tearAfterCommit,
} from '../../incident/consumers/reused-offsets.js'
import {
  coordinatingPartition,
  type LoggedCommit,
  OFFSETS_TOPIC,
  type PartitionOffset,
} from '../../kafka/cluster/consumers.js'
import { type CommitLogCluster, readLoggedCommits } from '../../kafka/cluster/coordinator-logs.js'
import { fetchableLogsOf } from '../../kafka/cluster/leader-batches.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { CONSUMERS_WITHIN_MS } from './read-consumer-impact.js'
import { type LoadedEnd, tearsSearchedSince } from './tears.js'

/** A commit, with the partition's state and what its leader's log shows. */
interface CommitInLog extends LoggedCommit {
  readonly state: PartitionState
  readonly possibleTears: readonly number[]
  readonly logEndOffset: number
}

/**
 * Finds the ends of torn logs that only the times of commits show (incident/consumers/reused-offsets.ts). `undated` are
 * the groups for which a read has failed, so that they may be beyond further ends.
 * @param groups for each group, the offsets from which it has consumed records that no log has
 * @throws TransportError
 */
export async function endsShownByCommitTimes(
  cluster: CommitLogCluster,
  assessment: Assessment,
  groups: readonly (readonly [string, readonly PartitionOffset[]])[],
): Promise<{ readonly ends: LoadedEnd[]; readonly undated: string[] }> {
  const { snapshot } = assessment.reading
  const ofGroups = await Promise.all(groups.map((group) => readCommitsAtPowerLoss(cluster, assessment, ...group)))
  const consumed = snapshot.partitions.filter((state) => ofGroups.some(({ commits }) => commits.in(state).length > 0))
  const logs = [...Map.groupBy(consumed, ({ leader }) => knownLeader(leader))].map(([leader, states]) =>
    leader === null
      ? states.map((state) => ({ state, log: null }))
      : fetchableLogsOf(cluster, leader, states, CONSUMERS_WITHIN_MS),
  )
  const unread: PartitionState[] = []
  const toDate = (await Promise.all(logs)).flat().flatMap(({ state, log }): CommitInLog[] => {
    if (log === null) {
      unread.push(state)
      return []
    }
    const possibleTears = datableTearsIn(log)
    return ofGroups
      .flatMap(({ commits }) => commitsToDate(possibleTears, commits.in(state)))
      .filter((commit) => !isBeyondKnownTruncation(assessment.incident.progress, commit))
      .map((commit) => ({ ...commit, state, possibleTears, logEndOffset: log.logEndOffset }))
  })
  // A consumer commits all its partitions at once, so there are few different timestamps.
  const found = await Promise.all(
    [...Map.groupBy(toDate, ({ timestamp }) => timestamp)].map(([timestamp, some]) =>
      endsMissedBy(cluster, timestamp, some),
    ),
  )
  const allUnread = unread.concat(found.flatMap((one) => one.unread))
  const undated = ofGroups.filter(
    ({ commits, isRead }) => !isRead || allUnread.some((state) => commits.in(state).length > 0),
  )
  return { ends: found.flatMap(({ ends }) => ends), undated: undated.map(({ group }) => group) }
}

async function readCommitsAtPowerLoss(
  cluster: CommitLogCluster,
  assessment: Assessment,
  group: string,
  missingFrom: readonly PartitionOffset[],
): Promise<{ readonly group: string; readonly commits: CommitsAtPowerLoss; readonly isRead: boolean }> {
  const coordinators = assessment.reading.snapshot.partitions.filter(({ topic }) => topic === OFFSETS_TOPIC)
  const coordinator = coordinators[coordinatingPartition(group, coordinators.length)]
  const commits = new CommitsAtPowerLoss(missingFrom)
  const wanted = { group, since: tearsSearchedSince(assessment), durationMs: CONSUMERS_WITHIN_MS }
  const isRead =
    coordinator !== undefined && (await readLoggedCommits(cluster, coordinator, wanted, (one) => commits.add(one)))
  return { group, commits, isRead }
}

/** The ends of the torn logs that these commits, all of one time, have missed. The in-sync replicas have the leader's log. */
async function endsMissedBy(
  cluster: CommitLogCluster,
  timestamp: number,
  commits: readonly CommitInLog[],
): Promise<{ readonly ends: LoadedEnd[]; readonly unread: PartitionState[] }> {
  const states = [...new Set(commits.map(({ state }) => state))]
  const newer = await cluster.leaderStarts(states, CONSUMERS_WITHIN_MS, new Date(timestamp))
  const maybeNewer = await cluster.leaderStarts(states, CONSUMERS_WITHIN_MS, new Date(timestamp - PRODUCER_RETRIES_MS))
  const unread: PartitionState[] = []
  const ends = commits.flatMap(({ state, possibleTears, logEndOffset, offset: committed }) => {
    const [first, earlier] = [newer.get(state), maybeNewer.get(state)]
    if (first === undefined || earlier === undefined) {
      unread.push(state)
      return []
    }
    const offset = tearAfterCommit(possibleTears, {
      committed,
      newer: Math.min(first.offset, logEndOffset),
      maybeNewer: Math.min(earlier.offset, logEndOffset),
    })
    return offset === null ? [] : { state, offset, brokers: state.isr }
  })
  return { ends, unread }
}
