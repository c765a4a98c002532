import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { mayLackRecords } from '../ledger/ledger.js'
import { changed } from '../state/change-watched.js'
import type { Progress, UnseenElection } from '../state/progress.js'
import { isOfLog, lossListOf, unseenElectionOf } from '../state/unknown-loss-list.js'
import { isDuring, RECENT_MS, timesLedAgain } from './lifecycle.js'

/** How far the controllers' clocks may be ahead of this machine's. Without it, our own elections could pass for later ones. */
const CLOCK_SKEW_MS = 30_000

type Election = TopicPartition & Pick<UnseenElection, 'leader' | 'at'>

/**
 * The last unclean election of each partition, if it is recent and was not judged yet. Partitions with one replica are
 * skipped, since no other log can have been truncated.
 */
function newElectionsIn(
  { uncleanElections = [], partitions, readAt }: ClusterSnapshot,
  { electionsJudgedUntil }: Progress,
): (Election & { readonly state: PartitionState })[] {
  const since = Math.max(readAt.getTime() - RECENT_MS, electionsJudgedUntil?.getTime() ?? 0)
  const recent = uncleanElections.filter(({ at }) => at.getTime() > since)
  if (recent.length === 0) return []
  recent.sort((a, b) => a.at.getTime() - b.at.getTime())
  const last = new Map(recent.map((one) => [`${one.topicId} ${one.partition}`, one]))
  return partitions.flatMap((state) => {
    const { topic, topicId, partition, replicas } = state
    const election = last.get(`${topicId} ${partition}`)
    return election === undefined || replicas.length < 2
      ? []
      : { topic, partition, state, leader: election.leader, at: election.at }
  })
}

/**
 * Notes the unclean elections in the metadata log that happened while this program was not watching. Their cost is
 * recorded as unknown.
 *
 * Once every replica has truncated to the new leader, nothing else shows such an election. Example: broker 1 returns
 * with an empty disk and leads, brokers 2 and 3 follow, and the program first runs after that. All is in sync, and
 * every record is gone. Each election is judged only once: the incident state soon drops a partition that has lost
 * nothing, and its election would then look unseen.
 */
export function withUnseenElections(progress: Progress, snapshot: ClusterSnapshot): Progress {
  const elections = newElectionsIn(snapshot, progress)
  if (elections.length === 0) return progress
  const watched = new Map(progress.partitions.map((one) => [partitionName(one), one]))
  const ledAt = timesLedAgain(progress)
  const isAccountedFor = (election: Election): boolean => {
    const name = partitionName(election)
    const entry = watched.get(name)
    if (entry !== undefined && unseenElectionOf(entry) !== undefined) return false
    const wasWatched = entry !== undefined || election.at.getTime() <= (ledAt.get(name)?.getTime() ?? 0) + CLOCK_SKEW_MS
    return (wasWatched && isDuring(progress, election.at)) || (entry !== undefined && mayLackRecords(entry))
  }
  const unseen = elections.filter((election) => !isAccountedFor(election))
  return {
    ...progress,
    electionsJudgedUntil: new Date(elections.reduce((latest, { at }) => Math.max(latest, at.getTime()), 0)),
    partitions: changed(progress, unseen, (entry, { state, leader, at }) => ({
      ...entry,
      state: entry.state ?? state,
      unknownLosses: lossListOf([
        ...entry.unknownLosses.filter(isOfLog),
        { cause: 'unseenElection', broker: null, leader, at },
      ]),
    })),
  }
}

/** The unseen elections of this incident and of earlier ones that came after `since`, in ms since 1970. */
function unseenElectionsSince(since: number, progress: Progress): Election[] {
  return [...(progress.earlier ?? []), progress].flatMap(({ partitions }) =>
    partitions.flatMap((watched) => {
      const election = unseenElectionOf(watched)
      if (election === undefined || election.at.getTime() <= since) return []
      return { topic: watched.topic, partition: watched.partition, leader: election.leader, at: election.at }
    }),
  )
}

/** Whether a reading has found a new unseen election. That is an incident even if the cluster is healthy. */
export function hasNewUnseenElection(before: Progress, after: Progress): boolean {
  return unseenElectionsSince(before.electionsJudgedUntil?.getTime() ?? 0, after).length > 0
}

/** The unseen elections that are still recent. Null if the snapshot has no data about elections. */
export function recentUnseenElections(progress: Progress, snapshot: ClusterSnapshot): Election[] | null {
  if (snapshot.uncleanElections === undefined) return null
  return unseenElectionsSince(snapshot.readAt.getTime() - RECENT_MS, progress)
}
