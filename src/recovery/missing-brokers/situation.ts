import type { PartitionEvidence } from '../../cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isCountedOn,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../cluster/snapshot.js'
import { acceptableAsLeader } from '../planning/predicted-winner.js'
import { isEmptyLog, rankReplicas } from '../planning/rank.js'
import { type Alarm, forbidsStarts } from './alarm.js'
import { alarmsAndDoubts, logsDecide } from './alarms.js'
import { allEmptyBrokers, upAndInSyncWithNone } from './all-empty.js'
import { touchFindings } from './broker-alarms.js'
import { isWhollyLost } from './declarations.js'
import type { LedReading, UnsureLeaders } from './led-by-emptied.js'
import { NOTHING_REMEMBERED, type Remembered } from './remembered.js'
import { refillsOnStart, type SeenEmpty, seenEmptyAway, seenEmptyNames } from './seen-empty.js'
import type { ShownEmpty } from './sightings.js'
import { type StartAdvice, startAdviceCollector, startFindings } from './start-advice.js'
import { uncleanByController, uncleanTopics } from './unclean-elections.js'
import { cutByStart, type UnreadDisk } from './unread-disks.js'

/** What an operator must know of the whole cluster before anything is started or elected in any part of it. */
export interface Situation {
  /** The gravest first. */
  readonly alarms: readonly Alarm[]
  /** The brokers to start, in order; never one of `seenEmpty`. Empty while an alarm forbids starts. */
  readonly starts: readonly StartAdvice[]
  /** Topics that allow unclean elections, which may have one by what is advised (uncleanTopics), by name. */
  readonly uncleanTopics: readonly string[]
  /** Topics of offline partitions whose brokers allow no unclean election, and whose controllers may. By name. */
  readonly uncleanByController: readonly string[]
  /** Of the cluster: for addresses. */
  readonly brokers: ClusterSnapshot['brokers']
  /** Brokers that are down or fenced, and were up with empty logs before, of partitions that they may lead when they start. */
  readonly seenEmpty: readonly SeenEmpty[]
  /** Brokers that are down or fenced, whose emptied directories refill when they start: no danger any more. */
  readonly refills: readonly SeenEmpty[]
  /** Logs that elections left unread, and that the next start of their broker cuts: saved before it. By broker. */
  readonly unreadDisks: readonly UnreadDisk[]
  /** Everything that is remembered about the cluster. */
  readonly remembered: Remembered
  /** Leaders of which it is unknown whether their log was emptied. */
  readonly unsureLeaders: readonly UnsureLeaders[]
  /** Brokers none of whose logs has a record. */
  readonly emptyBrokers: ReadonlySet<number>
  readonly brokersUp: ReadonlySet<number>
  /** partitionName of offline partitions that no live replica could lead: they cannot be elected before some start. */
  readonly noneAlive: ReadonlySet<string>
  /** partitionName of those of which only empty logs were read: electing one would be the loss that is to be avoided. */
  readonly onlyEmpty: ReadonlySet<string>
}

type SituationContext = {
  readonly brokers: ReadonlyMap<number, BrokerState>
  readonly topicConfigs: ClusterSnapshot['topicConfigs']
}

export function situationContext({ brokers, topicConfigs }: ClusterSnapshot): SituationContext {
  return { brokers: new Map(brokers.map(({ id, state }) => [id, state])), topicConfigs }
}

/**
 * Whose logs have to be read to know the situation: those that decide what a start may do, those that are remembered with an empty log, and all of a broker
 * whose logs may all be empty.
 */
export function toReadForSituation(
  snapshot: ClusterSnapshot,
  { seenEmpty }: Pick<Remembered, 'seenEmpty'> = NOTHING_REMEMBERED,
): PartitionState[] {
  const context = situationContext(snapshot)
  const remembered = seenEmptyNames(seenEmpty)
  const maybeAllEmpty = upAndInSyncWithNone(snapshot.partitions, context.brokers)
  return snapshot.partitions.filter(
    (state) =>
      state.leader === null &&
      (logsDecide(state, context) ||
        state.replicas.some((id) => maybeAllEmpty.has(id)) ||
        (remembered.size > 0 && remembered.has(partitionName(state)))),
  )
}

/** What a situation follows from, beside the snapshot. */
export interface SituationReading {
  /** Of partitions without a leader: at least of toReadForSituation. */
  readonly offline: readonly PartitionEvidence[]
  readonly led: LedReading
  readonly remembered: Remembered
}

/** What is to be remembered follows from this. Pure. */
export function shownEmpty(snapshot: ClusterSnapshot, reading: SituationReading): ShownEmpty {
  const { alarms, unsure } = findingsOf(snapshot, reading)
  return { alarms, doubtful: doubtfulAmong(unsure) }
}

/** Those of which an empty log leads, or would, that may have been emptied. */
export function doubtfulAmong(unsure: readonly UnsureLeaders[]): readonly TopicPartition[] {
  return unsure.flatMap(({ why, partitions }) => (why === 'unread' ? [] : partitions))
}

function findingsOf(snapshot: ClusterSnapshot, { offline, led, remembered }: SituationReading) {
  const context = situationContext(snapshot)
  const touches = touchFindings(offline, context)
  const allEmpty = allEmptyBrokers(offline, snapshot.partitions, context.brokers)
  const found = alarmsAndDoubts(snapshot, { touches, offline, led, allEmpty, remembered }, context)
  return { context, ...found, emptyBrokers: new Set(allEmpty.keys()) }
}

/** Over every partition of the cluster, whatever was chosen. Pure. */
export function situationOf(snapshot: ClusterSnapshot, reading: SituationReading): Situation {
  const { offline, remembered } = reading
  const { context, alarms, unsure, emptyBrokers } = findingsOf(snapshot, reading)
  const read = new Map(offline.map((evidence) => [partitionName(evidence.state), evidence]))
  const advice = startAdviceCollector(context)
  const noneAlive = new Set<string>()
  const onlyEmpty = new Set<string>()
  const byController = new Set<string>()
  for (const state of snapshot.partitions) {
    if (state.leader !== null) continue
    const name = partitionName(state)
    if (uncleanByController(state, context, snapshot)) byController.add(state.topic)
    const evidence = read.get(name)
    const findings = startFindings(evidence ?? unreadEvidence(state, context, snapshot.readAt), context)
    advice.add(state, findings)
    const outlook = electionOutlook(state, evidence ?? null, context)
    if (outlook === 'onlyEmpty') onlyEmpty.add(name)
    if (outlook === 'noneAlive') noneAlive.add(name)
  }
  const seenEmpty = seenEmptyAway(remembered.seenEmpty, snapshot)
  const isLost = (broker: number): boolean =>
    remembered.declarations?.some((fact) => fact.broker === broker && isWhollyLost(fact)) === true
  return {
    alarms,
    uncleanTopics: uncleanTopics(unsure, snapshot, context),
    uncleanByController: [...byController].sort(),
    brokers: snapshot.brokers,
    starts: forbidsStarts(alarms) ? [] : advice.advice(new Set(seenEmpty.map(({ broker }) => broker))),
    seenEmpty,
    refills: refillsOnStart(remembered.seenEmpty, snapshot),
    unreadDisks: cutByStart(remembered.unreadDisks, snapshot).filter(({ broker }) => !isLost(broker)),
    remembered,
    unsureLeaders: unsure,
    emptyBrokers,
    brokersUp: new Set(snapshot.brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : []))),
    noneAlive,
    onlyEmpty,
  }
}

/** Whether someone could be elected before any start; `evidence` null: its logs were not read. */
function electionOutlook(
  state: PartitionState,
  evidence: PartitionEvidence | null,
  context: SituationContext,
): 'noneAlive' | 'onlyEmpty' | 'notRead' | 'somebody' {
  if (!state.replicas.some(acceptableAsLeader(state, context.brokers))) return 'noneAlive'
  if (evidence === null) return 'notRead'
  const { eligible } = rankReplicas(evidence, { ...context, strategy: 'rank' })
  // Frozen, late or refused: what they hold is unknown.
  if (eligible.length === 0) return 'notRead'
  return eligible.every(isEmptyLog) ? 'onlyEmpty' : 'somebody'
}

/** As if no log had been reported: enough where no broker that answers may become leader. */
function unreadEvidence(state: PartitionState, { brokers }: SituationContext, readAt: Date): PartitionEvidence {
  return {
    state,
    replicas: state.replicas.map((broker) => ({
      kind: 'notRead',
      broker,
      cause: brokers.get(broker) === 'fenced' ? 'fenced' : isCountedOn(brokers.get(broker)) ? 'connection' : 'down',
      reason: 'not asked for',
    })),
    readAt,
  }
}
