import type { Plan, PlannedPartition } from '../assessment/plan/plan.js'
import type { RememberedFactsStore } from '../incident/detectors/remembered.js'
import { rememberedEmptyReplicaLookup } from '../incident/detectors/seen-empty.js'
import { disksLeftUnread, type UnreadDisk, withoutUnreadLogsWhere } from '../incident/detectors/unread-disks.js'
import { keepFacts } from '../incident/incident-stores.js'
import { isAway } from '../kafka/cluster/replica-log.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import type { RecoveryReport } from './apply/outcome.js'

/** What an election leaves unread, and one line where that cannot be kept. */
export interface KeptDisks {
  readonly disks: readonly UnreadDisk[]
  readonly problem: string | null
}

/**
 * Notes the disks that a plan leaves unread before it is applied: a killed run has perhaps elected, and leaves no report.
 * `apply` rejects only where nothing was sent. If the disks cannot be noted, `keepUnreadDisks` says so.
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
 * Notes an election's result. `path`: of its report; null: that could not be written. Never rejects.
 * @returns the disks that have to be saved before their broker starts
 */
export async function keepUnreadDisks(
  memory: RememberedFactsStore,
  { clusterId, partitions: planned }: Plan,
  report: RecoveryReport,
  path: string | null,
): Promise<KeptDisks> {
  const elected = electedOf(planned, report)
  const leaders = new Map(
    report.outcome.filter(({ result }) => result === 'elected').map((done) => [partitionName(done), done.leader]),
  )
  const emptied = planned.filter(
    (one) => one.loss.all === true && one.loss.atLeast > 0 && leaders.get(partitionName(one)) === one.designatedLeader,
  )
  const event = { type: 'electionEnded', planned, elected, emptied, report: path } as const
  const { seenEmpty, trouble = null } = await keepFacts(memory, clusterId, event)
  const disks = disksLeftUnread(elected, path, rememberedEmptyReplicaLookup(seenEmpty))
  return { disks: awayAmong(disks, planned), problem: trouble }
}

/** Of a plan, what got its leader by this run, or may have. Where Kafka elected another replica, that one is the `designatedLeader`. */
export function electedOf(
  partitions: readonly PlannedPartition[],
  { outcome }: Pick<RecoveryReport, 'outcome'>,
): PlannedPartition[] {
  const leaders = new Map(
    outcome
      .filter(({ result, leaderLog }) => result === 'elected' || result === 'unknown' || leaderLog !== undefined)
      .map((one) => [partitionName(one), one.leader]),
  )
  return partitions.flatMap((planned) => {
    const leader = leaders.get(partitionName(planned))
    if (leader === undefined) return []
    return leader === null || leader === planned.designatedLeader ? planned : { ...planned, designatedLeader: leader }
  })
}

/**
 * Those that only a start of their broker can cut. One that is up and did not answer in time follows the new leader at once; should it go down before, the
 * others that are remembered say so.
 */
function awayAmong(disks: readonly UnreadDisk[], partitions: readonly PlannedPartition[]): UnreadDisk[] {
  const evidences = new Map(partitions.map(({ evidence }) => [partitionName(evidence.state), evidence]))
  return withoutUnreadLogsWhere(disks, (broker, one) => {
    const evidence = evidences.get(partitionName(one))
    const replica = evidence?.replicas.find((other) => other.broker === broker)
    const isOffline = evidence?.state.offlineReplicas.includes(broker) === true
    return replica?.kind === 'notRead' && !isOffline && !isAway(replica.cause)
  })
}
