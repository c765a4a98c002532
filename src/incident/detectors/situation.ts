import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { runAtOnce } from '../../lib/slices.js'
import { type Alarm, forbidsStarts } from './alarm.js'
import { alarmsAndDoubts, logsDecide, rememberedAlarms } from './alarms.js'
import { upAndInSyncWithNone } from './all-empty.js'
import { isWhollyLost } from './declarations.js'
import type { LedReading, UnsureLeaders } from './led-by-emptied.js'
import { type OfflineSummary, summarizing } from './offline-summary.js'
import { NOTHING_REMEMBERED, type Remembered } from './remembered.js'
import { refillsOnStart, type SeenEmpty, seenEmptyAway, seenEmptyNames } from './seen-empty.js'
import type { ShownEmpty } from './sightings.js'
import type { StartAdvice } from './start-advice.js'
import { uncleanTopics } from './unclean-elections.js'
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
export function shownEmpty(
  snapshot: ClusterSnapshot,
  reading: SituationReading,
  summary = summaryOf(snapshot, reading),
): ShownEmpty {
  const { alarms, unsure } = alarmsOf(snapshot, reading, summary)
  return { alarms, doubtful: doubtfulAmong(unsure) }
}

/** Those of which an empty log leads, or would, that may have been emptied. */
export function doubtfulAmong(unsure: readonly UnsureLeaders[]): readonly TopicPartition[] {
  return unsure.flatMap(({ why, partitions }) => (why === 'unread' ? [] : partitions))
}

function summaryOf(snapshot: ClusterSnapshot, { offline }: SituationReading): OfflineSummary {
  return runAtOnce(summarizing(snapshot, offline, situationContext(snapshot)))
}

function alarmsOf(
  snapshot: ClusterSnapshot,
  reading: SituationReading,
  { context, touches, allEmpty }: OfflineSummary,
): ReturnType<typeof alarmsAndDoubts> {
  return alarmsAndDoubts(snapshot, { ...reading, touches, allEmpty }, context)
}

/** Over every partition of the cluster, whatever was chosen. Pure. `summary`: where it was made already. */
export function situationOf(
  snapshot: ClusterSnapshot,
  reading: SituationReading,
  summary = summaryOf(snapshot, reading),
): Situation {
  const { remembered } = reading
  const { context, allEmpty, starts, noneAlive, onlyEmpty } = summary
  const { alarms, unsure } = alarmsOf(snapshot, reading, summary)
  const seenEmpty = seenEmptyAway(remembered.seenEmpty, snapshot)
  const isLost = (broker: number): boolean =>
    remembered.declarations?.some((fact) => fact.broker === broker && isWhollyLost(fact)) === true
  return {
    alarms,
    uncleanTopics: uncleanTopics(unsure, snapshot, context),
    uncleanByController: summary.uncleanByController,
    brokers: snapshot.brokers,
    starts: forbidsStarts(alarms) ? [] : starts.advice(new Set(seenEmpty.map(({ broker }) => broker))),
    seenEmpty,
    refills: refillsOnStart(remembered.seenEmpty, snapshot),
    unreadDisks: cutByStart(remembered.unreadDisks, snapshot).filter(({ broker }) => !isLost(broker)),
    remembered,
    unsureLeaders: unsure,
    emptyBrokers: new Set(allEmpty.keys()),
    brokersUp: new Set(snapshot.brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : []))),
    noneAlive,
    onlyEmpty,
  }
}

/** The situation once its reading is in the incident record, which may find a wipe or a contradicted declaration. */
export function withRecorded(situation: Situation, recorded: Remembered): Situation {
  const others = situation.alarms.filter(({ code }) => code !== 'wiped' && code !== 'declarationContradicted')
  const remembered = { ...situation.remembered, wiped: recorded.wiped }
  return { ...situation, remembered, alarms: [...others, ...rememberedAlarms(recorded)] }
}
