import type { Alarm } from '../../../incident/detectors/alarm.js'
import type { TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { ShownLoss } from '../../../lib/text/wording.js'
import type { BrokerState } from '../../../simulator/model/broker.js'
import { type EpochSpan, epochSpans, type ReplicaLog } from '../../../simulator/model/replica-log.js'
import type { Scenario } from '../../../simulator/scenario.js'
import type { RunningSimulator } from '../../../simulator/simulator.js'
import { type LogsCluster, readAlarms } from '../../read/read-logs.js'
import { patienceWith } from '../capture/read-cluster.js'
import type { Change } from './change.js'

type Inspected = NonNullable<ReturnType<ReturnType<RunningSimulator['inspect']>['partition']>>

/** What a change needs of an open copy. */
interface Copy {
  readonly simulator: RunningSimulator
  readonly brokers: Scenario['brokers']
  /** How many. */
  readonly partitions: number
  readonly cluster: LogsCluster
}

/** A partition that a change has touched. */
export interface ChangedPartition extends TopicPartition {
  /** Null: none. */
  readonly leaderBefore: number | null
  readonly leader: number | null
  readonly isr: readonly number[]
  /**
   * Records that no replica holds any more. `known` null: the log of the broker that changed, or of a leader, was not read when the cluster was
   * captured, and what it holds is unknown.
   */
  readonly lost: ShownLoss
  /** No replica holds a record of it any more: the disk that was replaced had the only copy. */
  readonly onlyCopyDeleted: boolean
}

export interface ChangeResult {
  readonly change: Change
  /** False: the broker was so already, or none of its directories works. */
  readonly happened: boolean
  /** Of the broker, after the change. */
  readonly state: BrokerState
  /** Those whose leader or in-sync replicas changed, or that lost records or may have; by topic and partition as the copy has them. */
  readonly partitions: readonly ChangedPartition[]
  /** Alarms that were not active before. */
  readonly alarms: readonly Alarm[]
}

/**
 * Makes these changes to the copy, one after the other, and says what became of each partition.
 * @param unread what is unknown of the copy's logs; brought up to date
 */
export async function applyChanges(
  copy: Copy,
  unread: UnreadLogs,
  changes: readonly Change[],
): Promise<ChangeResult[]> {
  const results: ChangeResult[] = []
  // A log that was read too slowly would be an alarm that the real cluster does not have.
  const durationMs = patienceWith(copy.partitions, ALARM_DURATION_MS)
  // Of a large cluster they take longer than the change: what is active after one is what was active before the next.
  let active = changes.length === 0 ? [] : await alarmsOf(copy, durationMs)
  for (const change of changes) {
    const done = await applyChange(copy, unread, change)
    const before = new Set(active.map(alarmKey))
    active = await alarmsOf(copy, durationMs)
    results.push({ ...done, alarms: active.filter((alarm) => !before.has(alarmKey(alarm))) })
  }
  return results
}

async function applyChange(
  { simulator, brokers }: Copy,
  unread: UnreadLogs,
  change: Change,
): Promise<Omit<ChangeResult, 'alarms'>> {
  const { broker } = change
  const stateOf = () => simulator.inspect().brokers.get(broker) ?? 'down'
  const stateBefore = stateOf()
  const before = [...simulator.inspect().partitions()]
  await makeHappen(simulator, brokers, change)
  const emptied = replacesDisk(change) ? broker : null
  const after = simulator.inspect()
  const partitions = before.flatMap((was) => {
    const now = after.partition(was.topic, was.partition)
    if (now === null) return []
    const changed = changeOf(was, now, unread.of(was), change)
    unread.follow(was, now, emptied)
    return changed
  })
  const state = stateOf()
  return { change, happened: state !== stateBefore || emptied !== null, state, partitions }
}

function replacesDisk(change: Change): boolean {
  return change.kind === 'start' && change.disk === 'empty'
}

async function makeHappen(simulator: RunningSimulator, brokers: Scenario['brokers'], change: Change): Promise<void> {
  const { broker } = change
  if (change.kind === 'stop') return simulator.apply({ brokerDown: broker })
  if (replacesDisk(change)) {
    await simulator.apply({ brokerDown: broker })
    for (const path of brokers.find(({ id }) => id === broker)?.logDirs ?? []) {
      await simulator.apply({ replaceLogDir: { broker, path } })
    }
  }
  await simulator.apply({ brokerUp: change.disk === 'killed' ? { broker, kill: true } : broker })
}

/** None where no broker is left to ask. */
async function alarmsOf({ cluster, simulator }: Copy, durationMs: number): Promise<readonly Alarm[]> {
  if ([...simulator.inspect().brokers.values()].every((state) => state === 'down')) return []
  return readAlarms(cluster, durationMs)
}

/** For logs that have to be read to see whether there is an alarm. ms */
const ALARM_DURATION_MS = 5_000

function alarmKey({ code, broker }: Alarm): string {
  return `${code} ${broker}`
}

function changeOf(was: Inspected, now: Inspected, unread: ReadonlySet<number>, change: Change): ChangedPartition[] {
  const { broker } = change
  // What an unread log holds on the copy is an assumption: it proves nothing, and what is truncated to it is not known to be lost.
  const ledByUnread = unread.has(was.leader) || unread.has(now.leader)
  const counted = ({ logs }: Inspected) => [...logs].flatMap(([id, log]) => (unread.has(id) ? [] : [log]))
  const atLeast = ledByUnread ? 0 : lostRecords(counted(was), counted(now))
  const sameIsr = was.isr.length === now.isr.length && was.isr.every((id) => now.isr.includes(id))
  // Beside a leader a replica's log is no loss: what it alone held was given up when that leader was elected.
  const unreadDeleted = replacesDisk(change) && unread.has(broker) && now.leader < 0
  const unknown = ledByUnread || (unread.has(broker) && was.leader < 0)
  if (was.leader === now.leader && sameIsr && atLeast === 0 && !unreadDeleted) return []
  const onlyCopyDeleted = replacesDisk(change) && holdsOnlyCopy(was, unread, broker)
  const leadsEmptied = replacesDisk(change) && now.leader === broker && now.logs.get(broker)?.logEndOffset === 0
  const all = onlyCopyDeleted || (leadsEmptied && (unknown || atLeast > 0))
  return [
    {
      topic: now.topic,
      partition: now.partition,
      leaderBefore: was.leader < 0 ? null : was.leader,
      leader: now.leader < 0 ? null : now.leader,
      isr: now.isr,
      lost: { known: unknown ? null : atLeast, atLeast, ...(all ? { all } : {}) },
      onlyCopyDeleted,
    },
  ]
}

function holdsOnlyCopy({ logs }: Inspected, unread: ReadonlySet<number>, broker: number): boolean {
  const holders = [...logs].filter(([id, log]) => unread.has(id) || log.logEndOffset > log.logStartOffset)
  return holders.length === 1 && holders[0]?.[0] === broker
}

/** How many records (distinct epoch and offset) were in some log before and are in none after. */
function lostRecords(before: Iterable<ReplicaLog>, after: Iterable<ReplicaLog>): number {
  const kept = [...after].flatMap(epochSpans)
  // What is lost is kept from then on: the next log that had it does not count it again.
  let lost = 0
  for (const span of [...before].flatMap(epochSpans)) {
    const gone = without(span, kept)
    for (const { start, end } of gone) lost += end - start
    kept.push(...gone)
  }
  return lost
}

/** The parts of a span that none of the others covers. */
function without(span: EpochSpan, others: readonly EpochSpan[]): EpochSpan[] {
  let parts = [span]
  for (const { epoch, start, end } of others) {
    if (epoch !== span.epoch) continue
    parts = parts.flatMap((part) =>
      [
        { epoch, start: part.start, end: Math.min(part.end, start) },
        { epoch, start: Math.max(part.start, end), end: part.end },
      ].filter((rest) => rest.end > rest.start),
    )
  }
  return parts
}

interface Followed extends TopicPartition {
  readonly leader: number
  readonly isr: readonly number[]
}

const NONE: ReadonlySet<number> = new Set()

/** The logs of a copy whose content is an assumption, because the real ones could not be read. A log that is emptied, or copied from a known one, is known from then on. */
export class UnreadLogs {
  readonly #brokers: Map<string, ReadonlySet<number>>

  /** As the copy of this scenario begins. */
  constructor({ topics }: Pick<Scenario, 'topics'>) {
    this.#brokers = new Map(
      topics.flatMap(({ name, partitions = [] }) =>
        partitions.flatMap(({ partition, notRead }) =>
          notRead === undefined
            ? []
            : [[partitionName({ topic: name, partition }), new Set(Object.keys(notRead).map(Number))] as const],
        ),
      ),
    )
  }

  /** The brokers whose log of it is unknown. */
  of(partition: TopicPartition): ReadonlySet<number> {
    return this.#brokers.get(partitionName(partition)) ?? NONE
  }

  /**
   * Followers that have joined the ISR, or follow a new leader, hold what the leader holds.
   * @param emptied the broker whose disks were replaced in between; null: none
   */
  follow(was: Followed, now: Followed, emptied: number | null): void {
    const before = this.of(was)
    // Only an unread log makes others unknown.
    if (before.size === 0) return
    const unread = new Set(before)
    if (emptied !== null) unread.delete(emptied)
    if (now.leader >= 0) {
      const ledByUnread = unread.has(now.leader)
      const copied = now.isr.filter((id) => was.leader !== now.leader || !was.isr.includes(id))
      for (const id of copied) {
        if (ledByUnread) unread.add(id)
        else unread.delete(id)
      }
    }
    this.#brokers.set(partitionName(now), unread)
  }
}
