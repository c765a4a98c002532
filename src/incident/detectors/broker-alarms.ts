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
  effectOfReturn,
  effectOfTouch,
  isHarmful,
  type LeaderEffect,
  unwrittenLog,
} from '../../kafka/replication/return-effect.js'
import { addTo } from '../../lib/groups.js'
import { brokerList, brokerWithHost, count, counted } from '../../lib/text/wording.js'
import type { StoppingCost } from './stopping-cost.js'
import { uncleanRisk } from './unclean-elections.js'

type AlarmContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/** An alive broker that Kafka would make leader, with less than others hold, at the next touch: all its partitions together. */
export interface BrokerAlarm {
  readonly broker: number
  /** Ordered by topic, then partition. */
  readonly partitions: readonly TopicPartition[]
  /** It has an empty log of each of them. */
  readonly empty: boolean
  /** It led each of them last. */
  readonly ledLast: boolean
  /** Who would be truncated, by id. */
  readonly wipes: readonly number[]
  /** It leads only once one of these starts. Empty: at any moment. */
  readonly wokenBy: readonly number[]
}

/** What touching one partition would do, where someone alive may become its leader. */
export interface TouchFinding extends TopicPartition {
  readonly effect: Extract<LeaderEffect, { kind: 'leads' | 'unknown' }>
  /** It would lead with less than others hold. */
  readonly harmful: boolean
  /** The leader-to-be led it last. */
  readonly ledLast: boolean
  /** Brokers whose start does it: after an unclean stop they leave the ELR when they register. Empty: anything does, a timer too. */
  readonly wokenBy: readonly number[]
  /** Other replicas that may have records: those that were not read with an empty log. */
  readonly mayHold: readonly number[]
  /** The empty log with which it would lead, where no other that was reported has a record: perhaps nothing was ever written there. */
  readonly unwritten: ReplicaLog | null
  /** The topic allows unclean elections: whose records one may lose (uncleanRisk). Such a finding is an alarm of its own. */
  readonly unclean: readonly number[] | null
}

/** Null: it has a leader, or no live replica would become one. */
export function touchFinding(evidence: PartitionEvidence, context: AlarmContext): TouchFinding | null {
  const now = effectOfTouch(evidence, context)
  if (now.kind === 'leads' || now.kind === 'unknown') return findingOf(now, [], evidence, context)
  if (now.kind !== 'staysOffline') return null
  const woken = wokenLeader(evidence, context)
  return woken === null ? null : findingOf(woken.effect, woken.by, evidence, context)
}

/**
 * A live replica that becomes leader when a missing one starts which was killed: that one leaves the ELR as it registers, and then nothing stands before
 * the last known leader (measured on 4.4.0: test/kafka/emptied-leader.test.ts). Null: none, or it would lead with no less than others are known to hold.
 */
function wokenLeader(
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
    // What was in the ELR has all that was acknowledged, whether or not it was read.
    found = { ...effect, mayLose: [...new Set([...effect.mayLose, broker])].sort((a, b) => a - b) }
  }
  return found === null ? null : { effect: found, by }
}

function findingOf(
  effect: TouchFinding['effect'],
  wokenBy: readonly number[],
  evidence: PartitionEvidence,
  context: AlarmContext,
): TouchFinding {
  const { state } = evidence
  const unclean = uncleanRisk(effect, evidence, context)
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

/** One alarm for each such broker, the one with the most partitions first: what stands above everything on a screen. */
export function brokerAlarmsAmong(touches: readonly TouchFinding[]): BrokerAlarm[] {
  const found = new Map<number, Found>()
  for (const { topic, partition, effect, harmful, ledLast, wokenBy, mayHold } of touches) {
    if (effect.kind !== 'leads' || !harmful) continue
    const entry = found.get(effect.broker) ?? newFound()
    found.set(effect.broker, entry)
    entry.partitions.push({ topic, partition })
    // To an empty log each loses all that it has, whether or not it was read.
    for (const loser of effect.holds === 'nothing' ? mayHold : effect.mayLose) entry.wipes.add(loser)
    entry.empty &&= effect.holds === 'nothing'
    entry.ledLast &&= ledLast
    entry.anyMoment ||= wokenBy.length === 0
    for (const waker of wokenBy) entry.wokenBy.add(waker)
  }
  return [...found]
    .map(([broker, { partitions, wipes, empty, ledLast, wokenBy, anyMoment }]) => ({
      broker,
      partitions: partitions.sort(byTopicPartition),
      empty,
      ledLast,
      wipes: [...wipes].sort((a, b) => a - b),
      wokenBy: anyMoment ? [] : [...wokenBy].sort((a, b) => a - b),
    }))
    .sort((a, b) => b.partitions.length - a.partitions.length || a.broker - b.broker)
}

interface Found {
  readonly partitions: TopicPartition[]
  readonly wipes: Set<number>
  readonly wokenBy: Set<number>
  /** Some of them at any moment. */
  anyMoment: boolean
  empty: boolean
  ledLast: boolean
}

function newFound(): Found {
  return { partitions: [], wipes: new Set(), wokenBy: new Set(), anyMoment: false, empty: true, ledLast: true }
}

/** What the line says besides, where it is known. */
export interface BrokerAlarmDetails {
  readonly host: string | null
  readonly cost: StoppingCost | null
}

/** The danger, and what a stop would cost. It gives no order: the steps decide whether a stop is the way out. */
export function brokerAlarmLine(alarm: BrokerAlarm, { host, cost }: BrokerAlarmDetails): string {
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
  const price = cost === null ? '' : ` ${costText(cost)}`
  return `${brokerWithHost(broker, host)} is up with ${log} of ${names}${role}. ${when}, and then ${loss}.${price}`
}

/** What stopping these brokers costs, as the last part of an alarm. */
export function costText(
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

/**
 * Alive brokers that Kafka may make leader although their logs were not read, by id: whether that is an alarm is unknown, and
 * must be said as such.
 */
export function unreadLeadersAmong(touches: readonly TouchFinding[]): ReadonlyMap<number, readonly TopicPartition[]> {
  const found = new Map<number, TopicPartition[]>()
  for (const { topic, partition, effect, unclean } of touches) {
    if (unclean !== null) continue
    const unread =
      effect.kind === 'unknown'
        ? effect.among
        : effect.holds === 'ledLast' || effect.holds === 'unknown'
          ? [effect.broker]
          : []
    for (const broker of unread) addTo(found, broker, { topic, partition })
  }
  return new Map([...found].sort(([a], [b]) => a - b))
}
