import { randomUUID } from 'node:crypto'
import type { NotReadCause, PartitionEvidence } from '../../cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { countUp } from '../../lib/groups.js'
import { eachInSlices, type Slices } from '../../lib/slices.js'
import { alarmRefusals } from '../confirm/election-policy.js'
import { type DecisionGroup, groupCollector, groupOf, isInternal, lostLogs } from '../diagnosis/decision-groups.js'
import type { DiagnosedPartition, GroupId } from '../diagnosis/diagnosed-partition.js'
import { type Overview, overviewOf, type UnreadBroker } from '../diagnosis/overview.js'
import { reachabilityOf } from '../diagnosis/reachability.js'
import { bringsBackCounter, startLines } from '../diagnosis/start-lines.js'
import { type Alarm, forbidsStarts } from '../missing-brokers/alarm.js'
import { unsureLeadersLine } from '../missing-brokers/alarm-lines.js'
import { alarmsAndDoubts } from '../missing-brokers/alarms.js'
import { allEmptyCollector } from '../missing-brokers/all-empty.js'
import type { TouchFinding } from '../missing-brokers/broker-alarms.js'
import type { LedReading } from '../missing-brokers/led-by-emptied.js'
import type { Remembered } from '../missing-brokers/remembered.js'
import { refillsOnStart, type SeenEmpty, seenEmptyAway } from '../missing-brokers/seen-empty.js'
import { noSafeOrderText, refillsText, seenEmptyText } from '../missing-brokers/seen-empty-advice.js'
import { doubtfulAmong, electionOutlook } from '../missing-brokers/situation.js'
import { startAdviceCollector } from '../missing-brokers/start-advice.js'
import {
  uncleanByController,
  uncleanByControllerShort,
  uncleanTopics,
  uncleanTopicsLines,
  uncleanUnknown,
  uncleanUnknownLines,
} from '../missing-brokers/unclean-elections.js'
import { cutByStart } from '../missing-brokers/unread-disks.js'
import type { PlannedPartition, RecoveryPlan, SkippedPartition } from '../planning/plan.js'
import { isPlanned } from '../planning/plan-partition.js'
import type { PlanningContext } from '../planning/planning-context.js'
import type { Tracked } from './tracked.js'

/** What follows from all partitions together. */
export interface Assembled {
  readonly partitions: readonly DiagnosedPartition[]
  readonly groups: readonly DecisionGroup[]
  readonly overview: Overview
  readonly alarms: readonly Alarm[]
  /** Partitions with a leader whose log may have been emptied. */
  readonly doubtful: readonly TopicPartition[]
  readonly seenEmpty: readonly SeenEmpty[]
  /** Brokers none of whose logs has a record. */
  readonly emptyBrokers: ReadonlySet<number>
  readonly plan: RecoveryPlan
  readonly regrouped: readonly (TopicPartition & { readonly from: GroupId; readonly to: GroupId })[]
  readonly notRead: number
  readonly outdated: number
  /** Of evidence that holds, and of such as has been overtaken. Null: there is none. */
  readonly oldestHolding: Date | null
  readonly oldestOutdated: Date | null
  readonly newest: Date | null
}

/** What is known beside the snapshot and the logs of partitions without a leader. */
export interface Beside {
  readonly remembered: Remembered
  /** Of partitions that have a leader, where an emptied log may lead. */
  readonly led: LedReading
  /** partitionName of those that this program is electing leaders for: what shows of them meanwhile is its own doing, and no alarm. */
  readonly electing: ReadonlySet<string>
}

/** Sums the partitions up, in slices. Gives each its group. */
export async function assemble(
  tracked: readonly Tracked[],
  snapshot: ClusterSnapshot,
  context: PlanningContext,
  beside: Beside,
  slices: Slices,
): Promise<Assembled> {
  const { remembered } = beside
  const seenEmpty = seenEmptyAway(remembered.seenEmpty, snapshot)
  const stopped = lostLogs(seenEmpty)
  const outlook = {
    noneAlive: new Set<string>(),
    onlyEmpty: new Set<string>(),
    notRead: new Set<string>(),
    brokersUp: new Set(snapshot.brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : []))),
    remembered,
  }
  const { alarms, unsure, emptyBrokers } = await alarmsAmongTracked(tracked, snapshot, context, beside, slices)
  const alarmRefusal = alarmRefusals(alarms)
  const lostSomewhere = new Set([...stopped.values()].flatMap((names) => [...names]))
  const partitions: DiagnosedPartition[] = []
  const planned: PlannedPartition[] = []
  const skipped: SkippedPartition[] = []
  const regrouped: (TopicPartition & { readonly from: GroupId; readonly to: GroupId })[] = []
  const offlineByTopic = new Map<string, number>()
  const notReadable = new Map<number, UnreadBroker['why']>()
  const groups = groupCollector(context.internalTopics)
  const starts = startAdviceCollector(context)
  const bringsBack = bringsBackCounter()
  const electableOnce = new Map<number, number>()
  const unknown = new Set<string>()
  const byController = new Set<string>()
  const ages = newAges()
  let notRead = 0
  let outdated = 0
  await eachInSlices(tracked, slices, 32, (one) => {
    const { topic, partition, decided, group: from } = one.entry
    const name = stopped.size === 0 ? '' : partitionName(one.entry)
    const refused = decided !== null && isPlanned(decided) && alarmRefusal(decided) !== null
    const group = groupOf(name, decided, one.starts, stopped, refused)
    if (group !== from) {
      one.entry = { ...one.entry, group }
      if (from !== 'reading') regrouped.push({ topic, partition, from, to: group })
    }
    partitions.push(one.entry)
    groups.add(one.entry)
    countUp(offlineByTopic, topic)
    if (!unknown.has(topic) && uncleanUnknown(one.entry.state, context)) unknown.add(topic)
    if (!byController.has(topic) && uncleanByController(one.entry.state, context, snapshot)) byController.add(topic)
    if (lostSomewhere.has(name)) {
      const outcome = electionOutlook(one.entry.state, decided?.evidence ?? null, context)
      if (outcome !== 'somebody') outlook[outcome].add(name)
    }
    if (decided === null) {
      notRead += 1
      return
    }
    if (isPlanned(decided)) planned.push(decided)
    else skipped.push(decided)
    if (!isPlanned(decided) && decided.code === 'noCandidate') addElectable(one, context, electableOnce)
    starts.add(one.entry, one.starts)
    bringsBack.add(one.starts, group)
    if (one.entry.outdated) outdated += 1
    ages.add(decided.evidence?.readAt ?? null, one.entry.outdated)
    for (const replica of decided.evidence?.replicas ?? []) {
      if (replica.kind !== 'notRead' || notReadable.get(replica.broker) === 'away') continue
      const why = whyUnread(replica.cause)
      if (why !== 'other' || !notReadable.has(replica.broker)) notReadable.set(replica.broker, why)
    }
  })
  if (slices.due()) await slices.pause()
  const grouped = groups.groups()
  // What was seen empty is no start to be advised, whatever its old disk would bring.
  const emptied = new Set(seenEmpty.map(({ broker }) => broker))
  const advice = starts.advice(emptied)
  const unreadDisks = cutByStart(remembered.unreadDisks, snapshot)
  const lines = startLines(advice, snapshot.brokers, bringsBack, electableOnce, unreadDisks)
  if (slices.due()) await slices.pause()
  const noSafeOrder = forbidsStarts(alarms) ? null : noSafeOrderText(seenEmpty, outlook)
  const overview = overviewOf({
    snapshot,
    reachability: reachabilityOf(snapshot),
    offlineByTopic,
    isInternal: (topic) => isInternal(topic, context.internalTopics),
    alarms,
    toBeRead: notRead + outdated,
    notReadable,
    seenEmpty: seenEmpty.map((one) => ({
      broker: one.broker,
      text: seenEmptyText(one, forbidsStarts(alarms) ? null : outlook),
    })),
    uncleanUnknown: [
      ...uncleanTopicsLines(uncleanTopics(unsure, snapshot, context), snapshot.brokers),
      ...uncleanUnknownLines([...unknown].sort(), snapshot.brokers),
      ...uncleanByControllerShort([...byController]),
    ],
    unreadDisks,
    notes: [
      ...unsure.map((one) => unsureLeadersLine(one, [...emptied])),
      ...(noSafeOrder === null ? [] : [noSafeOrder]),
      ...refillsOnStart(remembered.seenEmpty, snapshot).map(refillsText),
    ],
    startLines: lines,
  })
  const plan: RecoveryPlan = {
    planId: randomUUID(),
    clusterId: snapshot.clusterId,
    createdAt: snapshot.readAt,
    method: context.elections === 'designated' ? 'designated' : 'reorder',
    strategy: context.strategy,
    partitions: planned,
    skipped,
  }
  return {
    partitions,
    groups: grouped,
    overview,
    alarms,
    doubtful: doubtfulAmong(unsure),
    seenEmpty,
    emptyBrokers,
    plan,
    regrouped,
    notRead,
    outdated,
    ...ages.found(),
  }
}

/** Alarms follow from all partitions together, and decide what can be elected in each: so they come first. */
async function alarmsAmongTracked(
  tracked: readonly Tracked[],
  snapshot: ClusterSnapshot,
  context: PlanningContext,
  { remembered, led, electing }: Beside,
  slices: Slices,
) {
  const collector = allEmptyCollector(context.brokers)
  const touches: TouchFinding[] = []
  const offline: PartitionEvidence[] = []
  await eachInSlices(tracked, slices, 128, ({ entry, touch }) => {
    const evidence = entry.decided?.evidence ?? null
    if (touch !== null && entry.decided !== null && !electing.has(partitionName(touch))) touches.push(touch)
    if (evidence === null) return
    collector.add(evidence)
    offline.push(evidence)
  })
  const allEmpty = collector.found(snapshot.partitions)
  const found = alarmsAndDoubts(snapshot, { touches, offline, led, allEmpty, remembered }, context)
  if (slices.due()) await slices.pause()
  return { ...found, emptyBrokers: new Set(allEmpty.keys()) }
}

/** No live replica can lead it: any broker that has a replica of it makes it electable by being up, unless it comes back by itself. */
function addElectable({ entry, starts }: Tracked, context: PlanningContext, electableOnce: Map<number, number>): void {
  if (electionOutlook(entry.state, null, context) !== 'noneAlive') return
  for (const { broker, bringsBack } of starts) {
    if (!bringsBack) countUp(electableOnce, broker)
  }
}

function whyUnread(cause: NotReadCause): UnreadBroker['why'] {
  if (cause === 'down' || cause === 'fenced') return 'away'
  return cause === 'offlineLogDir' ? 'logDir' : 'other'
}

function newAges() {
  let oldestHolding: Date | null = null
  let oldestOutdated: Date | null = null
  let newest: Date | null = null
  const older = (a: Date | null, b: Date) => (a === null || b < a ? b : a)
  return {
    add(readAt: Date | null, outdated: boolean) {
      if (readAt === null) return
      if (outdated) oldestOutdated = older(oldestOutdated, readAt)
      else oldestHolding = older(oldestHolding, readAt)
      if (newest === null || readAt > newest) newest = readAt
    },
    found: () => ({ oldestHolding, oldestOutdated, newest }),
  }
}
