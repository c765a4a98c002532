import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  isCountedOn,
  lastLeader,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import {
  effectOfElectionTrigger,
  effectOfReturn,
  isHarmful,
  type LeaderEffect,
  unwrittenLog,
} from '../../kafka/replication/return-effect.js'
import { addTo } from '../../lib/groups.js'
import { sortedIds } from '../../lib/sorted-ids.js'
import { brokerList, brokerWithHost, count, counted } from '../../lib/text/wording.js'
import type { StoppingCost } from './stopping-cost.js'
import { replicasAtRiskOfUncleanElection } from './unclean-elections.js'

type AlarmContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/** A running broker that the next election would make leader, although other replicas hold records that it lacks. */
export interface EmptyOrShortLogMayLeadAlarm {
  readonly broker: number
  readonly partitions: readonly TopicPartition[]
  /** Whether the broker's log is empty for every one of these partitions. */
  readonly empty: boolean
  /** Whether the broker was the last leader of every one of these partitions. */
  readonly ledLast: boolean
  /** The ids of the brokers that would truncate their logs. */
  readonly wipes: readonly number[]
  /** The brokers whose start would trigger the election. If there are none, it can happen at any moment. */
  readonly wokenBy: readonly number[]
}

/** What Kafka's next election would do to an offline partition in which a running broker may become leader. */
export interface PredictedElection extends TopicPartition {
  readonly effect: Extract<LeaderEffect, { kind: 'leads' | 'unknown' }>
  /** Whether the new leader would lack records that other replicas hold. It is false if `unclean` is set. */
  readonly harmful: boolean
  /** Whether the new leader was also the partition's last leader. */
  readonly ledLast: boolean
  /**
   * The brokers whose start would trigger the election. If the list is empty, the election can happen at any moment,
   * for example on a Kafka timer.
   */
  readonly wokenBy: readonly number[]
  /** The other replicas that may have records, which is all of them except those read with an empty log. */
  readonly mayHold: readonly number[]
  /**
   * The new leader's empty log if no replica has reported a record, and otherwise null. If it is set, the partition may
   * never have been written to.
   */
  readonly unwritten: ReplicaLog | null
  /** The replicas that may lose records in an unclean election, or null if none may. This risk has its own alarm. */
  readonly unclean: readonly number[] | null
}

/** Returns null if the partition has a leader, or if no running replica would become its leader. */
export function predictElection(evidence: PartitionEvidence, context: AlarmContext): PredictedElection | null {
  const now = effectOfElectionTrigger(evidence, context)
  if (now.kind === 'leads' || now.kind === 'unknown') return predictionOf(now, [], evidence, context)
  if (now.kind !== 'staysOffline') return null
  const woken = leaderAfterKilledBrokerStarts(evidence, context)
  return woken === null ? null : predictionOf(woken.effect, woken.by, evidence, context)
}

/**
 * Finds the running replica that becomes leader when a killed ELR member starts. The killed broker leaves the ELR as it
 * registers, and Kafka then elects the last known leader (measured on 4.4.0: test/real-brokers/emptied-leader.test.ts).
 * Example: the ELR is [2], broker 2 was killed with 13 records, and the last known leader 1 is up with an empty log.
 * Starting broker 2 elects broker 1, and broker 2 truncates to 0. Returns null if no such election can do harm.
 */
function leaderAfterKilledBrokerStarts(
  evidence: PartitionEvidence,
  context: AlarmContext,
): { readonly effect: Extract<LeaderEffect, { kind: 'leads' }>; readonly by: readonly number[] } | null {
  const { state } = evidence
  const by: number[] = []
  let found: Extract<LeaderEffect, { kind: 'leads' }> | null = null
  for (const broker of state.elr ?? []) {
    if (isCountedOn(context.brokers.get(broker))) continue
    const effect = effectOfReturn(evidence, { broker, stop: 'unclean', disk: 'old' }, context)
    if (effect.kind !== 'leads' || effect.broker === broker) continue
    const unread = effect.holds === 'ledLast' || effect.holds === 'unknown'
    if (!unread && !isHarmful(effect, evidence)) continue
    by.push(broker)
    // An ELR member has every committed record, so it is at risk even if its log was not read.
    found = { ...effect, mayLose: sortedIds([...effect.mayLose, broker]) }
  }
  return found === null ? null : { effect: found, by }
}

function predictionOf(
  effect: PredictedElection['effect'],
  wokenBy: readonly number[],
  evidence: PartitionEvidence,
  context: AlarmContext,
): PredictedElection {
  const { state } = evidence
  const unclean = replicasAtRiskOfUncleanElection(effect, evidence, context)
  const leaders = effect.kind === 'leads' ? [effect.broker] : []
  return {
    topic: state.topic,
    partition: state.partition,
    effect,
    harmful: unclean === null && isHarmful(effect, evidence),
    ledLast: effect.kind === 'leads' && lastLeader(state) === effect.broker,
    wokenBy,
    mayHold: evidence.replicas
      .filter((log) => !leaders.includes(log.broker) && !(log.kind === 'read' && isEmptyLog(log)))
      .map(({ broker }) => broker),
    unwritten: unwrittenLog(effect, evidence),
    unclean,
  }
}

/** Groups the harmful elections into one alarm for each new leader. The one with the most partitions is first. */
export function emptyOrShortLogMayLeadAlarms(elections: readonly PredictedElection[]): EmptyOrShortLogMayLeadAlarm[] {
  const harmful = elections.flatMap(({ effect, ...one }) =>
    effect.kind === 'leads' && one.harmful ? { ...one, ...effect } : [],
  )
  return [...Map.groupBy(harmful, ({ broker }) => broker)]
    .map(([broker, own]) => ({
      broker,
      partitions: own.map(({ topic, partition }) => ({ topic, partition })).sort(byTopicPartition),
      empty: own.every(({ holds }) => holds === 'nothing'),
      ledLast: own.every(({ ledLast }) => ledLast),
      // Under an empty leader, every other replica loses all of its records, whether or not its log was read.
      wipes: sortedIds(own.flatMap(({ holds, mayHold, mayLose }) => (holds === 'nothing' ? mayHold : mayLose))),
      wokenBy: own.some(({ wokenBy }) => wokenBy.length === 0) ? [] : sortedIds(own.flatMap(({ wokenBy }) => wokenBy)),
    }))
    .sort((a, b) => b.partitions.length - a.partitions.length || a.broker - b.broker)
}

/** Details that the alarm text includes if they are known. */
export interface EmptyOrShortLogMayLeadAlarmDetails {
  readonly host: string | null
  readonly cost: StoppingCost | null
}

/** Describes the danger and the cost of a stop. It does not ask for a stop, since the recovery steps decide that. */
export function emptyOrShortLogMayLeadAlarmText(
  alarm: EmptyOrShortLogMayLeadAlarm,
  { host, cost }: EmptyOrShortLogMayLeadAlarmDetails,
): string {
  const { broker, partitions, empty, ledLast, wipes, wokenBy } = alarm
  const log = empty ? 'an EMPTY log' : 'a SHORTER log'
  const names = partitions.length === 1 ? partitions.map(partitionName).join() : counted(partitions.length, 'partition')
  const role = ledLast ? ', which it led last' : ''
  const when =
    wokenBy.length === 0
      ? 'It may become leader at any moment'
      : `When ${brokerList(wokenBy)} ${wokenBy.length === 1 ? 'starts' : 'start'}, broker ${broker} may become leader`
  const losers = wipes.length === 0 ? 'the unread replicas' : brokerList(wipes)
  const [deletes, copies] = wipes.length === 1 ? ['deletes', 'its records'] : ['delete', 'their records']
  const loss = `${losers} ${deletes} ${empty ? copies : 'what that log lacks'}`
  const price = cost === null ? '' : ` ${stoppingCostText(cost)}`
  return `${brokerWithHost(broker, host)} is up with ${log} of ${names}${role}. ${when}, and then ${loss}.${price}`
}

/** The closing sentences of an alarm, which say what stopping these brokers costs. */
export function stoppingCostText(
  { offline, underMinIsr, minIsrUnknown }: StoppingCost,
  brokers: readonly number[] = [],
): string {
  const them = brokers.length > 1 ? 'them' : 'it'
  if (offline + underMinIsr === 0 && !minIsrUnknown) {
    return `Stopping ${them} takes no other partition offline or below min ISR.`
  }
  const more =
    offline === 0 ? 'no more partitions' : `${count(offline)} more ${offline === 1 ? 'partition' : 'partitions'}`
  const below = underMinIsr === 0 ? '' : ` and ${count(underMinIsr)}${minIsrUnknown ? ' or more' : ''} below min ISR`
  const until = offline + underMinIsr === 0 ? '' : ` until ${brokers.length > 1 ? 'they return' : 'it returns'}`
  const unknown = underMinIsr === 0 && minIsrUnknown ? ' How many fall below min ISR is unknown.' : ''
  return `Stopping ${them} takes ${more} offline${below}${until}.${unknown}`
}

/** Finds the running brokers that Kafka may elect with unread logs, except where the unclean election alarm applies. */
export function possibleLeadersWithUnreadLogs(
  elections: readonly PredictedElection[],
): ReadonlyMap<number, readonly TopicPartition[]> {
  const found = new Map<number, TopicPartition[]>()
  for (const { topic, partition, effect, unclean } of elections) {
    if (unclean !== null) continue
    if (effect.kind === 'unknown') {
      for (const broker of effect.among) addTo(found, broker, { topic, partition })
    } else if (effect.holds === 'ledLast' || effect.holds === 'unknown') {
      addTo(found, effect.broker, { topic, partition })
    }
  }
  return new Map([...found].sort(([a], [b]) => a - b))
}
