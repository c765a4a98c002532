import { randomUUID } from 'node:crypto'
import { alarmRefusals, lostLogs } from '../../assessment/plan/election-policy.js'
import type { Plan, PlannedPartition, SkippedPartition } from '../../assessment/plan/plan.js'
import { isPlanned } from '../../assessment/plan/plan.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { alarmsAndDoubts } from '../../incident/detectors/alarms.js'
import { allEmptyCollector } from '../../incident/detectors/all-empty.js'
import type { TouchFinding } from '../../incident/detectors/broker-alarms.js'
import type { LedReading } from '../../incident/detectors/led-by-emptied.js'
import type { Remembered } from '../../incident/detectors/remembered.js'
import { type SeenEmpty, seenEmptyAway } from '../../incident/detectors/seen-empty.js'
import type { NotReadCause, PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { reachabilityOf } from '../../kafka/replication/reachability.js'
import { countUp } from '../../lib/groups.js'
import { eachInSlices, type Slices } from '../../lib/slices.js'
import { type DecisionGroup, groupCollector, groupOf, isInternal } from '../diagnosis/decision-groups.js'
import type { DiagnosedPartition, GroupId } from '../diagnosis/diagnosed-partition.js'
import { type Overview, overviewOf, type UnreadBroker } from '../diagnosis/overview.js'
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
  readonly plan: Plan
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
  const seenEmpty = seenEmptyAway(beside.remembered.seenEmpty, snapshot)
  const stopped = lostLogs(seenEmpty)
  const { alarms, unsure, emptyBrokers } = await alarmsAmongTracked(tracked, snapshot, context, beside, slices)
  const alarmRefusal = alarmRefusals(alarms)
  const partitions: DiagnosedPartition[] = []
  const planned: PlannedPartition[] = []
  const skipped: SkippedPartition[] = []
  const regrouped: (TopicPartition & { readonly from: GroupId; readonly to: GroupId })[] = []
  const offlineByTopic = new Map<string, number>()
  const notReadable = new Map<number, UnreadBroker['why']>()
  const groups = groupCollector(context.internalTopics)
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
    if (decided === null) {
      notRead += 1
      return
    }
    if (isPlanned(decided)) planned.push(decided)
    else skipped.push(decided)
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
  const overview = overviewOf({
    snapshot,
    reachability: reachabilityOf(snapshot),
    offlineByTopic,
    isInternal: (topic) => isInternal(topic, context.internalTopics),
    alarms,
    toBeRead: notRead + outdated,
    notReadable,
  })
  const plan: Plan = {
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
    doubtful: unsure.flatMap(({ why, partitions }) => (why === 'unread' ? [] : partitions)),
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
  const found = alarmsAndDoubts({ snapshot, touches, offline, led, allEmpty }, remembered)
  if (slices.due()) await slices.pause()
  return { ...found, emptyBrokers: new Set(allEmpty.keys()) }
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
