import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, type PartitionState } from '../../kafka/cluster/snapshot.js'
import {
  olderThan,
  rangesLackedBy,
  rangesOfReusedEpochs,
  rangesOfUnknownBranch,
} from '../../kafka/replication/log-ranges.js'
import { byEpoch, rangesOf } from '../../kafka/replication/loss.js'
import { predictedWinner, winnerOrNull } from '../../kafka/replication/predicted-winner.js'
import { mergeRanges, type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { emptyLog, type StopKind, winnerOfReturn } from '../../kafka/replication/return-effect.js'
import { NONE } from '../../lib/shared-lists.js'
import { runAtOnce } from '../../lib/slices.js'
import {
  lacksRecordsOf,
  mayReturnWithRecords,
  type OffsetsToSaveRule,
  type Partition,
  type PartitionClassRisks,
  type PartitionRisks,
  partitionWith,
  type Replica,
  replicaOnBroker,
  replicasBestFirst,
  type StartEffect,
  type StartRisk,
  type UnsavedOffsets,
} from './partition.js'
import { nextOfUnknownBranch } from './precaution.js'
import { PARTITIONS_BETWEEN_YIELDS, type World } from './world.js'

// Finds what can go wrong in one partition: which replica Kafka may elect, and which records the others then truncate.
// A replica is 'live' if its broker reports its log, 'silent' if that broker runs and does not, and 'away' if its
// broker or directory is down. `held` is the log that it was last seen with, and `log` the one that it would lead with.
// It is refilled if its log began again on a new disk, and suspect if it is refilled or has shrunk. A role is a place
// in the ISR, ELR or last known ELR. `secured` offsets are saved, or given up by the operator.

/** The risks of one partition. Most are computed once for its whole `PartitionClass`, but not the unsaved offsets. */
export function risksOfPartition(partition: Partition): PartitionRisks {
  if (partition.findings !== null) return partition.findings
  partition.peers.findings ??= classFindings(partitionWith(partition, { secured: NONE, saves: 0 }))
  const { common, exposures } = partition.peers.findings
  if (common === null) {
    partition.findings = findingsWithLeader(partition)
    return partition.findings
  }
  // This runs for each partition in each step of the forecast, and V8's flatMap is several times slower.
  const unsaved = exposures.map((exposure) => unsavedOf(partition, exposure)).filter((one) => one !== null)
  partition.findings = unsaved.length === 0 ? common : withUnsaved(common, unsaved)
  return partition.findings
}

function withUnsaved(
  { live, touched, dangers, exposed, starts }: PartitionRisks,
  unsaved: readonly UnsavedOffsets[],
): PartitionRisks {
  return { live, touched, dangers, unsaved, exposed, starts }
}

/** The partitions of a world, grouped by what the rules look for, so that no rule has to scan all of them. */
interface PartitionsByRisk {
  readonly offline: Partition[]
  /** The partitions whose `PartitionRisks` have entries in `unsaved` or `exposed`. */
  readonly toSave: Partition[]
  readonly endangered: Partition[]
  readonly doubtful: Partition[]
}

const partitionsByRiskCache = new WeakMap<World['partitions'], PartitionsByRisk>()

export function partitionsByRisk(world: World): PartitionsByRisk {
  return partitionsByRiskCache.get(world.partitions) ?? runAtOnce(groupPartitionsByRiskInSlices(world))
}

/** Computes `partitionsByRisk`, and yields where the caller can pause. This is most of the work of an assessment. */
export function* groupPartitionsByRiskInSlices({ partitions }: World): Generator<void, PartitionsByRisk> {
  const known = partitionsByRiskCache.get(partitions)
  if (known !== undefined) return known
  const index: PartitionsByRisk = { offline: [], toSave: [], endangered: [], doubtful: [] }
  const add = (partition: Partition): void => {
    const { unsaved, exposed, dangers } = risksOfPartition(partition)
    if (partition.state.leader === null) index.offline.push(partition)
    if (unsaved.length + exposed.length > 0) index.toSave.push(partition)
    if (dangers.length > 0) index.endangered.push(partition)
    if (partition.isDoubtful) index.doubtful.push(partition)
  }
  for (let from = 0; from < partitions.length; from += PARTITIONS_BETWEEN_YIELDS) {
    partitions.slice(from, from + PARTITIONS_BETWEEN_YIELDS).forEach(add)
    yield
  }
  partitionsByRiskCache.set(partitions, index)
  return index
}

function classFindings(partition: Partition): PartitionClassRisks {
  if (partition.state.leader === null) return offlineFindings(partition)
  const findings = findingsWithLeader(partition)
  return { common: findings.unsaved.length === 0 ? findings : null, exposures: NONE }
}

/** The candidates for leading an offline partition: which replica should lead, and which ones Kafka may elect. */
interface Contest {
  /** The best replica among those that can be elected now. */
  readonly live: Replica | null
  /** The replica with the best known log, among the brokers that run or can start. */
  readonly best: Replica | null
  /** Maps each unavailable replica that will return to the replicas that Kafka may elect when it does. */
  readonly returning: ReadonlyMap<Replica, readonly Replica[]>
  /** The returning replicas that may hold records and whose logs are unknown. */
  readonly unread: readonly Replica[]
  /** The running replica that Kafka elects by itself as soon as anything triggers an election. */
  readonly touched: Replica | null
  /** Every replica that Kafka may elect by itself, either now or when one broker starts. */
  readonly mayLead: readonly Replica[]
}

/** The findings of an offline partition. They assume that `disableUnclean` has switched unclean election off. */
function offlineFindings(partition: Partition): PartitionClassRisks {
  const { state, replicas } = partition
  const contest = contestOf(partition)
  const { live, touched, returning, mayLead } = contest
  const mayLeadShorter =
    mayLeadUnread(state, contest) || mayLead.some((one) => one.access === 'away' && one.isPartlyChecked)
  const isExposed = live?.log != null && !isEmptyLog(live.log) && mayLeadShorter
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
  const exposures = replicas
    .map((replica) => offsetsToSaveRuleOf(replica, partition, contest))
    .filter((one) => one !== null)
  return { common, exposures: exposures.filter((exposure) => unsavedOf(partition, exposure) !== null) }
}

function contestOf({ state, replicas }: Partition): Contest {
  const order = replicasBestFirst(state, replicas)
  const live = [...order, ...replicas].find(({ access }) => access === 'live') ?? null
  const [first = null] = order
  const away = replicas.filter(({ access, returns }) => access === 'away' && returns)
  const alive = replicas.filter(({ access }) => access !== 'away')
  const winner = winnerOrNull(
    predictedWinner(state, state.replicas, (id) => replicaOnBroker(alive, id) !== null, 'touch'),
  )
  const touched = replicaOnBroker(replicas, winner)
  const returning = new Map(
    away.map((replica) => [
      replica,
      distinct(possibleStopKinds(replica).map((stop) => leaderAfterStart(state, alive, replica, stop))),
    ]),
  )
  return {
    live,
    best: first !== null && live?.log != null && !lacksRecordsOf(live.log, first) ? live : first,
    returning,
    unread: away.filter((replica) => replica.log === null && mayReturnWithRecords(replica)),
    touched,
    mayLead: distinct([touched].concat(...returning.values())),
  }
}

/** The kinds of stop to consider for the replica's broker: the known one, or else both. */
export function possibleStopKinds({ stop }: Replica): readonly StopKind[] {
  return stop === null ? ['clean', 'unclean'] : [stop]
}

/**
 * The replica that Kafka elects when `started` returns, or null if the partition stays offline. If Kafka's pick cannot
 * be predicted, `started` is assumed to win. Example: the ELR is [1, 2], broker 1 led last, and both are down. Broker 2
 * leads if it returns from a clean stop. After a kill it leaves the ELR instead, and no replica leads.
 */
export function leaderAfterStart(
  state: PartitionState,
  alive: readonly Replica[],
  started: Replica,
  stop: StopKind,
): Replica | null {
  const winner = winnerOfReturn(
    state,
    { broker: started.broker, stop },
    (id) => replicaOnBroker(alive, id) !== null,
    'touch',
  )
  return winner.kind === 'none' ? null : (replicaOnBroker(alive, winnerOrNull(winner)) ?? started)
}

/** Removes nulls and duplicates, and keeps the order. For lists this short it is several times faster than a Set. */
function distinct(replicas: readonly (Replica | null)[]): Replica[] {
  return replicas.filter(
    (replica, index): replica is Replica => replica !== null && replicas.indexOf(replica) === index,
  )
}

function isLiveEqual({ access, log }: Replica, best: Replica): boolean {
  return access === 'live' && log !== null && !lacksRecordsOf(log, best)
}

/** The unread replicas that may still hold the partition's original records. */
function unreadHoldersOf({ unread }: Contest): Replica[] {
  return unread.filter(({ isSuspect, fate }) => !isSuspect || fate === 'unsure')
}

/**
 * The replicas that would lose records worth keeping if `leader` were elected, since followers truncate to their
 * leader. Example: if broker 2 leads with offsets 0-12, broker 1 with the best log, 0-14, is a victim. If the leader is
 * suspect, every unread replica that may hold the original records is a victim too.
 */
function victimsOf(leader: Replica, contest: Contest): Replica[] {
  const { best } = contest
  const isBeaten =
    best !== null &&
    best !== leader &&
    mayReturnWithRecords(best) &&
    (leader.log === null ? leader.isSuspect : lacksRecordsOf(leader.log, best))
  return [
    ...(isBeaten ? [best] : []),
    ...(leader.isSuspect ? unreadHoldersOf(contest).filter((replica) => replica !== leader) : []),
  ]
}

function mayLeadUnread(state: PartitionState, { mayLead, unread }: Contest): boolean {
  return mayLead.some(({ log }) => log === null) || unread.some(({ broker }) => hasRole(broker, state))
}

/** Applies an `OffsetsToSaveRule` to this partition. Returns the offsets not saved yet, or null if there are none. */
function unsavedOf(
  { replicas, secured }: Partition,
  { broker, leaders, tail }: OffsetsToSaveRule,
): UnsavedOffsets | null {
  const replica = replicaOnBroker(replicas, broker)
  const held = replica?.held
  if (replica === null || held == null) return null
  let lost = leaders === 'all' ? rangesLackedBy(emptyLog(broker), held) : NONE
  const from = tailStart(tail, held)
  let maybeLost: readonly OffsetRange[] = from === null ? NONE : byEpoch(held, from, held.logEndOffset)
  for (const leader of replicas) {
    if (leaders === 'all' || !leaders.includes(leader.broker)) continue
    // A suspect leader whose log is unknown may be empty, so assume that it lacks everything.
    const log = leader.log ?? (leader.isSuspect ? emptyLog(leader.broker) : null)
    if (log === null || log === held) continue
    lost = lost.concat(rangesLackedBy(log, held))
    if (replica.source !== null)
      maybeLost = maybeLost.concat(nextOfUnknownBranch(rangesOfUnknownBranch(log, held), secured))
  }
  const diverged = withoutRanges(mergeRanges(lost), secured)
  const doubtful = maybeLost.length === 0 ? NONE : withoutRanges(mergeRanges(maybeLost), secured.concat(diverged))
  return diverged.length + doubtful.length === 0 ? null : { replica, diverged, doubtful }
}

/** The offset from which `OffsetsToSaveRule.tail` saves. Null for 'none', or if it needs an unknown high watermark. */
function tailStart(tail: OffsetsToSaveRule['tail'], { highWatermark }: ReplicaLog): number | null {
  if (tail === 'none') return null
  return tail === 'all' ? 0 : highWatermark
}

/**
 * The unsaved offsets that are truncated at once if one of `leaders` is elected. These are the offsets on running
 * replicas, and on the broker `started` if its start causes the election. An unread leader counts only if suspect.
 */
export function unsavedOffsetsLostIfElected(
  partition: Partition,
  leaders: readonly number[],
  started: number | null,
): readonly UnsavedOffsets[] {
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

/**
 * Which records of a replica are saved before any decision, because a likely leader lacks them. Null if none are.
 * Example: broker 2 holds offsets 0-12 with high watermark 10, and the unread broker 1 is in the ELR. Kafka may elect
 * broker 1, whose role promises only the committed records, so offsets 10-12 are saved from broker 2.
 */
function offsetsToSaveRuleOf(
  replica: Replica,
  { state, replicas }: Partition,
  contest: Contest,
): OffsetsToSaveRule | null {
  const { broker, held, returns, fate, source, access } = replica
  if (held === null) return null
  const { best, live, mayLead } = contest
  const isReplaced = !returns || fate === 'readable'
  const harmless = mayLead.filter((leader) => victimsOf(leader, contest).length === 0)
  // List the possible leaders to compare this log with. If this replica is unavailable but returns with its disk, the
  // best live replica is not added, because it may never lead.
  const leaders = distinct([best, access === 'away' && !isReplaced ? null : live, ...harmless])
    .filter(({ log }) => log !== null)
    .map((leader) => leader.broker)
  if (isReplaced) {
    if (source !== 'disk') return null
    // The disk of a broker that stays down can be saved once the leader is known. A disk that is replaced so that its
    // broker can restart has to be saved now.
    if (!returns && replicas.some(mayReturnWithRecords)) return null
    const isOnlyCopy = leaders.length === 0 || !replicas.some(mayReturnWithRecords)
    return { broker, leaders: isOnlyCopy ? 'all' : leaders, tail: 'none' }
  }
  // An unread leader may truncate more than the known leaders do. That tail is saved only if it can be read now.
  if (source === null) return { broker, leaders, tail: 'none' }
  // A refilled log is truncated completely if an unread replica returns with the original records and leads.
  if (replica.isRefilled && unreadHoldersOf(contest).length > 0) return { broker, leaders, tail: 'all' }
  return { broker, leaders, tail: mayLeadUnread(state, contest) ? 'uncommitted' : 'none' }
}

/** What the start of one unavailable replica does to an offline partition: which replicas may lead, and at what risk. */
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
  const risk = (code: StartRisk['code'], { broker }: Replica): StartRisk => ({ code, holder: broker })
  return {
    broker: replica.broker,
    risks: [...silent.map((other) => risk('silent', other)), ...replaced.map((other) => risk('replaces', other))],
    leaders: brokers,
  }
}

/** Maximum saves of an emptied leader before it is stopped anyway. Without a limit, producers could delay the stop forever. */
export const MAX_SAVES_OF_EMPTIED_LEADER = 3

/** The offsets that a replica outside the ISR is known to truncate once it follows the current leader. */
export function rangesTruncatedOnReturn(
  { state, replicas }: Pick<Partition, 'state' | 'replicas'>,
  { held, passedByRetention }: Pick<Replica, 'held' | 'passedByRetention'>,
): readonly OffsetRange[] {
  const leaderLog = replicas.find(({ broker }) => broker === state.leader)?.log ?? null
  if (leaderLog === null || held === null) return NONE
  const lacked = olderThan(state.leaderEpoch, rangesLackedBy(leaderLog, held))
  return passedByRetention === null ? lacked : mergeRanges(lacked.concat(passedByRetention))
}

/**
 * The findings of a partition that has a leader. A returning replica follows that leader at once, and truncates
 * whatever the leader lacks. Example: broker 2 is down with offsets 0-12, and broker 1 leads with 0-9. Offsets 10-12
 * must be saved before broker 2 starts. If the log of broker 1 is suspect and ranks lower, broker 1 has to be stopped,
 * so that broker 2 can lead instead.
 *
 * A running replica outside the ISR may not have reached the leader yet, and truncates as soon as it does. Its records
 * are saved like those of any other copy that can be read.
 */
function findingsWithLeader({ state, replicas, secured, saves }: Partition): PartitionRisks {
  const leader = replicas.find(({ broker }) => broker === state.leader)
  const away = replicas.filter(({ access }) => access === 'away')
  const leaderLog = leader?.log ?? null
  const lostBy = (replica: Replica): readonly OffsetRange[] =>
    withoutRanges(rangesTruncatedOnReturn({ state, replicas }, replica), secured)
  // Stopping the leader gains nothing if its log would be elected again.
  const wouldReplaceLeader = (replica: Replica): boolean =>
    leader === undefined || replicasBestFirst(state, [leader, replica])[0] === replica
  const isHolder = (replica: Replica): boolean =>
    mayReturnWithRecords(replica) &&
    !replica.hasFollowed &&
    (!replica.isSuspect || replica.fate === 'unsure') &&
    (replica.log === null || (lostBy(replica).length > 0 && wouldReplaceLeader(replica)))
  const holders = leader?.isSuspect === true ? away.filter(isHolder) : []
  // Save what producers have written to an emptied leader, because it is truncated once the original log leads again.
  const savesLeader =
    holders.length > 0 && leaderLog !== null && leader?.isRefilled === true && saves < MAX_SAVES_OF_EMPTIED_LEADER
  const ofReusedEpochs = ({ source, held }: Replica): readonly OffsetRange[] =>
    source === 'disk' && held !== null && leaderLog !== null
      ? rangesOfReusedEpochs(leaderLog, held, state.leaderEpoch)
      : NONE
  const outOfSync = replicas.filter(
    (replica) =>
      replica.access === 'away' ||
      (replica.source !== null && replica !== leader && !state.isr.includes(replica.broker)),
  )
  const unsaved: UnsavedOffsets[] = [
    ...outOfSync.map((replica) => ({
      replica,
      diverged: lostBy(replica),
      doubtful: withoutRanges(
        nextOfUnknownBranch(replica.leftBehind ?? NONE, secured).concat(ofReusedEpochs(replica)),
        secured,
      ),
    })),
    ...(savesLeader ? [{ replica: leader, diverged: withoutRanges(rangesOf(leaderLog), secured), doubtful: [] }] : []),
  ].filter(({ diverged, doubtful }) => diverged.length + doubtful.length > 0)
  const risksOf = (replica: Replica): StartRisk[] =>
    leader !== undefined && holders.includes(replica) ? [{ code: 'emptiedLeader', holder: leader.broker }] : []
  // Followers in the ISR have copied the suspect log and would take the leader's place, so they are stopped first.
  const inSync = replicas.filter(({ broker, access }) => access !== 'away' && state.isr.includes(broker))
  const toStop =
    holders.length === 0 ? [] : [...inSync.filter((one) => one !== leader), ...inSync.filter((one) => one === leader)]
  return {
    live: null,
    touched: null,
    dangers: toStop.map(({ broker }) => ({ broker, holders })),
    unsaved,
    exposed: [],
    starts: away.map((replica) => ({ broker: replica.broker, risks: risksOf(replica), leaders: [] })),
  }
}
