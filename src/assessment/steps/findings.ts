import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import { hasRole, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { byEpoch, lossOf } from '../../kafka/replication/loss.js'
import { predictedWinner, winnerOrNull } from '../../kafka/replication/predicted-winner.js'
import { type LostRange, mergeRanges, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { emptyLog, type StopKind, winnerOfReturn } from '../../kafka/replication/return-effect.js'
import { NONE } from '../../lib/shared-lists.js'
import { runAtOnce } from '../../lib/slices.js'
import {
  type ClassFindings,
  changed,
  type Exposure,
  type Findings,
  lacks,
  mayHold,
  type Partition,
  type Replica,
  type Risk,
  ranked,
  replicaOn,
  type StartEffect,
  type Unsaved,
} from './partition.js'
import { STRIDE, type World } from './world.js'

/** Worked out once for each class. Only the offsets that are unsaved are worked out for each partition. */
export function findingsOf(partition: Partition): Findings {
  if (partition.findings !== null) return partition.findings
  partition.peers.findings ??= classFindings(changed(partition, { secured: NONE, saves: 0 }))
  const { common, exposures } = partition.peers.findings
  const unsaved =
    exposures.length === 0 ? NONE : exposures.flatMap((exposure) => unsavedOf(partition, exposure) ?? NONE)
  partition.findings =
    common === null ? ledFindings(partition) : unsaved.length === 0 ? common : withUnsaved(common, unsaved)
  return partition.findings
}

function withUnsaved({ live, touched, dangers, exposed, starts }: Findings, unsaved: readonly Unsaved[]): Findings {
  return { live, touched, dangers, unsaved, exposed, starts }
}

/** The partitions of a world that the rules look for, so that no rule has to go through all of them. */
interface Index {
  readonly offline: Partition[]
  /** Those with unsaved or exposed records. */
  readonly toSave: Partition[]
  readonly endangered: Partition[]
  readonly doubtful: Partition[]
}

const indexes = new WeakMap<World['partitions'], Index>()

export function indexOf(world: World): Index {
  return indexes.get(world.partitions) ?? runAtOnce(indexing(world))
}

/** `indexOf`, yielding where a caller can pause. Most of the rules' work is in the findings. */
export function* indexing({ partitions }: World): Generator<void, Index> {
  const known = indexes.get(partitions)
  if (known !== undefined) return known
  const index: Index = { offline: [], toSave: [], endangered: [], doubtful: [] }
  const add = (partition: Partition): void => {
    const { unsaved, exposed, dangers } = findingsOf(partition)
    if (partition.state.leader === null) index.offline.push(partition)
    if (unsaved.length + exposed.length > 0) index.toSave.push(partition)
    if (dangers.length > 0) index.endangered.push(partition)
    if (partition.isDoubtful) index.doubtful.push(partition)
  }
  for (let from = 0; from < partitions.length; from += STRIDE) {
    partitions.slice(from, from + STRIDE).forEach(add)
    yield
  }
  indexes.set(partitions, index)
  return index
}

function classFindings(partition: Partition): ClassFindings {
  if (partition.state.leader === null) return offlineFindings(partition)
  const findings = ledFindings(partition)
  return { common: findings.unsaved.length === 0 ? findings : null, exposures: NONE }
}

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
function offlineFindings(partition: Partition): ClassFindings {
  const { state, replicas, isWatched } = partition
  const contest = contestOf(partition)
  const { live, touched, returning, mayLead } = contest
  const isExposed = isWatched && live?.log != null && !isEmptyLog(live.log) && mayLeadUnread(state, contest)
  const exposed = isExposed ? [live, ...replicas.filter((other) => other !== live && isLiveEqual(other, live))] : []
  const common = {
    live: live?.broker ?? null,
    touched,
    dangers: mayLead
      .filter(({ access, log }) => access === 'live' && log !== null)
      .map((leader) => ({ broker: leader.broker, holders: victimsOf(leader, contest) }))
      .filter(({ holders }) => holders.length > 0),
    unsaved: NONE,
    exposed: exposed.map(({ broker }) => broker),
    starts: [...returning.keys()].map((replica) => startEffect(replica, partition, contest)),
  }
  const exposures = replicas.flatMap((replica) => exposureOf(replica, partition, contest) ?? [])
  return { common, exposures: exposures.filter((exposure) => unsavedOf(partition, exposure) !== null) }
}

function contestOf({ state, replicas }: Partition): Contest {
  const order = ranked(state, replicas)
  const live = [...order, ...replicas].find(({ access }) => access === 'live') ?? null
  const [first = null] = order
  const away = replicas.filter(({ access, returns }) => access === 'away' && returns)
  const alive = replicas.filter(({ access }) => access !== 'away')
  const winner = winnerOrNull(predictedWinner(state, state.replicas, (id) => replicaOn(alive, id) !== null, 'touch'))
  const touched = replicaOn(replicas, winner)
  const returning = new Map(
    away.map((replica) => [
      replica,
      distinct(stopsOf(replica).map((stop) => leaderAfterStart(state, alive, replica, stop))),
    ]),
  )
  return {
    live,
    best: first !== null && live?.log != null && !lacks(live.log, first) ? live : first,
    returning,
    unread: away.filter((replica) => replica.log === null && mayHold(replica)),
    touched,
    mayLead: distinct([touched].concat(...returning.values())),
  }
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
  const winner = winnerOfReturn(state, { broker: started.broker, stop }, (id) => replicaOn(alive, id) !== null, 'touch')
  return winner.kind === 'none' ? null : (replicaOn(alive, winnerOrNull(winner)) ?? started)
}

/** Each once, in the order of first mention. For lists this short it is several times faster than a Set. */
function distinct(replicas: readonly (Replica | null)[]): Replica[] {
  return replicas.filter(
    (replica, index): replica is Replica => replica !== null && replicas.indexOf(replica) === index,
  )
}

function isLiveEqual({ access, log }: Replica, best: Replica): boolean {
  return access === 'live' && log !== null && !lacks(log, best)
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
    ...(leader.isSuspect ? holdersOf(contest).filter((replica) => replica !== leader) : []),
  ]
}

function mayLeadUnread(state: PartitionState, { mayLead, unread }: Contest): boolean {
  return mayLead.some(({ log }) => log === null) || unread.some(({ broker }) => hasRole(broker, state))
}

/** The exposed offsets that no salvage holds. Null: there are none. */
function unsavedOf({ replicas, secured }: Partition, { broker, leaders, tail }: Exposure): Unsaved | null {
  const replica = replicaOn(replicas, broker)
  const held = replica?.held
  if (replica === null || held == null) return null
  let lost = leaders === 'all' ? lossOf(emptyLog(broker), held).ranges : NONE
  for (const leader of replicas) {
    if (leaders === 'all' || !leaders.includes(leader.broker)) continue
    const log = leader.log ?? (leader.isSuspect ? emptyLog(leader.broker) : null)
    if (log !== null && log !== held) lost = lost.concat(lossOf(log, held).ranges)
  }
  const from = tail === 'none' ? null : tail === 'all' ? 0 : held.highWatermark
  const diverged = withoutRanges(mergeRanges(lost), secured)
  const doubtful =
    from === null ? NONE : withoutRanges(byEpoch(held, from, held.logEndOffset), secured.concat(diverged))
  return diverged.length + doubtful.length === 0 ? null : { replica, diverged, doubtful }
}

/** What is truncated at once, and is unsaved, if one of these brokers leads. `started`: it starts for that. */
export function truncatedUnder(
  partition: Partition,
  leaders: readonly number[],
  started: number | null,
): readonly Unsaved[] {
  const { replicas } = partition
  if (!replicas.some(({ broker, log, isSuspect }) => (log !== null || isSuspect) && leaders.includes(broker)))
    return NONE
  return replicas
    .filter(({ broker, access }) => access !== 'away' || broker === started)
    .flatMap(
      ({ broker }) =>
        unsavedOf(partition, { broker, leaders: leaders.filter((id) => id !== broker), tail: 'none' }) ?? NONE,
    )
}

/** What is saved ahead of any decision, because a likely leader lacks it. */
function exposureOf(replica: Replica, { state, replicas }: Partition, contest: Contest): Exposure | null {
  const { broker, held, returns, fate, source, access } = replica
  if (held === null) return null
  const { best, live, mayLead } = contest
  const isReplaced = !returns || fate === 'readable'
  const harmless = mayLead.filter((leader) => victimsOf(leader, contest).length === 0)
  // A disk that returns with its broker can wait until the leader is known.
  const leaders = distinct([best, access === 'away' && !isReplaced ? null : live, ...harmless])
    .filter(({ log }) => log !== null)
    .map((leader) => leader.broker)
  if (isReplaced) {
    if (source !== 'disk') return null
    // The disk of a broker that stays down can wait for the leader. One that is replaced for a restart cannot.
    if (!returns && replicas.some(mayHold)) return null
    const isOnlyCopy = leaders.length === 0 || !replicas.some(mayHold)
    return { broker, leaders: isOnlyCopy ? 'all' : leaders, tail: 'none' }
  }
  const mayBeReplaced = replica.isRefilled && holdersOf(contest).length > 0
  const tail = mayBeReplaced ? 'all' : mayLeadUnread(state, contest) ? 'uncommitted' : 'none'
  return { broker, leaders, tail: source === null ? 'none' : tail }
}

function startEffect(replica: Replica, partition: Partition, contest: Contest): StartEffect {
  const leaders = contest.returning.get(replica) ?? NONE
  if (leaders.length === 0) return { broker: replica.broker, risks: NONE, leaders: NONE }
  const brokers = leaders.map(({ broker }) => broker)
  const suspects = leaders.filter(({ isSuspect }) => isSuspect)
  const silent = partition.replicas.filter(
    (other) => other.access === 'silent' && (suspects.length > 0 || leaders.includes(other)),
  )
  if (silent.length + suspects.length === 0) return { broker: replica.broker, risks: NONE, leaders: brokers }
  const victims = distinct(suspects.flatMap((leader) => victimsOf(leader, contest)))
  const replaced = victims.filter((other) => other.access === 'away' && other !== replica)
  const risk = (code: Risk['code'], { broker }: Replica): Risk => ({ code, holder: broker })
  return {
    broker: replica.broker,
    risks: [...silent.map((other) => risk('silent', other)), ...replaced.map((other) => risk('replaces', other))],
    leaders: brokers,
  }
}

/** Salvages of an emptied leader before it is stopped anyway: producers may never pause. */
export const MOST_SAVES = 3

/** What an unavailable replica is known to truncate once it follows the partition's leader. */
export function lostByFollowing(
  { state, replicas }: Pick<Partition, 'state' | 'replicas'>,
  { held }: Replica,
): readonly LostRange[] {
  const leaderLog = replicas.find(({ broker }) => broker === state.leader)?.log ?? null
  if (leaderLog === null || held === null) return NONE
  const older = rangesOf(held).filter(({ epoch }) => epoch !== null && epoch < state.leaderEpoch)
  return missingFrom(leaderLog, older)
}

/** Of a partition with a leader: an unavailable replica follows that leader as soon as it is back. */
function ledFindings({ state, replicas, secured, saves }: Partition): Findings {
  const leader = replicas.find(({ broker }) => broker === state.leader)
  const away = replicas.filter(({ access }) => access === 'away')
  const leaderLog = leader?.log ?? null
  const lostBy = (replica: Replica): readonly LostRange[] =>
    withoutRanges(lostByFollowing({ state, replicas }, replica), secured)
  // Stopping the leader is in vain if its log would be chosen again.
  const wouldReplaceLeader = (replica: Replica): boolean =>
    leader === undefined || ranked(state, [leader, replica])[0] === replica
  const isHolder = (replica: Replica): boolean =>
    mayHold(replica) &&
    !replica.hasFollowed &&
    (!replica.isSuspect || replica.fate === 'unsure') &&
    (replica.log === null || (lostBy(replica).length > 0 && wouldReplaceLeader(replica)))
  const holders = leader?.isSuspect === true ? away.filter(isHolder) : []
  const written = holders.length > 0 && leaderLog !== null && leader?.isRefilled === true && saves < MOST_SAVES
  const unsaved: Unsaved[] = [
    ...away.map((replica) => ({ replica, diverged: lostBy(replica), doubtful: [] })),
    ...(written ? [{ replica: leader, diverged: withoutRanges(rangesOf(leaderLog), secured), doubtful: [] }] : []),
  ].filter(({ diverged }) => diverged.length > 0)
  const risksOf = (replica: Replica): Risk[] => {
    if (leader !== undefined && holders.includes(replica)) return [{ code: 'emptiedLeader', holder: leader.broker }]
    const hasUnsaved = unsaved.some((entry) => entry.replica === replica)
    if (hasUnsaved && replica.source !== null) return [{ code: 'unsaved', holder: replica.broker }]
    return hasUnsaved || replica.isOwed ? [{ code: 'unreadDisk', holder: replica.broker }] : []
  }
  // Followers that have copied the emptied log would take its place.
  const cut = replicas.filter(({ broker, access }) => access !== 'away' && state.isr.includes(broker))
  return {
    live: null,
    touched: null,
    dangers:
      holders.length === 0
        ? []
        : [...cut.filter((replica) => replica !== leader), ...cut.filter((replica) => replica === leader)].map(
            ({ broker }) => ({
              broker,
              holders,
            }),
          ),
    unsaved,
    exposed: [],
    starts: away.map((replica) => ({ broker: replica.broker, risks: risksOf(replica), leaders: [] })),
  }
}
