import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { sameEpochs } from '../../kafka/cluster/same-reads.js'
import { hasRole, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { byEpoch, lossOf } from '../../kafka/replication/loss.js'
import { predictedWinner, winnerOrNull } from '../../kafka/replication/predicted-winner.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { mergeRanges, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog, rankOrder } from '../../kafka/replication/rank.js'
import { emptyLog, type StopKind, winnerOfReturn } from '../../kafka/replication/return-effect.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { type Findings, mayHold, type Risk, type StartEffect, type Unsaved } from './finding.js'
import type { Partition, Replica } from './world.js'

/** The replicas of an offline partition: which should lead, and which Kafka would elect. */
interface Contest {
  /** The best live replica. */
  readonly live: Replica | null
  /** The best known log, on a broker that runs or will. */
  readonly best: Replica | null
  /** Unavailable replicas that will return, each with those that may lead once it has. */
  readonly returning: ReadonlyMap<Replica, readonly Replica[]>
  /** Of those, the ones that may hold records and were not read. */
  readonly unread: readonly Replica[]
  /** The replica that Kafka elects as soon as anything touches the partition. */
  readonly touched: Replica | null
  /** Every replica that Kafka may elect by itself. */
  readonly mayLead: readonly Replica[]
}

/** Of a partition without a leader. Unclean elections are taken to be off: that is the first step. */
export function offlineFindings(partition: Partition): Findings {
  const { state, copies, isWatched } = partition
  const contest = contestOf(partition)
  const { live, touched, returning, mayLead } = contest
  const unsaved = copies.map((copy) => unsavedOn(copy, partition, contest)).filter((entry) => entry !== null)
  const isExposed = isWatched && live?.log != null && !isEmptyLog(live.log) && mayLeadUnread(state, contest)
  return {
    live,
    touched,
    dangers: mayLead
      .filter(({ access, log }) => access === 'live' && log !== null)
      .map((leader) => ({ broker: leader.broker, holders: victimsOf(leader, contest) }))
      .filter(({ holders }) => holders.length > 0),
    unsaved,
    exposed: isExposed ? [live, ...copies.filter((copy) => copy !== live && isLiveEqual(copy, live))] : [],
    starts: [...returning.keys()].map((copy) => startEffect(copy, partition, contest)),
  }
}

function contestOf({ state, copies }: Partition): Contest {
  const order = ranked(state, copies)
  const live = [...order, ...copies].find(({ access }) => access === 'live') ?? null
  const [first = null] = order
  const away = copies.filter(({ access, returns }) => access === 'away' && returns)
  const alive = copies.filter(({ access }) => access !== 'away')
  const winner = winnerOrNull(predictedWinner(state, state.replicas, (id) => copyOn(alive, id) !== null, 'touch'))
  const touched = copyOn(copies, winner)
  const returning = new Map(
    away.map((copy) => [copy, distinct(stopsOf(copy).map((stop) => leaderAfterStart(state, alive, copy, stop)))]),
  )
  return {
    live,
    best: first !== null && live?.log != null && !lacks(live.log, first) ? live : first,
    returning,
    unread: away.filter((copy) => copy.log === null && mayHold(copy)),
    touched,
    mayLead: distinct([touched].concat(...returning.values())),
  }
}

function copyOn(copies: readonly Replica[], broker: number | null): Replica | null {
  return copies.find((copy) => copy.broker === broker) ?? null
}

/** The kinds of stop that the replica's broker may have had. */
export function stopsOf({ stop }: Replica): readonly StopKind[] {
  return stop === null ? ['clean', 'unclean'] : [stop]
}

/** The replica that Kafka elects when `started` returns. If the roles are unknown, that one is taken to have one. */
export function leaderAfterStart(
  state: PartitionState,
  alive: readonly Replica[],
  started: Replica,
  stop: StopKind,
): Replica | null {
  const winner = winnerOfReturn(state, { broker: started.broker, stop }, (id) => copyOn(alive, id) !== null, 'touch')
  return winner.kind === 'none' ? null : (copyOn(alive, winnerOrNull(winner)) ?? started)
}

/** Each once, in the order of first mention. For lists this short it is several times faster than a Set. */
function distinct(copies: readonly (Replica | null)[]): Replica[] {
  return copies.filter((copy, index): copy is Replica => copy !== null && copies.indexOf(copy) === index)
}

/** Whether `other` would lead with records that `log` has not got. */
export function lacks(log: ReplicaLog, other: Replica): boolean {
  if (other.log === null) return false
  if (other.log.logEndOffset <= log.logEndOffset && sameEpochs(log.epochs, other.log.epochs)) return false
  const isComparable = log.epochs.length > 0 && other.log.epochs.length > 0
  return isComparable ? missingFrom(log, rangesOf(other.log)).length > 0 : other.log.logEndOffset > log.logEndOffset
}

function isLiveEqual({ access, log }: Replica, best: Replica): boolean {
  return access === 'live' && log !== null && !lacks(log, best)
}

type Known = Replica & { readonly log: ReplicaLog }

/** Replicas whose logs are known, the best first. A refilled log has the newest epoch, and the fewest records. */
export function ranked(state: PartitionState, copies: readonly Replica[]): Replica[] {
  const known = copies.filter((copy): copy is Known => copy.log !== null && copy.returns)
  // Of two histories that share nothing, the later one counts only if it has as many committed records.
  const beganAgain = (log: ReplicaLog): boolean =>
    log.logStartOffset === 0 &&
    known.some(({ log: other }) => {
      const [first, last] = [log.epochs[0]?.epoch, other.epochs.at(-1)?.epoch]
      const isUnrelated = first !== undefined && last !== undefined && last < first
      return isUnrelated && other.logEndOffset > (log.highWatermark ?? log.logEndOffset)
    })
  const tier = ({ isRefilled, log }: Known): number => (isEmptyLog(log) ? 2 : isRefilled || beganAgain(log) ? 1 : 0)
  const order = rankOrder(state, 'rank')
  return known.toSorted((a, b) => tier(a) - tier(b) || order(a.log, b.log))
}

/** The mounted disk that will not be used again, if its log is the best and no replica that returns has all of it. */
export function bestOnReadableDisk({ state, copies }: Partition): Replica | null {
  const isOnDisk = ({ fate, source }: Replica): boolean => fate === 'readable' && source === 'disk'
  if (!copies.some(isOnDisk)) return null
  const revived = copies.map((copy) =>
    isOnDisk(copy) ? { ...copy, log: copy.held, returns: true, isRefilled: false } : copy,
  )
  const [best] = ranked(state, revived)
  const source = copies.find(({ broker }) => broker === best?.broker)
  if (best === undefined || source === undefined || !isOnDisk(source) || !source.isExact) return null
  return copies.every(({ log, returns }) => log === null || !returns || lacks(log, best)) ? source : null
}

/** Unread replicas that may still have the partition's history. */
function holdersOf({ unread }: Contest): Replica[] {
  return unread.filter(({ isSuspect, fate }) => !isSuspect || fate === 'unsure')
}

/** The replicas that lose what they should not, if this one leads. */
function victimsOf(leader: Replica, contest: Contest): Replica[] {
  const { best } = contest
  const isBeaten =
    best !== null &&
    best !== leader &&
    mayHold(best) &&
    (leader.log === null ? leader.isSuspect : lacks(leader.log, best))
  return [
    ...(isBeaten ? [best] : []),
    ...(leader.isSuspect ? holdersOf(contest).filter((copy) => copy !== leader) : []),
  ]
}

function mayLeadUnread(state: PartitionState, { mayLead, unread }: Contest): boolean {
  return mayLead.some(({ log }) => log === null) || unread.some(({ broker }) => hasRole(broker, state))
}

/** The offsets of `copy` that no salvage holds and one of these leaders lacks. `tail`: those that one may lack. */
function unsavedUnder(
  leaders: readonly Replica[],
  copy: Replica,
  secured: readonly LostRange[],
  tail: readonly LostRange[] = NONE,
): Unsaved | null {
  const { held } = copy
  const lost = leaders.reduce<readonly LostRange[]>((cut, leader) => {
    const log = leader.log ?? (leader.isSuspect ? emptyLog(leader.broker) : null)
    return held === null || log === null || log === held ? cut : cut.concat(lossOf(log, held).ranges)
  }, NONE)
  if (lost.length + tail.length === 0) return null
  const diverged = orNone(withoutRanges(mergeRanges(lost), secured))
  const doubtful = orNone(withoutRanges(tail, secured.concat(diverged)))
  return diverged.length + doubtful.length === 0 ? null : { copy, diverged, doubtful }
}

/** What is truncated at once, and is unsaved, if one of these brokers leads. `started`: it starts for that. */
export function truncatedUnder(
  { copies, secured }: Partition,
  brokers: readonly number[],
  started: number | null,
): readonly Unsaved[] {
  const leaders = copies.filter(({ broker, log, isSuspect }) => brokers.includes(broker) && (log !== null || isSuspect))
  if (leaders.length === 0) return NONE
  return copies
    .filter(({ broker, access }) => access !== 'away' || broker === started)
    .flatMap((copy) => {
      const others = leaders.filter((leader) => leader !== copy)
      return unsavedUnder(others, copy, secured) ?? []
    })
}

/** What is saved ahead of any decision, because a likely leader lacks it. */
function unsavedOn(copy: Replica, { state, copies, secured }: Partition, contest: Contest): Unsaved | null {
  const { held, returns, fate, source, access } = copy
  if (held === null) return null
  const { best, live, mayLead } = contest
  const isReplaced = !returns || fate === 'readable'
  const harmless = mayLead.filter((leader) => victimsOf(leader, contest).length === 0)
  // A disk that returns with its broker can wait until the leader is known.
  const leaders = distinct([best, access === 'away' && !isReplaced ? null : live, ...harmless]).filter(
    (leader) => leader.log !== null,
  )
  if (isReplaced) {
    if (source !== 'disk') return null
    // The disk of a broker that stays down can wait for the leader. One that is replaced for a restart cannot.
    if (!returns && copies.some(mayHold)) return null
    const isOnlyCopy = leaders.length === 0 || !copies.some(mayHold)
    return unsavedUnder(isOnlyCopy ? [{ ...copy, log: emptyLog(copy.broker) }] : leaders, copy, secured)
  }
  const mayBeReplaced = copy.isRefilled && holdersOf(contest).length > 0
  const uncommitted = mayBeReplaced ? 0 : mayLeadUnread(state, contest) ? held.highWatermark : null
  const tail = uncommitted === null || source === null ? NONE : byEpoch(held, uncommitted, held.logEndOffset)
  return unsavedUnder(leaders, copy, secured, tail)
}

function startEffect(copy: Replica, partition: Partition, contest: Contest): StartEffect {
  const leaders = contest.returning.get(copy) ?? NONE
  if (leaders.length === 0) return { broker: copy.broker, risks: NONE, leaders: NONE }
  const brokers = leaders.map(({ broker }) => broker)
  const suspects = leaders.filter(({ isSuspect }) => isSuspect)
  const silent = partition.copies.filter(
    (other) => other.access === 'silent' && (suspects.length > 0 || leaders.includes(other)),
  )
  if (silent.length + suspects.length === 0) return { broker: copy.broker, risks: NONE, leaders: brokers }
  const victims = distinct(suspects.flatMap((leader) => victimsOf(leader, contest)))
  const replaced = victims.filter((other) => other.access === 'away' && other !== copy)
  const risk = (code: Risk['code'], { broker }: Replica): Risk => ({ code, holder: broker })
  return {
    broker: copy.broker,
    risks: [...silent.map((other) => risk('silent', other)), ...replaced.map((other) => risk('replaces', other))],
    leaders: brokers,
  }
}
