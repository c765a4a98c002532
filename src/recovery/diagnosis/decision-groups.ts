import { betterMissingBrokers } from '../../assessment/plan/better-missing.js'
import type { LostLogs } from '../../assessment/plan/election-policy.js'
import { allInMark } from '../../assessment/plan/loss-summary.js'
import type { DecidedPartition, SkipCode } from '../../assessment/plan/plan.js'
import { isPlanned } from '../../assessment/plan/plan.js'
import type { StartFinding } from '../../cli/json/start-advice.js'
import { isInternal } from '../../kafka/cluster/system-topics.js'
import { addTo, countUp } from '../../lib/groups.js'
import type { ShownLoss } from '../../lib/text/wording.js'
import { type DiagnosedPartition, type GroupId, waitsFor } from './diagnosed-partition.js'

/** What is lost over several partitions, offsets. `open`: some replica was not read, so more may be ("N + ?"). */
export interface LossSum extends Pick<ShownLoss, 'all' | 'allIn'> {
  readonly atLeast: number
  readonly open: boolean
}

/** Partitions of which the same can be decided. */
export interface DecisionGroup {
  readonly id: GroupId
  /** The broker that they wait for; null in all other groups. */
  readonly waitsFor: number | null
  /** Internal topics first; then B by how far the best read epoch lies below the leader epoch, others by topic, partition. */
  readonly partitions: readonly DiagnosedPartition[]
  /** Of those that are planned; null where nothing is to be elected: C, waits-N, reading, and D unless an alarm is active for some of it. */
  readonly loss: LossSum | null
  /** Why they needed a decision, the most frequent first; `alarmedLeader`: planned, and an alarm forbids it. Empty where all can be elected. */
  readonly codes: readonly { readonly code: SkipCode; readonly count: number }[]
}

/**
 * The one group of a partition. It waits for a broker only while that one is away, would bring it back with its old disks, and
 * still has its log: a partition whose log there is lost must be elected instead, and that broker's roles no longer count.
 * @param refused an alarm forbids electing it (alarmRefusals)
 */
export function groupOf(
  name: string,
  decided: DecidedPartition | null,
  starts: readonly StartFinding[],
  stopped: LostLogs,
  refused: boolean,
): GroupId {
  if (decided === null) return 'reading'
  const lostOn = (broker: number) => stopped.get(broker)?.has(name) === true
  if (stopped.size > 0) {
    const awaited = starts.find(({ broker, bringsBack }) => bringsBack && stopped.has(broker) && !lostOn(broker))
    if (awaited !== undefined) return `waits-${awaited.broker}`
  }
  if (!isPlanned(decided)) return decided.code === 'blocked' ? 'D' : 'C'
  if (refused) return 'D'
  return betterMissingBrokers(decided).every(lostOn) ? 'A' : 'B'
}

/**
 * How many leader epochs lie between the partition's and that of the best log that was read: what happened meanwhile is on
 * replicas that were not read. Infinite where the best log is empty or its epoch unknown, or none was read.
 */
export function epochsBehind({ state, decided }: DiagnosedPartition): number {
  const best = decided === null ? undefined : bestRead(decided)
  return best?.lastWrittenEpoch.kind === 'epoch'
    ? Math.max(0, state.leaderEpoch - best.lastWrittenEpoch.epoch)
    : Number.POSITIVE_INFINITY
}

/** The log of the first by rank; undefined: no replica is eligible. */
export function bestRead({ evidence, ranking }: DecidedPartition) {
  const first = ranking.find(({ rank }) => rank === 1)
  const replica = evidence?.replicas.find(({ broker }) => broker === first?.broker)
  return replica?.kind === 'read' ? replica : undefined
}

export interface GroupCollector {
  /** In the order of topic, then partition. */
  add(partition: DiagnosedPartition): void
  groups(): DecisionGroup[]
}

/**
 * Puts partitions into their groups, one after the other, so that a hundred thousand need not be gone through at once. A to D are
 * always there, also empty; then those that wait, by broker; `reading` only if there is one.
 */
export function groupCollector(internalTopics: ReadonlySet<string>): GroupCollector {
  const found = new Map<GroupId, Collected>((['A', 'B', 'C', 'D'] as const).map((id) => [id, newCollected(id)]))
  let topic: string | null = null
  let internal = false
  return {
    add(partition) {
      if (partition.topic !== topic) {
        topic = partition.topic
        internal = isInternal(topic, internalTopics)
      }
      const into = found.get(partition.group) ?? newCollected(partition.group)
      found.set(partition.group, into)
      collect(into, partition, internal)
    },
    groups: () => [...found.values()].sort((a, b) => groupOrder(a.id) - groupOrder(b.id)).map(groupFrom),
  }
}

export { isInternal }

/** Lists by sort key: filled in order of topic and partition, so that nothing has to be sorted but the few keys. */
type Buckets = Map<number, DiagnosedPartition[]>

interface Collected {
  readonly id: GroupId
  readonly internal: Buckets
  readonly others: Buckets
  readonly codes: Map<SkipCode, number>
  planned: number
  atLeast: number
  allIn: number
  open: boolean
}

function newCollected(id: GroupId): Collected {
  return { id, internal: new Map(), others: new Map(), codes: new Map(), planned: 0, atLeast: 0, allIn: 0, open: false }
}

function collect(into: Collected, partition: DiagnosedPartition, internal: boolean): void {
  const key = partition.group === 'B' ? -epochsBehind(partition) : 0
  addTo(internal ? into.internal : into.others, key, partition)
  const { decided } = partition
  if (decided === null) return
  if (isPlanned(decided)) {
    into.planned += 1
    into.atLeast += decided.loss.atLeast
    if (decided.loss.all) into.allIn += 1
    into.open ||= decided.loss.known === null
    if (partition.group !== 'D') return
  }
  const code = isPlanned(decided) ? 'alarmedLeader' : decided.code
  countUp(into.codes, code)
}

function groupFrom({ id, internal, others, codes, planned, atLeast, allIn, open }: Collected): DecisionGroup {
  return {
    id,
    waitsFor: waitsFor(id),
    partitions: [...inOrder(internal), ...inOrder(others)].flat(),
    loss: id === 'A' || id === 'B' || (id === 'D' && planned > 0) ? { atLeast, open, ...allInMark(allIn) } : null,
    codes: [...codes]
      .map(([code, count]) => ({ code, count }))
      .sort((a, b) => b.count - a.count || (a.code < b.code ? -1 : 1)),
  }
}

function inOrder(buckets: Buckets): DiagnosedPartition[][] {
  // Two infinite keys differ by NaN, but a key is there only once.
  return [...buckets].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, partitions]) => partitions)
}

function groupOrder(id: GroupId): number {
  const broker = waitsFor(id)
  if (broker !== null) return 4 + broker
  return id === 'reading' ? Number.POSITIVE_INFINITY : 'ABCD'.indexOf(id)
}
