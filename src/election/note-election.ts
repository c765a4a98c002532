import type { Plan, PlannedPartition } from '../assessment/plan/plan.js'
import type { RememberedFactsStore } from '../incident/detectors/remembered.js'
import { rememberedEmptyReplicaLookup } from '../incident/detectors/seen-empty.js'
import { disksLeftUnread, type UnreadDisk, withoutUnreadLogsWhere } from '../incident/detectors/unread-disks.js'
import { keepFacts } from '../incident/incident-stores.js'
import { isAway } from '../kafka/cluster/replica-log.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { LEADER_LOST, type RecoveryReport } from './apply/outcome.js'

// A replica that is down during an election cannot be read, and may hold records that the new leader lacks. Its broker
// truncates them when it starts. This file records such "unread disks" in the incident state, so that they are saved
// before that start.

/** The disks that an election left unread. `problem` says why they could not be recorded, or is null. */
export interface KeptDisks {
  readonly disks: readonly UnreadDisk[]
  readonly problem: string | null
}

/**
 * Records the disks that a plan leaves unread, and then applies the plan. They are recorded first, because a killed run
 * may have elected without leaving a report. `apply` rejects only if nothing was sent, so the record is then withdrawn.
 * A failure to record them is reported later, by `recordElection`.
 */
export async function applyNotingDisks(
  memory: RememberedFactsStore,
  { clusterId, partitions: planned }: Plan,
  apply: () => Promise<RecoveryReport>,
): Promise<RecoveryReport> {
  await keepFacts(memory, clusterId, { type: 'electionPlanned', planned })
  try {
    return await apply()
  } catch (error) {
    await keepFacts(memory, clusterId, { type: 'electionEnded', planned, elected: [], emptied: [], report: null })
    throw error
  }
}

/**
 * Records an election's result in the incident state. It never rejects.
 * @param path the election's report, or null if that could not be written
 * @returns the disks that have to be saved before their broker starts
 */
export async function recordElection(
  memory: RememberedFactsStore,
  { clusterId, partitions: planned }: Plan,
  report: RecoveryReport,
  path: string | null,
): Promise<KeptDisks> {
  const elected = electedOf(planned, report)
  const leaders = new Map(
    report.outcome.filter(({ result }) => result === 'elected').map((done) => [partitionName(done), done.leader]),
  )
  // The partitions that this election has cost all their records.
  const emptied = planned.filter(
    (one) => one.loss.all === true && one.loss.atLeast > 0 && leaders.get(partitionName(one)) === one.designatedLeader,
  )
  const event = { type: 'electionEnded', planned, elected, emptied, report: path } as const
  const { seenEmpty, trouble = null } = await keepFacts(memory, clusterId, event)
  const disks = disksLeftUnread(elected, path, rememberedEmptyReplicaLookup(seenEmpty))
  return { disks: unavailableAmong(disks, planned), problem: trouble }
}

/**
 * Returns the partitions that this run has elected, or may have. If another replica than planned has become the leader,
 * it becomes the `designatedLeader`: the unavailable replicas will truncate to its log, whatever has elected it.
 */
export function electedOf(
  partitions: readonly PlannedPartition[],
  { outcome }: Pick<RecoveryReport, 'outcome'>,
): PlannedPartition[] {
  const leaders = new Map(
    outcome
      .filter(
        ({ result, code, leaderLog }) =>
          result === 'elected' ||
          result === 'unknown' ||
          code === LEADER_LOST ||
          code === 'otherLeader' ||
          // This log is set only if the run may have sent a write, and the partition then got a leader.
          leaderLog !== undefined,
      )
      .map((one) => [partitionName(one), one.leader]),
  )
  return partitions.flatMap((planned) => {
    const leader = leaders.get(partitionName(planned))
    if (leader === undefined) return []
    return leader === null || leader === planned.designatedLeader ? planned : { ...planned, designatedLeader: leader }
  })
}

/**
 * Drops the logs of replicas that were up, but could not be read, for example because they answered too late. Such a
 * replica follows the new leader at once, so there is no start before which to save it. The incident state still has
 * it, in case it goes down first. What remains are the logs of unavailable replicas.
 */
function unavailableAmong(disks: readonly UnreadDisk[], partitions: readonly PlannedPartition[]): UnreadDisk[] {
  const evidences = new Map(partitions.map(({ evidence }) => [partitionName(evidence.state), evidence]))
  return withoutUnreadLogsWhere(disks, (broker, one) => {
    const evidence = evidences.get(partitionName(one))
    const replica = evidence?.replicas.find((other) => other.broker === broker)
    const isOffline = evidence?.state.offlineReplicas.includes(broker) === true
    return replica?.kind === 'notRead' && !isOffline && !isAway(replica.cause)
  })
}
