import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, type ClusterSnapshot, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { clusterContext, type PlanningContext } from '../../kafka/replication/planning-context.js'
import { counted } from '../../lib/text/wording.js'
import { type Alarm, alarmedBrokers } from './alarm.js'
import { allEmptyLine, emptyLeaderLine, wipedLine } from './alarm-lines.js'
import { looksNew } from './all-empty.js'
import { brokerAlarmLine, brokerAlarmsAmong, type TouchFinding, unreadLeadersAmong } from './broker-alarms.js'
import { contradictionAlarms, type Declared, declaredBrokers } from './declarations.js'
import { doubtfulTouches, unsureOnStart } from './doubtful-touches.js'
import { type LedFindings, type LedReading, ledFindings, type UnsureLeaders } from './led-by-emptied.js'
import type { Remembered } from './remembered.js'
import { isSurelyEmpty, replicasWithNothing, type SeenEmpty, seenEmptyIndex } from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import { costOfStopping } from './stopping-cost.js'
import { maybeElectedUncleanly, type UncleanFinding, uncleanAlarm } from './unclean-elections.js'

/** The results of the detectors, from which the alarms are built. */
export interface AlarmFindings {
  /** The predicted election of each offline partition in which a running broker may become leader. */
  readonly touches: readonly TouchFinding[]
  readonly led: LedFindings
  /** The brokers whose logs are all empty, each with the partitions that were read on it. */
  readonly allEmpty: ReadonlyMap<number, readonly TopicPartition[]>
  readonly remembered: Pick<Remembered, 'seenEmpty' | 'wiped' | 'trouble' | 'declarations'>
}

/** One reading of the cluster, with the findings that do not depend on the incident state. */
export interface Examined extends Pick<AlarmFindings, 'touches' | 'allEmpty'> {
  readonly snapshot: ClusterSnapshot
  readonly led: LedReading
  /** The logs of the partitions without a leader. */
  readonly offline: readonly PartitionEvidence[]
}

/** Returns the alarms of a reading, and the leaders that may have been emptied but raise no alarm. It is pure. */
export function alarmsAndDoubts(
  { snapshot, touches, offline, led, allEmpty }: Examined,
  remembered: AlarmFindings['remembered'],
): { readonly alarms: readonly Alarm[]; readonly unsure: readonly UnsureLeaders[] } {
  const context = clusterContext(snapshot)
  const leaders = ledFindings(
    led,
    offline,
    context.brokers,
    remembered.seenEmpty,
    remembered.declarations,
    snapshot.controllers,
  )
  const doubtful = new Set(doubtfulTouches(touches, offline, snapshot, remembered.seenEmpty))
  const certain = doubtful.size === 0 ? touches : touches.filter((election) => !doubtful.has(election))
  const unmounted: typeof allEmpty = allEmpty.size > 0 && looksNew(snapshot, offline) ? new Map() : allEmpty
  const alarms = alarmsAmong(snapshot, { touches: certain, led: leaders, allEmpty: unmounted, remembered }, context)
  return { alarms, unsure: [...leaders.unsure, ...unsureOnStart([...doubtful])] }
}

/** Turns the findings of the detectors into alarms, the most urgent first. */
export function alarmsAmong(
  snapshot: Pick<ClusterSnapshot, 'brokers' | 'partitions' | 'problems' | 'internalTopics'>,
  { touches: found, led, allEmpty, remembered }: AlarmFindings,
  context: Pick<PlanningContext, 'brokers' | 'topicConfigs'>,
): Alarm[] {
  const declared = declaredBrokers(remembered.declarations)
  const touches = correctedByRememberedLogs(found, remembered.seenEmpty, declared)
  const hosts = new Map(snapshot.brokers.map(({ id, host }) => [id, host]))
  const cost = (...brokers: readonly number[]) =>
    costOfStopping(new Set(brokers), snapshot.partitions, context.topicConfigs)
  const quorum = snapshot.problems
    .filter(({ code }) => code === 'noQuorum')
    .map(({ text, broker }): Alarm => ({ code: 'noQuorum', text, broker, partitions: [] }))

  const leading = led.emptied.map(
    (one): Alarm => ({
      code: 'emptyLogLeads',
      text: emptyLeaderLine(one, { host: hosts.get(one.broker) ?? null, cost: cost(one.broker, ...one.cut) }),
      broker: one.broker,
      partitions: one.partitions,
      ...(one.cut.length === 0 ? {} : { alsoStop: one.cut }),
    }),
  )
  const toStop = alarmedBrokers(leading)
  const harmful = brokerAlarmsAmong(touches).map(
    (alarm): Alarm => ({
      code: alarm.empty ? 'emptyLogMayLead' : 'shorterLogMayLead',
      text: brokerAlarmLine(alarm, {
        host: hosts.get(alarm.broker) ?? null,
        // If an `emptyLogLeads` alarm already asks to stop this broker, that alarm has stated the cost.
        cost: toStop.has(alarm.broker) ? null : cost(alarm.broker),
      }),
      broker: alarm.broker,
      partitions: alarm.partitions,
    }),
  )
  const named = alarmedBrokers([...leading, ...harmful])
  const nothing = [...allEmpty]
    .filter(([broker]) => !named.has(broker) && !declared.emptied.has(broker))
    .map(
      ([broker, partitions]): Alarm => ({
        code: 'allLogsEmpty',
        text: allEmptyLine(broker, hosts.get(broker) ?? null, partitions.length),
        broker,
        partitions,
      }),
    )
  const unread = [...unreadLeadersAmong(touches)].map(
    ([broker, partitions]): Alarm => ({
      code: 'unreadLogMayLead',
      text: `Broker ${broker} may become leader of ${counted(partitions.length, 'partition')} without a leader at any moment, and its logs were not read: it may wipe others. NOW read them (kafka-recovery replicas). Start no broker.`,
      broker,
      partitions: [...partitions].sort(byTopicPartition),
    }),
  )
  const stopped = alarmedBrokers([...leading, ...harmful, ...nothing])
  const elected = stopped.size === 0 ? [] : maybeElectedUncleanly(stopped, snapshot.partitions, context)
  const unclean = uncleanAlarm(touches.flatMap(uncleanRiskOf), { stopped, partitions: elected }, snapshot.brokers)
  const { trouble } = remembered
  return [
    ...quorum,
    ...(trouble === undefined ? [] : [{ code: 'memoryFails' as const, text: trouble, broker: null, partitions: [] }]),
    // Unclean election must be switched off before any broker is stopped, so this alarm precedes those below.
    ...(unclean === null ? [] : [unclean]),
    ...leading,
    ...harmful,
    ...nothing,
    ...unread,
    ...rememberedAlarms(remembered),
  ]
}

/** The alarms that come from the incident state, and therefore last from one reading to the next. */
function rememberedAlarms({ wiped, declarations }: Pick<Remembered, 'wiped' | 'declarations'>): Alarm[] {
  return [...wipedAlarm(wiped), ...contradictionAlarms(declarations)]
}

/** Refreshes the alarms after a reading is stored, since storing it may reveal a wipe or a wrong declaration. */
export function withRememberedAlarms(alarms: readonly Alarm[], remembered: Remembered): Alarm[] {
  const others = alarms.filter(({ code }) => code !== 'wiped' && code !== 'declarationContradicted')
  return [...others, ...rememberedAlarms(remembered)]
}

function uncleanRiskOf({ topic, partition, effect, unclean }: TouchFinding): UncleanFinding[] {
  if (unclean === null) return []
  return [{ topic, partition, leaders: effect.kind === 'leads' ? [effect.broker] : effect.among, risk: unclean }]
}

/** Corrects the predicted elections with what the incident state remembers about empty logs. */
function correctedByRememberedLogs(
  touches: readonly TouchFinding[],
  seen: readonly SeenEmpty[],
  { withoutRecords }: Declared,
): readonly TouchFinding[] {
  if (seen.length + withoutRecords.size === 0) return touches
  const seenEmpty = seenEmptyIndex(seen)
  const seenWithNothing = replicasWithNothing(seen)
  const hasNothing = (id: number, election: TouchFinding): boolean =>
    withoutRecords.has(id) || seenWithNothing(id, election)
  return touches.map((election): TouchFinding => {
    const { effect, mayHold } = election
    // An empty leader truncates nothing if no other replica has a record either.
    const alone =
      effect.kind === 'leads' && effect.holds === 'nothing' && mayHold.every((id) => hasNothing(id, election))
    if (alone) return { ...election, harmful: false }
    if (election.harmful || effect.kind !== 'leads' || !isSurelyEmpty(seenEmpty(effect.broker, election)))
      return election
    // The winner was seen emptied. Records written since then have a newer epoch, so its log only appears to be best.
    return { ...election, harmful: true, effect: { ...effect, holds: 'nothing' } }
  })
}

function wipedAlarm(wiped: readonly WipedPartition[]): Alarm[] {
  if (wiped.length === 0) return []
  const partitions = wiped.map(({ topic, partition }) => ({ topic, partition }))
  return [{ code: 'wiped', text: wipedLine(wiped), broker: null, partitions }]
}
