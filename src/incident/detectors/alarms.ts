import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, type ClusterSnapshot, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { clusterContext, type PlanningContext } from '../../kafka/replication/planning-context.js'
import { counted } from '../../lib/text/wording.js'
import { type Alarm, brokersToStopForAlarms } from './alarm.js'
import { allLogsEmptyAlarmText, emptiedLeaderAlarmText, wipedAlarmText } from './alarm-lines.js'
import { looksLikeNewCluster } from './all-empty.js'
import {
  emptyOrShortLogMayLeadAlarms,
  emptyOrShortLogMayLeadAlarmText,
  type PredictedElection,
  possibleLeadersWithUnreadLogs,
} from './broker-alarms.js'
import { type BrokersByDeclaration, contradictedDeclarationAlarms, groupBrokersByDeclaration } from './declarations.js'
import { electionsOfMaybeUnwrittenLogs, possiblyEmptiedLeadersAfterStart } from './doubtful-touches.js'
import {
  type EmptiedLeaderEvidence,
  type EmptiedLeaderFindings,
  findEmptiedLeaders,
  type PossiblyEmptiedLeaders,
} from './led-by-emptied.js'
import type { RememberedFacts } from './remembered.js'
import {
  type BrokerSeenEmpty,
  isSurelyEmptied,
  rememberedEmptyReplicaLookup,
  seenEmptyLogLookup,
} from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import { costOfStopping } from './stopping-cost.js'
import { partitionsOpenToUncleanElection, type UncleanElectionRisk, uncleanElectionAlarm } from './unclean-elections.js'

/** The results of the detectors, from which the alarms are built. */
export interface DetectorResults {
  /** The predicted election of each offline partition in which a running broker may become leader. */
  readonly touches: readonly PredictedElection[]
  readonly led: EmptiedLeaderFindings
  /** The brokers whose read logs are all empty, each with its offline partitions whose leader epoch is above 0. */
  readonly allEmpty: ReadonlyMap<number, readonly TopicPartition[]>
  readonly remembered: Pick<RememberedFacts, 'seenEmpty' | 'wiped' | 'trouble' | 'declarations'>
}

/** One reading of the cluster, with the findings that do not depend on the incident state. */
export interface ReadingWithAlarmFindings extends Pick<DetectorResults, 'touches' | 'allEmpty'> {
  readonly snapshot: ClusterSnapshot
  readonly led: EmptiedLeaderEvidence
  /** The logs of the partitions without a leader. */
  readonly offline: readonly PartitionEvidence[]
}

/** Returns the alarms of a reading, and the leaders that may have been emptied but raise no alarm. It is pure. */
export function alarmsAndPossiblyEmptiedLeaders(
  { snapshot, touches, offline, led, allEmpty }: ReadingWithAlarmFindings,
  remembered: DetectorResults['remembered'],
): { readonly alarms: readonly Alarm[]; readonly unsure: readonly PossiblyEmptiedLeaders[] } {
  const context = clusterContext(snapshot)
  const leaders = findEmptiedLeaders(
    led,
    offline,
    context.brokers,
    remembered.seenEmpty,
    remembered.declarations,
    snapshot,
  )
  const doubtful = new Set(electionsOfMaybeUnwrittenLogs(touches, offline, snapshot, remembered.seenEmpty))
  const certain = doubtful.size === 0 ? touches : touches.filter((election) => !doubtful.has(election))
  const unmounted: typeof allEmpty = allEmpty.size > 0 && looksLikeNewCluster(snapshot, offline) ? new Map() : allEmpty
  const alarms = alarmsFromFindings(
    snapshot,
    { touches: certain, led: leaders, allEmpty: unmounted, remembered },
    context,
  )
  return { alarms, unsure: [...leaders.unsure, ...possiblyEmptiedLeadersAfterStart([...doubtful])] }
}

/** Turns the findings of the detectors into alarms, the most urgent first. */
export function alarmsFromFindings(
  snapshot: Pick<ClusterSnapshot, 'brokers' | 'partitions' | 'problems' | 'internalTopics'>,
  { touches: found, led, allEmpty, remembered }: DetectorResults,
  context: Pick<PlanningContext, 'brokers' | 'topicConfigs'>,
): Alarm[] {
  const declared = groupBrokersByDeclaration(remembered.declarations)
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
      text: emptiedLeaderAlarmText(one, { host: hosts.get(one.broker) ?? null, cost: cost(one.broker, ...one.cut) }),
      broker: one.broker,
      partitions: one.partitions,
      ...(one.cut.length === 0 ? {} : { alsoStop: one.cut }),
    }),
  )
  const toStop = brokersToStopForAlarms(leading)
  const harmful = emptyOrShortLogMayLeadAlarms(touches).map(
    (alarm): Alarm => ({
      code: alarm.empty ? 'emptyLogMayLead' : 'shorterLogMayLead',
      text: emptyOrShortLogMayLeadAlarmText(alarm, {
        host: hosts.get(alarm.broker) ?? null,
        // If an `emptyLogLeads` alarm already asks to stop this broker, that alarm has stated the cost.
        cost: toStop.has(alarm.broker) ? null : cost(alarm.broker),
      }),
      broker: alarm.broker,
      partitions: alarm.partitions,
    }),
  )
  const named = brokersToStopForAlarms([...leading, ...harmful])
  const nothing = [...allEmpty]
    .filter(([broker]) => !named.has(broker) && !declared.emptied.has(broker))
    .map(
      ([broker, partitions]): Alarm => ({
        code: 'allLogsEmpty',
        text: allLogsEmptyAlarmText(broker, hosts.get(broker) ?? null, partitions.length),
        broker,
        partitions,
      }),
    )
  const unread = [...possibleLeadersWithUnreadLogs(touches)].map(
    ([broker, partitions]): Alarm => ({
      code: 'unreadLogMayLead',
      text: `Broker ${broker} may become leader of ${counted(partitions.length, 'partition')} without a leader at any moment, and its logs were not read: it may wipe others. NOW read them (kafka-recovery replicas). Start no broker.`,
      broker,
      partitions: [...partitions].sort(byTopicPartition),
    }),
  )
  const stopped = brokersToStopForAlarms([...leading, ...harmful, ...nothing])
  const elected = stopped.size === 0 ? [] : partitionsOpenToUncleanElection(stopped, snapshot.partitions, context)
  const unclean = uncleanElectionAlarm(
    touches.flatMap(uncleanRiskOf),
    { stopped, partitions: elected },
    snapshot.brokers,
  )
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
function rememberedAlarms({ wiped, declarations }: Pick<RememberedFacts, 'wiped' | 'declarations'>): Alarm[] {
  return [...wipedAlarm(wiped), ...contradictedDeclarationAlarms(declarations)]
}

/**
 * Rebuilds the `wiped` and `declarationContradicted` alarms from the incident state. Call it after a reading has
 * updated that state, since the update may reveal a wipe or a wrong declaration.
 */
export function withRememberedAlarms(alarms: readonly Alarm[], remembered: RememberedFacts): Alarm[] {
  const others = alarms.filter(({ code }) => code !== 'wiped' && code !== 'declarationContradicted')
  return [...others, ...rememberedAlarms(remembered)]
}

function uncleanRiskOf({ topic, partition, effect, unclean }: PredictedElection): UncleanElectionRisk[] {
  if (unclean === null) return []
  return [{ topic, partition, leaders: effect.kind === 'leads' ? [effect.broker] : effect.among, risk: unclean }]
}

/** Corrects `harmful` in the predicted elections, using the remembered empty logs and the declarations. */
function correctedByRememberedLogs(
  touches: readonly PredictedElection[],
  seen: readonly BrokerSeenEmpty[],
  { withoutRecords }: BrokersByDeclaration,
): readonly PredictedElection[] {
  if (seen.length + withoutRecords.size === 0) return touches
  const seenEmpty = seenEmptyLogLookup(seen)
  const seenWithNothing = rememberedEmptyReplicaLookup(seen)
  const hasNothing = (id: number, election: PredictedElection): boolean =>
    withoutRecords.has(id) || seenWithNothing(id, election)
  return touches.map((election): PredictedElection => {
    const { effect, mayHold } = election
    // An empty leader truncates nothing if no other replica has a record either.
    const alone =
      effect.kind === 'leads' && effect.holds === 'nothing' && mayHold.every((id) => hasNothing(id, election))
    if (alone) return { ...election, harmful: false }
    if (election.harmful || effect.kind !== 'leads' || !isSurelyEmptied(seenEmpty(effect.broker, election)))
      return election
    // The predicted leader was seen with an emptied log. Any records that it has received since have a newer epoch, so
    // its log ranks as the best although it lacks the old records.
    return { ...election, harmful: true, effect: { ...effect, holds: 'nothing' } }
  })
}

function wipedAlarm(wiped: readonly WipedPartition[]): Alarm[] {
  if (wiped.length === 0) return []
  const partitions = wiped.map(({ topic, partition }) => ({ topic, partition }))
  return [{ code: 'wiped', text: wipedAlarmText(wiped), broker: null, partitions }]
}
