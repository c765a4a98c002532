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

/** What alarms follow from, beside the snapshot. */
export interface AlarmFindings {
  readonly touches: readonly TouchFinding[]
  readonly led: LedFindings
  /** Brokers none of whose logs has a record, with the partitions that were read. */
  readonly allEmpty: ReadonlyMap<number, readonly TopicPartition[]>
  readonly remembered: Pick<Remembered, 'seenEmpty' | 'wiped' | 'trouble' | 'declarations'>
}

/** One reading, and what the detectors find in it whatever is remembered. */
export interface Examined extends Pick<AlarmFindings, 'touches' | 'allEmpty'> {
  readonly snapshot: ClusterSnapshot
  readonly led: LedReading
  /** The logs of the partitions without a leader. */
  readonly offline: readonly PartitionEvidence[]
}

/** The alarms, and where it is unknown whether one is due. Pure. */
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
  const certain = doubtful.size === 0 ? touches : touches.filter((touch) => !doubtful.has(touch))
  const unmounted: typeof allEmpty = allEmpty.size > 0 && looksNew(snapshot, offline) ? new Map() : allEmpty
  const alarms = alarmsAmong(snapshot, { touches: certain, led: leaders, allEmpty: unmounted, remembered }, context)
  return { alarms, unsure: [...leaders.unsure, ...unsureOnStart([...doubtful])] }
}

/** What to shout about, the gravest first. */
export function alarmsAmong(
  snapshot: Pick<ClusterSnapshot, 'brokers' | 'partitions' | 'problems' | 'internalTopics'>,
  { touches: found, led, allEmpty, remembered }: AlarmFindings,
  context: Pick<PlanningContext, 'brokers' | 'topicConfigs'>,
): Alarm[] {
  const declared = declaredBrokers(remembered.declarations)
  const touches = withRemembered(found, remembered.seenEmpty, declared)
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
        // Said above, where that has it stopped already.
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
  const unclean = uncleanAlarm(touches.flatMap(uncleanFinding), { stopped, partitions: elected }, snapshot.brokers)
  const { trouble } = remembered
  return [
    ...quorum,
    ...(trouble === undefined ? [] : [{ code: 'memoryFails' as const, text: trouble, broker: null, partitions: [] }]),
    // Before any stop.
    ...(unclean === null ? [] : [unclean]),
    ...leading,
    ...harmful,
    ...nothing,
    ...unread,
    ...rememberedAlarms(remembered),
  ]
}

/** The alarms that last from one reading to the next. */
function rememberedAlarms({ wiped, declarations }: Pick<Remembered, 'wiped' | 'declarations'>): Alarm[] {
  return [...wipedAlarm(wiped), ...contradictionAlarms(declarations)]
}

/** The alarms once their reading is in the record, which may have shown a wipe or contradicted a declaration. */
export function withRememberedAlarms(alarms: readonly Alarm[], remembered: Remembered): Alarm[] {
  const others = alarms.filter(({ code }) => code !== 'wiped' && code !== 'declarationContradicted')
  return [...others, ...rememberedAlarms(remembered)]
}

function uncleanFinding({ topic, partition, effect, unclean }: TouchFinding): UncleanFinding[] {
  if (unclean === null) return []
  return [{ topic, partition, leaders: effect.kind === 'leads' ? [effect.broker] : effect.among, risk: unclean }]
}

/**
 * A winner that is remembered with an empty log, and whose log shows nothing older, was emptied, whatever was written to it since: its
 * newer epoch makes it look best. An empty one is no danger where every other replica was seen with nothing, too.
 */
function withRemembered(
  touches: readonly TouchFinding[],
  seen: readonly SeenEmpty[],
  { withoutRecords }: Declared,
): readonly TouchFinding[] {
  if (seen.length + withoutRecords.size === 0) return touches
  const seenEmpty = seenEmptyIndex(seen)
  const seenWithNothing = replicasWithNothing(seen)
  const hasNothing = (id: number, touch: TouchFinding): boolean => withoutRecords.has(id) || seenWithNothing(id, touch)
  return touches.map((touch): TouchFinding => {
    const { effect, mayHold } = touch
    const alone = effect.kind === 'leads' && effect.holds === 'nothing' && mayHold.every((id) => hasNothing(id, touch))
    if (alone) return { ...touch, harmful: false }
    if (touch.harmful || effect.kind !== 'leads' || !isSurelyEmpty(seenEmpty(effect.broker, touch))) return touch
    return { ...touch, harmful: true, effect: { ...effect, holds: 'nothing' } }
  })
}

function wipedAlarm(wiped: readonly WipedPartition[]): Alarm[] {
  if (wiped.length === 0) return []
  const partitions = wiped.map(({ topic, partition }) => ({ topic, partition }))
  return [{ code: 'wiped', text: wipedLine(wiped), broker: null, partitions }]
}
