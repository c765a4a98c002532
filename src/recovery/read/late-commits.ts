import type { Assessment } from '../../assessment/assessment.js'
import { isBeyondKnownTruncation } from '../../incident/consumers/reused-offsets.js'
import { outageOffsetsOf } from '../../incident/outcome/transaction-checks.js'
import type { GroupsReading } from '../../incident/state/group-events.js'
import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { byPartition, findPartition } from '../../kafka/cluster/partition-map.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, mayHideTopics, type PartitionState, partitionNamed } from '../../kafka/cluster/snapshot.js'
import { CONSUMERS_WITHIN_MS } from './read-consumer-impact.js'
import type { LoadedEnd, LogsCluster } from './tears.js'

// The groups of a partition are read while it is offline, because a commit can be the only trace of a lost log end. That
// fails if their coordinators are down too, so it is made up for once the partition has a leader again.
//
// Example: the only broker loses power, and returns with 40 of the 100 records of orders-0. No coordinator has answered
// meanwhile. A stopped group that is still at 80 then shows the loss, and has to be moved back.

/** The partitions that have a leader again, without deleted ones. Null if no reading has to be made up for. */
export function partitionsWithUnreadCommits({ incident, reading }: Assessment): PartitionState[] | null {
  const { ledAgain = [], groupsNotRead } = incident.progress
  const { partitions } = reading.snapshot
  const mayHaveGroups =
    mayHideTopics(reading.snapshot) || findPartition(partitions, { topic: OFFSETS_TOPIC, partition: 0 }) !== undefined
  const isIncomplete = groupsNotRead === undefined ? mayHaveGroups : groupsNotRead.length > 0
  if (ledAgain.length === 0 || !isIncomplete) return null
  return ledAgain
    .flatMap((led) => led.partitions.flatMap((name) => findPartition(partitions, partitionNamed(name)) ?? []))
    .filter(({ topic }) => !INTERNAL_TOPICS.has(topic))
}

/**
 * The ends with which these partitions came back from their outage, where a group has committed beyond the whole log.
 * They name no broker, because `observeGroups` records the loss when it compares the commits with them.
 */
export async function endsShownByLateCommits(
  cluster: LogsCluster,
  { incident }: Assessment,
  partitions: readonly PartitionState[],
  reading: GroupsReading,
): Promise<LoadedEnd[]> {
  const shortened = partitions.flatMap((partition) => {
    const { state, log, commits = [] } = reading.partitions.get(partition) ?? {}
    if (state === undefined || log == null) return []
    const isUnexplained = ({ offset }: { readonly offset: number }): boolean =>
      offset > log.logEndOffset && !isBeyondKnownTruncation(incident.progress, { ...partition, offset })
    return commits.some(isUnexplained) ? { state, offset: log.logEndOffset, brokers: [] } : []
  })
  if (shortened.length === 0) return []
  const states = shortened.map(({ state }) => state)
  const options = { durationMs: CONSUMERS_WITHIN_MS, history: true }
  const histories = byPartition(await cluster.readReplicaLogs(states, options).catch(() => []))
  // The log may have grown since its return, and its epochs show from where.
  return shortened.map((end) => {
    const log = reportedLog(histories.get(end.state)?.replicas.find(({ broker }) => broker === end.state.leader))
    return { ...end, offset: (log && outageOffsetsOf(log, end.state.leaderEpoch).at(-1)) ?? end.offset }
  })
}
