import type { ReplicaLog } from '../../cluster/replica-log.js'
import { hasRole, lastLeader, type PartitionState } from '../../cluster/snapshot.js'
import { missingFrom, rangesOf } from '../incident/observe-partitions.js'
import { winnerOfReturn } from '../missing-brokers/return-effect.js'
import { byEpoch, lossOf } from '../planning/loss.js'
import type { LostRange } from '../planning/plan.js'
import { predictedWinner } from '../planning/predicted-winner.js'
import { mergeRanges, withoutRanges } from '../planning/ranges.js'
import { isEmptyLog, rankOrder } from '../planning/rank.js'
import type { Case, Copy } from './world.js'

/**
 * Why a start would lose records of a partition.
 * wipes: it makes a leader of a log with less than the live replica on `holder`.
 * waitsFor: the same, and `holder` is unavailable. emptiedLeader: it follows `holder`, whose log was emptied.
 * silent: the log on `holder` is unknown although its broker runs, and it would lead or follow a suspect leader.
 * unsaved: records on `holder` can be read and are not saved yet. unreadDisk: those on `holder` cannot be read.
 */
export interface Risk {
  readonly code: 'wipes' | 'waitsFor' | 'emptiedLeader' | 'silent' | 'unsaved' | 'unreadDisk'
  readonly holder: number
}

/** What the start of one broker does to one partition. */
export interface StartEffect {
  readonly broker: number
  readonly risks: readonly Risk[]
  /** The replica that may lead then; null: none. */
  readonly leader: number | null
  /** It leads before an unread replica is back, which may have a diverged tail (other) or the newest records (last). */
  readonly passes: 'last' | 'other' | null
}

/** Offsets of one replica that no salvage holds yet. */
export interface Unsaved {
  readonly copy: Copy
  /** Another log shows that they have diverged. */
  readonly diverged: readonly LostRange[]
  /** A leader that was not read may lack them. */
  readonly doubtful: readonly LostRange[]
}

/** A running broker that has to be stopped, and the replicas that it endangers. */
export interface Danger {
  readonly broker: number
  readonly holders: readonly Copy[]
}

/** What follows from one partition alone. */
export interface Findings {
  /** The live replica to elect. Null: there is none, or the partition has a leader. */
  readonly candidate: Copy | null
  /** Unavailable replicas that will return and may hold more than the candidate. */
  readonly awaited: readonly Copy[]
  readonly dangers: readonly Danger[]
  readonly unsaved: readonly Unsaved[]
  /** The live log whose newest records are saved as a precaution, since an unread replica may become leader. */
  readonly exposed: Copy | null
  readonly starts: readonly StartEffect[]
  /** The running broker that any start makes leader, although its log is unknown. */
  readonly blindLeader: number | null
}

/** Salvages of an emptied leader before it is stopped anyway: producers may never pause. */
export const MOST_SAVES = 3

const cache = new WeakMap<Case, Findings>()

export function findingsOf(partition: Case): Findings {
  const findings = cache.get(partition) ?? (partition.state.leader === null ? ofOffline(partition) : ofLed(partition))
  cache.set(partition, findings)
  return findings
}

/** Whether the replica may hold records that come back with it. */
export function mayHold({ returns, fate, log }: Copy): boolean {
  return returns && (fate === 'kept' || fate === 'unsure') && (log === null || !isEmptyLog(log))
}

function lacks(log: ReplicaLog, other: Copy): boolean {
  if (other.log === null) return false
  const isComparable = log.epochs.length > 0 && other.log.epochs.length > 0
  return isComparable ? missingFrom(log, rangesOf(other.log)).length > 0 : other.log.logEndOffset > log.logEndOffset
}

/** Replicas whose logs are known, the best first. A refilled log has the newest epoch, and the fewest records. */
function ranked(state: PartitionState, copies: readonly Copy[]): Copy[] {
  const known = copies.flatMap((copy) => (copy.log !== null && copy.returns ? [{ copy, log: copy.log }] : []))
  const beganAgain = (log: ReplicaLog): boolean =>
    log.logStartOffset === 0 &&
    known.some(({ log: other }) => {
      const [first, last] = [log.epochs[0]?.epoch, other.epochs.at(-1)?.epoch]
      return first !== undefined && last !== undefined && last < first && other.logEndOffset > log.logEndOffset
    })
  const tier = ({ copy, log }: (typeof known)[number]): number =>
    isEmptyLog(log) ? 2 : copy.isRefilled || beganAgain(log) ? 1 : 0
  const order = rankOrder(state, 'rank')
  return [...known].sort((a, b) => tier(a) - tier(b) || order(a.log, b.log)).map(({ copy }) => copy)
}

function ofOffline({ state, copies, secured, isWatched }: Case): Findings {
  const order = ranked(state, copies)
  const live = order.find(({ access }) => access === 'live') ?? copies.find(({ access }) => access === 'live') ?? null
  const first = order[0] ?? null
  const best = first !== null && live?.log != null && !lacks(live.log, first) ? live : first
  const away = copies.filter(({ access, returns }) => access === 'away' && returns)
  const unread = away.filter((copy) => copy.log === null && mayHold(copy))
  const holders = unread.filter(({ isSuspect, fate }) => !isSuspect || fate === 'unsure')
  /** The replicas that lose what they should not, if this one leads. */
  const victimsOf = (leader: Copy): Copy[] => {
    const beaten =
      best !== null &&
      best !== leader &&
      mayHold(best) &&
      (leader.log === null ? leader.isSuspect : lacks(leader.log, best))
    return [...(beaten ? [best] : []), ...(leader.isSuspect ? holders.filter((copy) => copy !== leader) : [])]
  }
  const isLive = (broker: number): boolean => copies.some((copy) => copy.broker === broker && copy.access !== 'away')
  const copyOf = (winner: ReturnType<typeof predictedWinner>): Copy[] =>
    copies.filter(({ broker }) => winner.kind === 'broker' && broker === winner.broker)
  const leadersAfter = (copy: Copy): Copy[] => {
    const winners = (['clean', 'unclean'] as const).map((stop) =>
      winnerOfReturn(state, { broker: copy.broker, stop }, isLive, 'touch'),
    )
    return winners.some(({ kind }) => kind === 'unknown') ? [copy] : [...new Set(winners.flatMap(copyOf))]
  }
  const [touched = null] = copyOf(predictedWinner(state, state.replicas, isLive, 'touch'))
  const leadersByStart = away.map((copy) => ({ copy, leaders: leadersAfter(copy) }))
  const mayLead = new Set([...(touched === null ? [] : [touched]), ...leadersByStart.flatMap(({ leaders }) => leaders)])
  const isLeaderUnread =
    [...mayLead].some(({ log }) => log === null) || unread.some((copy) => hasRole(copy.broker, state))
  const references = [...new Set([best, live, ...mayLead])].flatMap((copy) =>
    copy?.log != null && (copy === best || copy === live || victimsOf(copy).length === 0) ? [copy.log] : [],
  )
  const unsaved = copies.flatMap((copy): Unsaved[] => {
    const { held, returns, fate } = copy
    if (held === null) return []
    if (!returns || fate === 'readable') {
      // The disk of a broker that stays down can wait for the leader, unless the partition comes back empty.
      const isKeptWhole = references.length === 0 || !copies.some(mayHold)
      if (copy.source !== 'disk' || (!returns && copies.some(mayHold))) return []
      const lost = isKeptWhole ? rangesOf(held) : references.flatMap((log) => lossOf(log, held).ranges)
      const diverged = withoutRanges(mergeRanges(lost), secured)
      return diverged.length === 0 ? [] : [{ copy, diverged, doubtful: [] }]
    }
    // The best log is elected unless no order of steps allows it, and then `lastResort` saves it.
    const leaders = copy === best ? references.filter(({ broker }) => broker !== live?.broker) : references
    const lost = leaders.flatMap((log) => (log.broker === copy.broker ? [] : lossOf(log, held).ranges))
    const diverged = withoutRanges(mergeRanges(lost), secured)
    const uncommitted = copy.isRefilled && holders.length > 0 ? 0 : isLeaderUnread ? held.highWatermark : null
    const tail = uncommitted === null || copy.source === null ? [] : byEpoch(held, uncommitted, held.logEndOffset)
    const doubtful = withoutRanges(tail, [...secured, ...diverged])
    return diverged.length + doubtful.length === 0 ? [] : [{ copy, diverged, doubtful }]
  })
  const isExposed = isWatched && isLeaderUnread && live?.log != null && !isEmptyLog(live.log)
  const starts = leadersByStart.map(({ copy, leaders }): StartEffect => {
    // The last leader is elected as soon as the ELR is empty, which the start of any other broker can bring about.
    const mayLeadSoon = copy.broker === lastLeader(state) ? [copy] : []
    const victims = [...new Set([...leaders, ...mayLeadSoon].flatMap(victimsOf))]
    // Live replicas, and the started one, follow the new leader at once.
    const cut =
      leaders.length === 0 ? [] : unsaved.filter((entry) => entry.copy.access !== 'away' || entry.copy === copy)
    const isBlind = [...leaders, ...mayLeadSoon].some(({ isSuspect }) => isSuspect)
    const silent = copies.filter((other) => other.access === 'silent' && (isBlind || leaders.includes(other)))
    // A stopped replica whose log is known has to be back, and saved, before an unread one leads.
    const atStake = leaders.some(({ log }) => log === null) ? away.filter(mayHold) : unread
    const passed = leaders.length === 0 ? [] : atStake.filter((other) => other !== copy)
    return {
      broker: copy.broker,
      risks: [
        ...silent.map(({ broker }): Risk => ({ code: 'silent', holder: broker })),
        ...victims.map(
          ({ broker, access }): Risk => ({ code: access === 'away' ? 'waitsFor' : 'wipes', holder: broker }),
        ),
        ...cut
          .filter((entry) => entry.copy !== copy || leaders.some((leader) => leader !== copy))
          .map(
            ({ copy: { broker, source } }): Risk => ({
              code: source === null ? 'unreadDisk' : 'unsaved',
              holder: broker,
            }),
          ),
      ],
      leader: leaders[0]?.broker ?? null,
      passes: passed.some(({ broker }) => broker === lastLeader(state)) ? 'last' : passed.length > 0 ? 'other' : null,
    }
  })
  const isAwaited = (copy: Copy): boolean =>
    mayHold(copy) &&
    (copy.log === null
      ? !(copy.isSuspect && hasRole(copy.broker, state))
      : // A role lets Kafka elect it cleanly, and producers may have written to it since it was read.
        copy === best || (hasRole(copy.broker, state) && !copy.isSuspect && victimsOf(copy).length === 0))
  return {
    // Kafka elects a replica with a role whatever the order, so an equally good one has to be the choice.
    candidate: touched?.access === 'live' && victimsOf(touched).length === 0 ? touched : live,
    awaited: away.filter(isAwaited),
    dangers: [...mayLead]
      .filter(({ access, log }) => access === 'live' && log !== null)
      .map((leader) => ({ broker: leader.broker, holders: victimsOf(leader) }))
      .filter((danger) => danger.holders.length > 0),
    unsaved,
    exposed: isExposed ? live : null,
    starts,
    blindLeader: touched?.access === 'silent' ? touched.broker : null,
  }
}

function ofLed({ state, copies, secured, saves }: Case): Findings {
  const leader = copies.find(({ broker }) => broker === state.leader)
  const away = copies.filter(({ access }) => access === 'away')
  const leaderLog = leader?.log ?? null
  const lostBy = ({ held }: Copy): readonly LostRange[] => {
    if (leaderLog === null || held === null) return []
    const older = rangesOf(held).filter(({ epoch }) => epoch !== null && epoch < state.leaderEpoch)
    return withoutRanges(missingFrom(leaderLog, older), secured)
  }
  const isHolder = (copy: Copy): boolean =>
    mayHold(copy) && (!copy.isSuspect || copy.fate === 'unsure') && (copy.log === null || lostBy(copy).length > 0)
  const holders = leader?.isSuspect === true ? away.filter(isHolder) : []
  const written = holders.length > 0 && leaderLog !== null && leader?.isRefilled === true && saves < MOST_SAVES
  const unsaved: Unsaved[] = [
    ...away.map((copy) => ({ copy, diverged: lostBy(copy), doubtful: [] })),
    ...(written ? [{ copy: leader, diverged: withoutRanges(rangesOf(leaderLog), secured), doubtful: [] }] : []),
  ].filter(({ diverged }) => diverged.length > 0)
  const risksOf = (copy: Copy): Risk[] => {
    if (leader !== undefined && holders.includes(copy)) return [{ code: 'emptiedLeader', holder: leader.broker }]
    const hasUnsaved = unsaved.some((entry) => entry.copy === copy)
    if (hasUnsaved && copy.source !== null) return [{ code: 'unsaved', holder: copy.broker }]
    return hasUnsaved || copy.isOwed ? [{ code: 'unreadDisk', holder: copy.broker }] : []
  }
  // Followers that have copied the emptied log would take its place.
  const cut = copies.filter(({ broker, access }) => access !== 'away' && state.isr.includes(broker))
  return {
    candidate: null,
    awaited: [],
    dangers:
      holders.length === 0
        ? []
        : [...cut.filter((copy) => copy !== leader), ...cut.filter((copy) => copy === leader)].map(({ broker }) => ({
            broker,
            holders,
          })),
    unsaved,
    exposed: null,
    blindLeader: null,
    starts: away.map((copy) => ({ broker: copy.broker, risks: risksOf(copy), leader: null, passes: null })),
  }
}
