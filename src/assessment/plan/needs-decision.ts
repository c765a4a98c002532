import { passedOverBrokerOf } from '../../incident/origin/log-origin.js'
import type { PartitionEvidence, ReplicaLog, ReplicaNotRead } from '../../kafka/cluster/replica-log.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { diskLogsOf } from '../../kafka/replication/loss.js'
import type { AcceptableCode, PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader } from '../../kafka/replication/predicted-winner.js'
import { isEmptyLog, type Ranking } from '../../kafka/replication/rank.js'
import { brokerList, count } from '../../lib/text/wording.js'

/** A reason not to choose automatically, which the operator can overrule. */
export interface Doubt {
  readonly code: AcceptableCode
  /** The doubt in one line. */
  readonly reason: string
}

/** Every doubt about electing `chosen`, in the order in which they are named: empty, unread, unknownEpoch, contested. */
export function doubtsAbout(
  chosen: ReplicaLog,
  evidence: PartitionEvidence,
  ranking: Ranking,
  loss: Loss,
  context: Pick<PlanningContext, 'brokers' | 'emptyBrokers'>,
): Doubt[] {
  return [
    ...emptyDoubt(chosen, evidence, ranking, context),
    ...unreadDoubt(evidence, context),
    ...unknownEpochDoubt(chosen, ranking),
    ...contestedDoubt(chosen, ranking, loss),
  ]
}

/**
 * An empty leader makes every other replica truncate its whole log, so electing one is in doubt, with two exceptions:
 * the partition seems never to have been written to, or all its logs were read and are empty. Even those empty logs are
 * in doubt if they suggest an unmounted disk, as on a broker that has no record of any partition.
 */
function emptyDoubt(
  chosen: ReplicaLog,
  evidence: PartitionEvidence,
  { eligible }: Ranking,
  { emptyBrokers }: Pick<PlanningContext, 'emptyBrokers'>,
): Doubt[] {
  if (!isEmptyLog(chosen)) return []
  const { state, replicas, seemsUnwritten } = evidence
  const onDisks = diskLogsOf({ replicas }).flatMap(({ log, isWhole }) => (isWhole || !isEmptyLog(log) ? log : []))
  const logs = [...eligible, ...onDisks]
  const allEmpty = logs.length === state.replicas.length && logs.every(isEmptyLog)
  const unmounted = eligible.flatMap(({ broker }) => (emptyBrokers.has(broker) ? [broker] : []))
  if (allEmpty && unmounted.length > 0) {
    const has = unmounted.length === 1 ? 'has' : 'have'
    return [
      {
        code: 'empty',
        reason: `every log of it is empty, and ${brokerList(unmounted)} ${has} no record of any partition: mount the original disks first`,
      },
    ]
  }
  if (seemsUnwritten) return []
  if (allEmpty) {
    const passedOver = passedOverBrokerOf(evidence)
    if (passedOver === null) return []
    const reason = `every log of it is empty, and broker ${passedOver} runs without the directory that held it: check its volumes and log.dirs first`
    return [{ code: 'empty', reason }]
  }
  const records = logs.filter((log) => !isEmptyLog(log)).map(({ broker }) => broker)
  const unread = state.replicas.filter((id) => !logs.some(({ broker }) => broker === id))
  const doubt = diskLogsOf({ replicas }).some(({ log }) => unread.includes(log.broker))
    ? 'may have held records'
    : `${unread.length === 1 ? 'was' : 'were'} not read and may hold records`
  const danger = records.length > 0 ? `${brokerList(records)} would lose all records` : `${brokerList(unread)} ${doubt}`
  return [{ code: 'empty', reason: `the log of broker ${chosen.broker} is empty; ${danger}` }]
}

/** The replicas that the cluster reports as alive and online, but whose logs could not be read, or not in time. */
export function unreadReplicas(
  { state, replicas }: PartitionEvidence,
  { brokers }: Pick<PlanningContext, 'brokers'>,
): ReplicaNotRead[] {
  const acceptable = acceptableAsLeader(state, brokers)
  return replicas.filter(
    (replica): replica is ReplicaNotRead =>
      replica.kind === 'notRead' &&
      // A broker reports its failed log directory before the metadata shows the replica as offline.
      replica.cause !== 'offlineLogDir' &&
      acceptable(replica.broker),
  )
}

function unreadDoubt(evidence: PartitionEvidence, context: Pick<PlanningContext, 'brokers'>): Doubt[] {
  const unread = unreadReplicas(evidence, context)
  if (unread.length === 0) return []
  const named = unread.map(({ reason }) => reason).join('; ')
  return [
    {
      code: 'unread',
      reason: `the log of ${brokerList(unread.map(({ broker }) => broker))}, alive and online, could not be read: ${named}`,
    },
  ]
}

function unknownEpochDoubt(chosen: ReplicaLog, { eligible }: Ranking): Doubt[] {
  const longer = eligible.filter(
    (log) =>
      log.broker !== chosen.broker &&
      !isEmptyLog(log) &&
      log.lastWrittenEpoch.kind === 'unknown' &&
      log.logEndOffset > chosen.logEndOffset,
  )
  return longer.length === 0
    ? []
    : [
        {
          code: 'unknownEpoch',
          reason: `${longer.map((log) => `the log of broker ${log.broker} ends at ${count(log.logEndOffset)}`).join(', ')}, after that of broker ${chosen.broker} (${count(chosen.logEndOffset)}), and its leader epochs are unknown`,
        },
      ]
}

/** An election is contested if an eligible replica would lose more than half of its offsets. */
function contestedDoubt(chosen: ReplicaLog, { eligible }: Ranking, { perReplica }: Loss): Doubt[] {
  const wiped = perReplica.flatMap(({ broker, offsets }) => {
    const log = eligible.find((candidate) => candidate.broker === broker)
    if (log === undefined || offsets === null) return []
    const held = log.logEndOffset - log.logStartOffset
    return offsets > held - offsets
      ? [`broker ${broker} would lose ${count(offsets)} of its ${count(held)} offsets`]
      : []
  })
  return wiped.length === 0
    ? []
    : [{ code: 'contested', reason: `if broker ${chosen.broker} leads, ${wiped.join(', ')}` }]
}
