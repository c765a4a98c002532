import type { ReplicaLog } from '../../cluster/replica-log.js'
import { sameEpochs } from '../../cluster/same-reads.js'
import { hasRole, lastLeader, type PartitionState } from '../../cluster/snapshot.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { missingFrom, rangesOf } from '../incident/observe-partitions.js'
import { winnerOfReturn } from '../missing-brokers/return-effect.js'
import { byEpoch, lossOf } from '../planning/loss.js'
import type { LostRange } from '../planning/plan.js'
import { type PredictedWinner, predictedWinner } from '../planning/predicted-winner.js'
import { mergeRanges, withoutRanges } from '../planning/ranges.js'
import { isEmptyLog, rankOrder } from '../planning/rank.js'
import { type Findings, mayHold, type Risk, type StartEffect, type Unsaved } from './finding.js'
import type { Case, Copy } from './world.js'

/** The replicas of an offline partition: which should lead, and which Kafka would elect. */
interface Contest {
  /** The best live replica. */
  readonly live: Copy | null
  /** The best known log, on a broker that runs or will. */
  readonly best: Copy | null
  /** Unavailable replicas that will return, each with those that may lead once it has. */
  readonly returning: ReadonlyMap<Copy, readonly Copy[]>
  /** Of those, the ones that may hold records and were not read. */
  readonly unread: readonly Copy[]
  /** The replica that Kafka elects as soon as anything touches the partition. */
  readonly touched: Copy | null
  /** Every replica that Kafka may elect by itself. */
  readonly mayLead: readonly Copy[]
}

/** Of a partition without a leader. Unclean elections are taken to be off: that is the first step. */
export function offlineFindings(partition: Case): Findings {
  const { state, copies, isWatched } = partition
  const contest = contestOf(partition)
  const { live, best, touched, returning, mayLead } = contest
  const unsaved = copies.map((copy) => unsavedOn(copy, partition, contest)).filter((entry) => entry !== null)
  const isAwaited = (copy: Copy): boolean => {
    // A role lets Kafka elect it cleanly, and producers may have written to it since it was read.
    if (hasRole(copy.broker, state) && !copy.isSuspect && victimsOf(copy, contest).length === 0) return true
    return mayHold(copy) && (copy.log === null ? !hasRole(copy.broker, state) : copy === best)
  }
  const isExposed = isWatched && live?.log != null && !isEmptyLog(live.log) && mayLeadUnread(state, contest)
  return {
    // Kafka elects a replica with a role whatever the order, so an equally good one has to be the choice.
    candidate: touched?.access === 'live' && victimsOf(touched, contest).length === 0 ? touched : live,
    awaited: [...returning.keys()].filter(isAwaited),
    dangers: mayLead
      .filter(({ access, log }) => access === 'live' && log !== null)
      .map((leader) => ({ broker: leader.broker, holders: victimsOf(leader, contest) }))
      .filter(({ holders }) => holders.length > 0),
    unsaved,
    exposed: isExposed ? [live, ...copies.filter((copy) => copy !== live && isLiveEqual(copy, live))] : [],
    starts: [...returning.keys()].map((copy) => startEffect(copy, partition, contest, unsaved)),
    blindLeader: touched?.access === 'silent' ? touched.broker : null,
  }
}

function contestOf({ state, copies }: Case): Contest {
  const order = ranked(state, copies)
  const live = [...order, ...copies].find(({ access }) => access === 'live') ?? null
  const [first = null] = order
  const away = copies.filter(({ access, returns }) => access === 'away' && returns)
  const isLive = (broker: number): boolean => copies.some((copy) => copy.broker === broker && copy.access !== 'away')
  const copyOf = (winner: PredictedWinner): Copy | null =>
    winner.kind === 'broker' ? (copies.find(({ broker }) => broker === winner.broker) ?? null) : null
  const leadersAfter = (copy: Copy): Copy[] => {
    const winners = (['clean', 'unclean'] as const).map((stop) =>
      winnerOfReturn(state, { broker: copy.broker, stop }, isLive, 'touch'),
    )
    return winners.some(({ kind }) => kind === 'unknown') ? [copy] : distinct(winners.map(copyOf))
  }
  const touched = copyOf(predictedWinner(state, state.replicas, isLive, 'touch'))
  const returning = new Map(away.map((copy) => [copy, leadersAfter(copy)]))
  return {
    live,
    best: first !== null && live?.log != null && !lacks(live.log, first) ? live : first,
    returning,
    unread: away.filter((copy) => copy.log === null && mayHold(copy)),
    touched,
    mayLead: distinct([touched].concat(...returning.values())),
  }
}

/** Each once, in the order of first mention. For lists this short it is several times faster than a Set. */
function distinct(copies: readonly (Copy | null)[]): Copy[] {
  return copies.filter((copy, index): copy is Copy => copy !== null && copies.indexOf(copy) === index)
}

/** Whether `other` would lead with records that `log` has not got. */
export function lacks(log: ReplicaLog, other: Copy): boolean {
  if (other.log === null) return false
  if (other.log.logEndOffset <= log.logEndOffset && sameEpochs(log.epochs, other.log.epochs)) return false
  const isComparable = log.epochs.length > 0 && other.log.epochs.length > 0
  return isComparable ? missingFrom(log, rangesOf(other.log)).length > 0 : other.log.logEndOffset > log.logEndOffset
}

function isLiveEqual({ access, log }: Copy, best: Copy): boolean {
  return access === 'live' && log !== null && !lacks(log, best)
}

type Known = Copy & { readonly log: ReplicaLog }

/** Replicas whose logs are known, the best first. A refilled log has the newest epoch, and the fewest records. */
export function ranked(state: PartitionState, copies: readonly Copy[]): Copy[] {
  const known = copies.filter((copy): copy is Known => copy.log !== null && copy.returns)
  const beganAgain = (log: ReplicaLog): boolean =>
    log.logStartOffset === 0 &&
    known.some(({ log: other }) => {
      const [first, last] = [log.epochs[0]?.epoch, other.epochs.at(-1)?.epoch]
      return first !== undefined && last !== undefined && last < first && other.logEndOffset > log.logEndOffset
    })
  const tier = ({ isRefilled, log }: Known): number => (isEmptyLog(log) ? 2 : isRefilled || beganAgain(log) ? 1 : 0)
  const order = rankOrder(state, 'rank')
  return known.toSorted((a, b) => tier(a) - tier(b) || order(a.log, b.log))
}

/** The mounted disk that will not be used again, if its log is the best and no replica that returns has all of it. */
export function bestOnReadableDisk({ state, copies }: Case): Copy | null {
  const isOnDisk = ({ fate, source }: Copy): boolean => fate === 'readable' && source === 'disk'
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
function holdersOf({ unread }: Contest): Copy[] {
  return unread.filter(({ isSuspect, fate }) => !isSuspect || fate === 'unsure')
}

/** The replicas that lose what they should not, if this one leads. */
function victimsOf(leader: Copy, contest: Contest): Copy[] {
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

/** The known logs that the steps may let lead. */
function possibleLeaders(contest: Contest): ReplicaLog[] {
  const { best, live, mayLead } = contest
  const harmless = mayLead.filter((copy) => victimsOf(copy, contest).length === 0)
  return distinct([best, live, ...harmless])
    .map(({ log }) => log)
    .filter((log) => log !== null)
}

function unsavedOn(copy: Copy, { state, copies, secured }: Case, contest: Contest): Unsaved | null {
  const { held, returns, fate, source } = copy
  if (held === null) return null
  const cutBy = (leaders: readonly ReplicaLog[]): readonly LostRange[] =>
    leaders.reduce<readonly LostRange[]>(
      (cut, log) => (log.broker === copy.broker ? cut : cut.concat(lossOf(log, held).ranges)),
      NONE,
    )
  const unsaved = (lost: readonly LostRange[], tail: readonly LostRange[] = []): Unsaved | null => {
    if (lost.length + tail.length === 0) return null
    const diverged = orNone(withoutRanges(mergeRanges(lost), secured))
    const doubtful = orNone(withoutRanges(tail, secured.concat(diverged)))
    return diverged.length + doubtful.length === 0 ? null : { copy, diverged, doubtful }
  }
  const leaders = possibleLeaders(contest)
  if (!returns || fate === 'readable') {
    if (source !== 'disk') return null
    if (!copies.some(mayHold)) return unsaved(rangesOf(held))
    // The disk of a broker that stays down can wait for the leader. One that is replaced for a restart cannot.
    return returns ? unsaved(leaders.length === 0 ? rangesOf(held) : cutBy(leaders)) : null
  }
  const mayBeReplaced = copy.isRefilled && holdersOf(contest).length > 0
  const uncommitted = mayBeReplaced ? 0 : mayLeadUnread(state, contest) ? held.highWatermark : null
  const tail = uncommitted === null || source === null ? [] : byEpoch(held, uncommitted, held.logEndOffset)
  // The best log gives way to the live one only if no order of steps lets it lead, and `unblock` then sees to it.
  return unsaved(cutBy(leaders.filter(({ broker }) => copy !== contest.best || broker !== contest.live?.broker)), tail)
}

function startEffect(copy: Copy, { state, copies }: Case, contest: Contest, unsaved: readonly Unsaved[]): StartEffect {
  const leaders = contest.returning.get(copy) ?? []
  const last = lastLeader(state)
  // The last leader is elected as soon as the ELR is empty, which the start of any other broker can bring about.
  const leadersSoon = copy.broker === last ? [...leaders, copy] : leaders
  const victims = distinct(([] as Copy[]).concat(...leadersSoon.map((leader) => victimsOf(leader, contest))))
  const isSuspect = leadersSoon.some((leader) => leader.isSuspect)
  const silent = copies.filter((other) => other.access === 'silent' && (isSuspect || leaders.includes(other)))
  // Live replicas, and the started one, follow the new leader at once.
  const follows = (other: Copy): boolean =>
    other === copy ? leaders.some((leader) => leader !== copy) : other.access !== 'away' && leaders.length > 0
  // A stopped replica whose log is known has to be back, and saved, before an unread one leads.
  const atStake = leaders.some(({ log }) => log === null)
    ? [...contest.returning.keys()].filter(mayHold)
    : contest.unread
  const passed = leaders.length === 0 ? [] : atStake.filter((other) => other !== copy)
  const risk = (code: Risk['code'], { broker }: Copy): Risk => ({ code, holder: broker })
  return {
    broker: copy.broker,
    risks: [
      ...silent.map((other) => risk('silent', other)),
      ...victims.map((victim) => risk(victim.access === 'away' ? 'waitsFor' : 'wipes', victim)),
      ...unsaved
        .filter(({ copy: other }) => follows(other))
        .map(({ copy: other }) => risk(other.source === null ? 'unreadDisk' : 'unsaved', other)),
    ],
    leader: leaders[0]?.broker ?? null,
    passes: passed.some(({ broker }) => broker === last) ? 'last' : passed.length > 0 ? 'other' : null,
  }
}
