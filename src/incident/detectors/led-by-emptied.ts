import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasRecords } from './all-empty.js'
import { type Declaration, type Declared, declaredBrokers } from './declarations.js'
import { emptiedLogs, type LooksEmptied, type RecordsOnDisk } from './emptied-or-unwritten.js'
import { hasOlderThan, leaderLog, readLog } from './held-logs.js'
import { type BrokerStates, beginning, hasUnbrokenLead, mayBeLedByEmptied, unavailable } from './led-to-read.js'
import { haveKeptDisks } from './replaced-disks.js'
import { isSurelyEmpty, replicasWithNothing, type SeenEmpty, seenEmptyIndex, surelyEmptyOn } from './seen-empty.js'
import { hasCaughtUp } from './wiped-partition.js'

/** What was read of partitions that have a leader. */
export interface LedReading {
  /** All logs of those whose leader may have been emptied, and of those that are remembered. */
  readonly suspects: readonly PartitionEvidence[]
  /** On the disks of their leaders. */
  readonly records: readonly RecordsOnDisk[]
  /** No disk of their leaders has a record of anything, and no internal topic was ever needed: most probably a new cluster. */
  readonly nothingWritten: boolean
}

export const NO_LED: LedReading = { suspects: [], records: [], nothingWritten: false }

/**
 * A broker that leads partitions with an emptied log while other replicas are unavailable. They are whole: their start would cut them
 * to it (measured on 4.4.0: test/kafka/emptied-leader.test.ts).
 */
export interface EmptyLeader {
  readonly broker: number
  /** By topic, then partition. */
  readonly partitions: readonly TopicPartition[]
  /** Of its emptied logs, as far as they are known. */
  readonly directories: readonly string[]
  /** Unavailable replicas that may still hold the records: those that were not seen empty. By id. */
  readonly whole: readonly number[]
  /** Replicas in sync with it: cut to it already. By id. */
  readonly cut: readonly number[]
  /** Offsets written to it since: the rescue loses them. */
  readonly writtenSince: number
}

/** Partitions of which it is unknown whether the leader's log was emptied, all with the same reason. */
export interface UnsureLeaders {
  /**
   * maybeEmptied: its log begins with its present leadership, or with one of the last before, and nothing shows whether others had records then.
   * unread: its log could not be read. mayLead: it does not lead yet, but would with its empty log once one of `away` starts.
   */
  readonly why: 'maybeEmptied' | 'unread' | 'mayLead'
  /** The leaders, by id. */
  readonly brokers: readonly number[]
  readonly partitions: readonly TopicPartition[]
  /** The unavailable replicas, by id. */
  readonly away: readonly number[]
}

export interface LedFindings {
  /** The one with the most partitions first. */
  readonly emptied: readonly EmptyLeader[]
  readonly unsure: readonly UnsureLeaders[]
}

export const NOTHING_LED: LedFindings = { emptied: [], unsure: [] }

/**
 * Which leaders were emptied, by their own logs and by what is remembered. Stopping a leader and all replicas in sync with it costs far more than stopping
 * one that leads alone: so there records anywhere on the leader's disks make it a doubt. Pure.
 */
export function ledFindings(
  { suspects, records, nothingWritten }: LedReading,
  offline: Iterable<PartitionEvidence>,
  brokers: BrokerStates,
  seen: readonly SeenEmpty[],
  declarations: readonly Declaration[] = [],
  controllers?: ClusterSnapshot['controllers'],
): LedFindings {
  if (suspects.length === 0) return NOTHING_LED
  const declared = declaredBrokers(declarations)
  // A broker that was seen with an emptied log is stopped at once, so no one is asked to declare it.
  const seenEmptied = seen.filter(({ broker }) => surelyEmptyOn(broker, seen).length > 0).map(({ broker }) => broker)
  const emptiedBrokers = new Set([...declared.emptied, ...seenEmptied])
  const logOf = seenEmptyIndex(seen)
  // A partition that is read only because a follower was emptied still shows that its leader's disk has records.
  const ledWell = suspects.flatMap((evidence) => {
    const log = leaderLog(evidence.state, evidence)
    const isOld = log !== null && beginningOf(log, evidence.state) === 'older'
    return isOld && logOf(log.broker, evidence.state) === undefined ? log : []
  })
  const known: Known = {
    logOf,
    hasNothing: replicasWithNothing(seen),
    looksEmptied: emptiedLogs([...records, ...ledWell], offline, seen, nothingWritten && !hasRecords(offline)),
    controllers,
  }
  const emptied = new Map<number, Found>()
  const unsure = new Map<UnsureLeaders['why'], FoundUnsure>()
  for (const evidence of suspects) {
    const { state } = evidence
    const { topic, partition } = state
    const leader = leaderOf(state)
    const away = leader === null ? [] : unavailable(state, brokers)
    const maybeWhole = away.filter((id) => !known.hasNothing(id, state) && !declared.withoutRecords.has(id))
    // A log that is in doubt itself is not to be started first: where it has a role it would lead, and cut the others.
    const undoubted = maybeWhole.filter((id) => known.logOf(id, state) === undefined)
    const whole = undoubted.length > 0 ? undoubted : maybeWhole
    if (leader === null || whole.length === 0) continue
    const log = readLog(leader, evidence)
    const found = kindOf(evidence, leader, log, known, brokers)
    const kind =
      found === 'maybeEmptied' ? asDeclared(state, leader, log, declared, emptiedBrokers, controllers) : found
    if (kind === 'well') continue
    if (kind === 'emptied') {
      const entry = emptied.get(leader) ?? newFound()
      emptied.set(leader, entry)
      entry.partitions.push({ topic, partition })
      if (log?.logDir != null) entry.directories.add(log.logDir)
      for (const id of whole) entry.whole.add(id)
      for (const id of state.isr) if (id !== leader) entry.cut.add(id)
      entry.writtenSince += log === null ? 0 : log.logEndOffset - log.logStartOffset
      continue
    }
    const entry = unsure.get(kind) ?? { brokers: new Set(), partitions: [], away: new Set() }
    unsure.set(kind, entry)
    entry.brokers.add(leader)
    entry.partitions.push({ topic, partition })
    for (const id of whole) entry.away.add(id)
  }
  return {
    emptied: [...emptied]
      .map(([broker, found]) => emptyLeader(broker, found))
      .sort((a, b) => b.partitions.length - a.partitions.length || a.broker - b.broker),
    unsure: [...unsure].map(([why, one]) => ({
      why,
      brokers: byId(one.brokers),
      partitions: one.partitions.sort(byTopicPartition),
      away: byId(one.away),
    })),
  }
}

/** How the log of a leader begins; `older` also where its oldest records have no epochs. */
function beginningOf(log: ReplicaLog, { leaderEpoch }: PartitionState): 'older' | 'begins' | 'late' {
  if (isEmptyLog(log)) return log.logEndOffset === 0 ? 'begins' : 'older'
  const [first] = log.epochs
  return log.logStartOffset > 0 || first === undefined ? 'older' : beginning(first.epoch, leaderEpoch)
}

/** The leader; where it has no address on this listener, the only replica in sync. Null: unknown. */
function leaderOf({ leader, isr }: PartitionState): number | null {
  if (leader === null || typeof leader === 'number') return leader
  const [only, ...others] = isr
  return only !== undefined && others.length === 0 ? only : null
}

interface Known {
  readonly logOf: ReturnType<typeof seenEmptyIndex>
  readonly hasNothing: ReturnType<typeof replicasWithNothing>
  readonly looksEmptied: LooksEmptied
  readonly controllers: ClusterSnapshot['controllers']
}

function kindOf(
  evidence: PartitionEvidence,
  leader: number,
  log: ReplicaLog | null,
  known: Known,
  brokers: BrokerStates,
): 'emptied' | 'well' | UnsureLeaders['why'] {
  const { state } = evidence
  const alone = state.isr.length === 1
  // A replica that follows the leader has its log.
  const entries = [leader, ...state.isr].flatMap((id) => {
    const seen = known.logOf(id, state)
    return seen === undefined || hasCaughtUp(id, seen, state) ? [] : seen
  })
  const remembered = entries.filter(isSurelyEmpty)
  if (remembered.length > 0) {
    if (log === null) return isSurelyEmpty(known.logOf(leader, state)) ? 'emptied' : 'unread'
    if (remembered.some((one) => hasOlderThan(one.leaderEpoch, log))) return 'well'
    // It was read before it led, and had nothing either.
    const hadNothing = remembered.every(({ held }) =>
      held.some((one) => one.broker === leader && one.logEndOffset === 0),
    )
    return hadNothing ? 'maybeEmptied' : 'emptied'
  }
  if (!mayBeLedByEmptied(state, brokers) || hasUnbrokenLead(state, brokers, known.controllers)) return 'well'
  if (log === null) return alone ? 'unread' : 'well'
  const begins = beginningOf(log, state)
  if (begins === 'older') {
    // A doubt stands, however many leaderships ago it was, until a log with something older leads.
    return entries.every((one) => hasOlderThan(one.leaderEpoch, log)) ? 'well' : 'maybeEmptied'
  }
  // With records that were written since, a wrong alarm would have them lost.
  if (begins === 'late' || !isEmptyLog(log)) return 'maybeEmptied'
  return known.looksEmptied(log, !alone) ? 'emptied' : 'maybeEmptied'
}

/**
 * What the operator's declarations make of a leader that may have been emptied. The rescue stops every replica in sync,
 * so a log without any record, which most often was never written to, needs the leader itself emptied and alone.
 */
function asDeclared(
  state: PartitionState,
  leader: number,
  log: ReplicaLog | null,
  { emptied, explained }: Declared,
  emptiedBrokers: ReadonlySet<number>,
  controllers: Known['controllers'],
): 'emptied' | 'well' | 'maybeEmptied' {
  const { isr, replicas } = state
  if (!replicas.some((id) => emptiedBrokers.has(id))) {
    const isUnused = log?.logEndOffset === 0 && haveKeptDisks(state, controllers)
    return isUnused || isr.every((id) => explained.has(id)) ? 'well' : 'maybeEmptied'
  }
  const signs = [emptied.has(leader), isr.length === 1, log !== null && !isEmptyLog(log)]
  return signs.filter(Boolean).length >= 2 ? 'emptied' : 'maybeEmptied'
}

interface Found {
  readonly partitions: TopicPartition[]
  readonly directories: Set<string>
  readonly whole: Set<number>
  readonly cut: Set<number>
  writtenSince: number
}

interface FoundUnsure {
  readonly brokers: Set<number>
  readonly partitions: TopicPartition[]
  readonly away: Set<number>
}

function newFound(): Found {
  return { partitions: [], directories: new Set(), whole: new Set(), cut: new Set(), writtenSince: 0 }
}

function byId(ids: ReadonlySet<number>): number[] {
  return [...ids].sort((a, b) => a - b)
}

function emptyLeader(broker: number, { partitions, directories, whole, cut, writtenSince }: Found): EmptyLeader {
  return {
    broker,
    partitions: partitions.sort(byTopicPartition),
    directories: [...directories].sort(),
    whole: byId(whole),
    cut: byId(cut),
    writtenSince,
  }
}
