import type { Alarm } from '../../incident/detectors/alarm.js'
import { awaitedStrayHolders } from '../../incident/disks/stray-logs.js'
import { forbidsTruncation, safetyOf } from '../../incident/ledger/record-safety.js'
import { seemsUnwritten } from '../../incident/origin/log-origin.js'
import { hasInspection } from '../../incident/updates/disk-reads.js'
import { isReadDenied } from '../../kafka/cluster/replica-log.js'
import {
  hasRole,
  isNoBrokerUp,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { logsAwaitingMount, recordsAtStakeOn, safetyOfWholeLog } from './at-stake.js'
import { isCheaper } from './cost.js'
import { partitionsByRisk, risksOfPartition, unsavedOffsetsLostIfElected } from './findings.js'
import { worldAfterStop } from './forecast.js'
import { electionCandidateOf } from './outlook.js'
import {
  lacksRecordsOf,
  mayReturnWithRecords,
  type Partition,
  type Replica,
  replicaOnBroker,
  type StartEffect,
  type StartRisk,
  type UnsavedOffsets,
} from './partition.js'
import { cheapestRecoveryOf, downBrokersToAskAbout } from './path.js'
import type { BrokerWithDisks, World } from './world.js'

// Decides which brokers must not start, and which running ones must stop. A holder is a replica that has, or may have,
// records that are at risk. A replica is 'live' if its broker reports its log, 'silent' if that broker runs and does
// not, and 'away' if its broker or directory is down. It is suspect if its log was emptied or has shrunk. A role is a
// place in the ISR, ELR or last known ELR.

/** Why a broker must not start yet. */
export interface Blocker {
  /**
   * One of the codes of `StartRisk`, or one of these:
   * - noQuorum: the controllers have no quorum.
   * - record: the incident state cannot be read or written.
   * - unclean: unclean election is on, so Kafka may elect any replica.
   * - danger: `holder` could be elected with a shorter log, and has to be stopped first.
   * - doubt: it is unknown whether the log of `holder` was emptied.
   * - wipes: this start loses more records than the cheapest order of starts. `holder` is the replica to elect now.
   * - waitsFor: fewer records are lost if the unavailable broker `holder` starts first.
   * - onlyCopy: a disk that is about to be emptied holds the only copy of an offline partition.
   * - unheld: `holder` was stopped so recently that a supervisor may still be restarting it.
   * - stray: the broker would start without a log that the running broker `holder` has, or may have.
   */
  readonly code:
    | StartRisk['code']
    | 'wipes'
    | 'waitsFor'
    | 'noQuorum'
    | 'record'
    | 'unclean'
    | 'danger'
    | 'doubt'
    | 'onlyCopy'
    | 'unheld'
    | 'stray'
  /** The broker whose records are at risk, or whose log is the danger. Null if the blocker concerns the whole cluster. */
  readonly holder: number | null
  readonly partition: TopicPartition | null
}

/** Whether an unavailable replica may lose its whole log, because that is saved or given up. */
function mayLoseWholeLog(world: World, partition: Partition, broker: number): boolean {
  return world.hosts.get(broker)?.isAssumedRead ?? !forbidsTruncation(safetyOfWholeLog(world, partition, broker))
}

const stopsCache = new WeakMap<World, ReadonlyMap<number, readonly Partition[]>>()

/**
 * The running brokers that have to be stopped, each with the partitions that it endangers. A partition's followers come
 * before its leader in the map, unless that leader was already added for an earlier partition. No order can avoid that
 * if two brokers follow each other. The follower then takes over the emptied log, and is stopped next, before any start.
 */
export function brokersToStop(world: World): ReadonlyMap<number, readonly Partition[]> {
  const known = stopsCache.get(world)
  if (known !== undefined) return known
  const found = new Map<number, Partition[]>()
  for (const partition of partitionsByRisk(world).endangered) {
    for (const { broker, holders } of risksOfPartition(partition).dangers) {
      const isOpen = holders.some(
        (replica) => replica.access !== 'away' || !mayLoseWholeLog(world, partition, replica.broker),
      )
      if (isOpen || partition.state.leader === null) addTo(found, broker, partition)
    }
  }
  const stops = new Map([...found].filter(([broker, partitions]) => isWorthStopping(world, broker, partitions)))
  stopsCache.set(world, stops)
  return stops
}

/**
 * Whether present evidence shows that a broker of `brokersToStop` endangers the partition: another replica's log is known
 * to hold more, or the operator or the controllers say that a new disk has taken part. Otherwise the stop rests on the
 * looks of a log or on an earlier sighting, and needs consent.
 *
 * Example: broker 1 was seen empty, and now leads while broker 3 is down. A colleague may have started broker 3 in
 * between, and accepted the loss. The cluster then looks the same, and broker 3 is only restarting.
 */
export function isDangerProven({ declared, origins }: World, partition: Partition, broker: number): boolean {
  const { state, replicas } = partition
  const holders = risksOfPartition(partition).dangers.find((danger) => danger.broker === broker)?.holders ?? []
  return (
    holders.some((holder) => replicaOnBroker(replicas, holder.broker)?.log != null) ||
    declared.emptied.has(broker) ||
    state.replicas.some((id) => declared.ranEmptied.has(id) || origins.wasReplaced(id, state))
  )
}

/**
 * Whether to stop a broker that endangers `partitions`, although a stop takes more partitions offline. It is stopped if
 * one of them already has a leader, whose log is then suspect, or if the stop makes the recovery cheaper. That
 * comparison counts harms down to 'tailMoved' if one of the broker's logs is suspect or empty, and otherwise only down
 * to 'mayMove', which leaves out uncommitted records (see `HARMS`).
 */
function isWorthStopping(world: World, broker: number, partitions: readonly Partition[]): boolean {
  if (partitions.some(({ state }) => state.leader !== null)) return true
  const isEmptied = partitions.some(({ replicas }) =>
    replicas.some((replica) => replica.broker === broker && (replica.isSuspect || replica.log?.logEndOffset === 0)),
  )
  const { cost } = cheapestRecoveryOf(worldAfterStop(world, broker)).best
  return isCheaper(cost, cheapestRecoveryOf(world).best.cost, isEmptied ? 'tailMoved' : 'mayMove')
}

function isUnreadHolder(replica: Replica): boolean {
  return replica.access === 'away' && replica.log === null && !replica.hasFollowed && mayReturnWithRecords(replica)
}

/**
 * The running brokers that may have returned with an emptied log, so that the operator has to be asked about their
 * disks. There are none unless an unavailable replica may hold records that they lack.
 *
 * Nearly every cluster has partitions that were written late or never, and those look emptied. So a stopped disk does
 * not count if an earlier step reads it or asks about it, as for the brokers in `due`. Example: broker 1 serves
 * an empty log, and broker 2 is down. If the disk of broker 2 is lost or has an empty log too, no one need vouch for
 * broker 1. Otherwise the next assessment asks, and broker 2 may not start before the answer.
 */
export function possiblyEmptiedBrokers(
  world: World,
  partition: Partition,
  due?: Readonly<Record<'inspected' | 'asked', readonly number[]>>,
): number[] {
  const { state, replicas, isDoubtful } = partition
  if (!isDoubtful) return []
  const suspects = replicas.filter(({ broker, access }) => access === 'live' && hasRole(broker, state))
  // The question also matters if a stopped broker's disk has records that one of these brokers lacks, whether it was read
  // here or inspected on its host.
  const holdsMore = (holder: Replica): boolean =>
    holder.source !== 'broker' &&
    mayReturnWithRecords(holder) &&
    suspects.some(({ log }) => log !== null && lacksRecordsOf(log, holder))
  // A leader that takes writes in a directory without old records is asked about at once, beside the stopped brokers.
  const canAwaitAnswers = (): boolean =>
    seemsUnwritten(partition) ||
    suspects.some(({ log }) => log !== null && world.origins.isBesideOldRecords(log, state))
  const staysUnread = (holder: Replica): boolean => {
    const { isAssumedRead, isAssumedDeclared } = world.hosts.get(holder.broker) ?? {}
    if (!isUnreadHolder(holder) || isAssumedRead || due?.inspected.includes(holder.broker)) return false
    return !((isAssumedDeclared || due?.asked.includes(holder.broker)) && canAwaitAnswers())
  }
  if (!replicas.some((replica) => staysUnread(replica) || holdsMore(replica))) return []
  return suspects.map(({ broker }) => broker).filter((broker) => !world.declared.explained.has(broker))
}

/** Whether a disk with stranded logs still has to be read here, because it may hold the only copy of records. */
export function needsDiskRead(world: World, { id, disks, isAssumedRead }: BrokerWithDisks): boolean {
  const { mounts, unreadMounts, hasGivenUp } = disks
  if (isAssumedRead || !disks.hasStrandedLogs()) return false
  // A disk that no one has seen may also hold the logs of partitions that have been moved off its broker.
  const isUnseen = mounts.length === 0 && !hasGivenUp && !hasInspection(world.incident.progress, id)
  return isUnseen || unreadMounts.length > 0 || logsAwaitingMount(world, id).length > 0
}

export function findActiveAlarm({ reading }: World, code: Alarm['code']): Alarm | undefined {
  return reading.alarms.find((alarm) => alarm.code === code)
}

/**
 * Lists every reason why a broker must not start now. An empty list means that it may start.
 *
 * A start can destroy records in three ways:
 * - The broker is elected, and the others truncate to its log. Example: the last leader, broker 1, returns with an
 * empty disk, and broker 2 truncates its offsets 0-12 to nothing.
 * - The broker follows a leader, and truncates its own log. Example: broker 1 returns with offsets 0-14 while broker 2
 * leads with 0-12, and loses 13-14.
 * - The start makes the controller look at every offline partition, even those without a replica on this broker, and
 * elect a running replica that has an emptied or shorter log.
 */
export function startBlockersOf(world: World, broker: number): Blocker[] {
  const general = (code: Blocker['code']): Blocker => ({ code, holder: null, partition: null })
  const blockers = [
    ...(findActiveAlarm(world, 'noQuorum') === undefined ? [] : [general('noQuorum')]),
    ...(findActiveAlarm(world, 'memoryFails') === undefined ? [] : [general('record')]),
    ...(uncleanElectionTopics(world).on.length === 0 || world.settled.has('disableUnclean')
      ? []
      : [general('unclean')]),
  ]
  const host = world.hosts.get(broker)
  if (host !== undefined && needsDiskRead(world, host))
    blockers.push({ code: 'unreadDisk', holder: broker, partition: null })
  for (const { broker: holder, partitions } of awaitedStrayHolders(world.reading, world.incident)) {
    for (const partition of partitions)
      if (partition.replicas.includes(broker)) blockers.push({ code: 'stray', holder, partition })
  }
  // Any start can trigger the election of a dangerous replica, whichever broker it is on.
  for (const [holder, partitions] of brokersToStop(world)) {
    for (const { state } of partitions)
      if (state.leader === null) blockers.push({ code: 'danger', holder, partition: state })
  }
  const costlier = new Map(costlierOrderBlockers(world, broker).map((blocker) => [blocker.partition, blocker]))
  for (const blocker of costlier.values()) blockers.push(blocker)
  for (const partition of world.partitions) {
    const { state } = partition
    const { starts, touched } = risksOfPartition(partition)
    if (touched?.access === 'silent') blockers.push({ code: 'silent', holder: touched.broker, partition: state })
    const effect = starts.find((start) => start.broker === broker)
    if (effect === undefined) continue
    for (const holder of possiblyEmptiedBrokers(world, partition))
      blockers.push({ code: 'doubt', holder, partition: state })
    // If another order of starts is cheaper for this partition, `costlier` already blocks this start. In that case, add
    // no blockers for records that only this start would truncate, since the cheaper order needs no save of them.
    const isCheapestOrder = !costlier.has(state)
    const risks = effect.risks.filter(({ code }) => isCheapestOrder || code !== 'replaces')
    for (const { code, holder } of risks.concat(
      followerRisks(world, partition, effect),
      deniedReadRisks(world, partition, effect),
      unsavedRisks(partition, effect, isCheapestOrder),
      possibleWipeRisks(world, partition, broker),
    )) {
      // A risk no longer blocks once the endangered disk is saved or given up, unless its code is 'silent' or
      // 'unsaved'. For 'emptiedLeader', the endangered disk is that of the starting broker.
      const owner = code === 'emptiedLeader' ? broker : holder
      const isLifted = code !== 'silent' && code !== 'unsaved' && mayLoseWholeLog(world, partition, owner)
      if (!isLifted) blockers.push({ code, holder, partition: state })
    }
  }
  // By skipping the chooseLeader step, the operator has decided to go on without the logs of a silent broker.
  return world.settled.has('chooseLeader') ? blockers.filter(({ code }) => code !== 'silent') : blockers
}

/**
 * The risk that a start truncates running replicas whose logs this user may not read, and therefore cannot save.
 *
 * Example: broker 2 runs with offsets 0-19, and denies the read. Broker 1 led last, and a power loss has left it with
 * 0-14. It leads again at its start, and broker 2 truncates 15-19. A clean stop of broker 1 does not rule that
 * out, since the power loss may have ended an earlier run.
 */
function deniedReadRisks({ reading }: World, { state }: Partition, { leaders }: StartEffect): StartRisk[] {
  if (state.leader !== null || leaders.length === 0) return []
  const denied = reading.logs.get(partitionName(state))?.replicas.filter(isReadDenied) ?? []
  return denied.map((log) => ({ code: 'silent', holder: log.broker }))
}

/** The risk that the started replica truncates its own records by following the present leader, unless it has a worse one. */
function followerRisks(world: World, partition: Partition, { broker, risks }: StartEffect): StartRisk[] {
  const replica = replicaOnBroker(partition.replicas, broker)
  if (replica === null || partition.state.leader === null || risks.length > 0) return []
  const safety = safetyOf(recordsAtStakeOn(world, partition, replica))
  if (!forbidsTruncation(safety)) return []
  return [{ code: safety.kind === 'unsaved' && replica.source !== null ? 'unsaved' : 'unreadDisk', holder: broker }]
}

/**
 * Returns one risk for each replica that may lose unsaved records if this start gives an offline partition a leader.
 * Only the running replicas and the started one count, since they truncate at once. The offsets in
 * `PartitionRisks.unsaved` always count. If `countsAnyLeader` is true, so do all other unsaved offsets that one of
 * `leaders` lacks.
 */
function unsavedRisks(partition: Partition, { broker, leaders }: StartEffect, countsAnyLeader: boolean): StartRisk[] {
  if (leaders.length === 0) return []
  const follows = ({ replica }: UnsavedOffsets): boolean =>
    replica.broker === broker ? leaders.some((id) => id !== broker) : replica.access !== 'away'
  const truncated = countsAnyLeader ? unsavedOffsetsLostIfElected(partition, leaders, broker) : []
  const unsaved = risksOfPartition(partition).unsaved.filter(follows).concat(truncated)
  if (unsaved.length === 0) return []
  return [...new Set(unsaved.map(({ replica }) => replica))].map(({ source, access, broker: holder }) => ({
    code: access === 'silent' ? 'silent' : source === null ? 'unreadDisk' : 'unsaved',
    holder,
  }))
}

/**
 * One blocker for each partition that loses more if this broker starts now than it does in the cheapest order. There
 * are none if starting it now loses no more over all partitions together.
 */
function costlierOrderBlockers(world: World, broker: number): Blocker[] {
  const path = cheapestRecoveryOf(world)
  if (!isCheaper(path.best.cost, path.orderStartingWith(broker).cost, 'tailMoved')) return []
  return path.partitions
    .filter((partition) => isCheaper(path.costOf(partition), path.costIfStartedFirst(broker, partition), 'tailMoved'))
    .map((partition): Blocker => {
      const { state, replicas } = partition
      const isAwaited = (id: number): boolean =>
        id !== broker &&
        replicas.some((replica) => replica.broker === id && replica.access === 'away' && mayReturnWithRecords(replica))
      const awaited = path.electsNow(partition) ? undefined : path.best.brokers.find(isAwaited)
      return awaited === undefined
        ? { code: 'wipes', holder: electionCandidateOf(world, partition)?.broker ?? null, partition: state }
        : { code: 'waitsFor', holder: awaited, partition: state }
    })
}

/**
 * Blocks the start of an unread replica if the leader's log may have been emptied (`isDoubtful`) and a broker of the
 * partition is declared to have lost its records. Either the partition had no earlier records, or an empty log was
 * elected. That is too little evidence to stop the leader. But the unread disk may hold the last copy, so it has to be
 * read before its broker starts.
 */
function possibleWipeRisks(
  { declared }: World,
  { state, replicas, isDoubtful }: Partition,
  broker: number,
): StartRisk[] {
  const hasLostDisk = (id: number): boolean => declared.emptied.has(id) || declared.withoutRecords.has(id)
  if (!isDoubtful || state.leader === null || !state.replicas.some(hasLostDisk)) return []
  const isUnread = replicas.some((replica) => replica.broker === broker && isUnreadHolder(replica))
  return isUnread ? [{ code: 'unreadDisk', holder: broker }] : []
}

/**
 * The replicated topics that have an offline partition, or will have one while one of the `stopped` groups of brokers is
 * down. Each maps to whether a broker of such a partition may start.
 */
export function topicsWithoutLeader(world: World, stopped: readonly (readonly number[])[]): Map<string, boolean> {
  const { snapshot, isLive } = world.reading
  const atRisk = new Map<string, boolean>()
  const note = ({ topic, replicas }: PartitionState, mayStart: boolean): void => {
    if (replicas.length > 1) atRisk.set(topic, mayStart || atRisk.get(topic) === true)
  }
  for (const partition of isLive ? partitionsByRisk(world).offline : []) {
    note(partition.state, risksOfPartition(partition).starts.length > 0)
  }
  for (const state of stopped.flat().length === 0 ? [] : snapshot.partitions) {
    if (state.leader !== null && stopped.some((group) => state.isr.every((id) => group.includes(id)))) note(state, true)
  }
  return atRisk
}

/** The names of the topics in which unclean election is on, or may be, so that Kafka could elect any replica by itself. */
interface UncleanTopics {
  readonly on: readonly string[]
  /** Topics whose setting was not read, or that inherit the controllers' default while that default is unknown. */
  readonly unknown: readonly string[]
}

/**
 * Checks the unclean election setting of each topic in `topicsWithoutLeader`. With the setting on, any start or Kafka's
 * own timer elects the first live replica. Example: broker 2 is elected with offsets 0-12, and broker 1, which is down
 * with 0-14, loses 13-14.
 */
export function uncleanElectionTopics(world: World, stopped: readonly (readonly number[])[] = []): UncleanTopics {
  const { snapshot } = world.reading
  const atRisk = topicsWithoutLeader(world, stopped)
  const controller = snapshot.quorum?.leader
  // A controller that is not a broker elects by its own default, which the brokers do not report.
  const isDefaultUnknown =
    typeof controller === 'number' &&
    !world.hosts.has(controller) &&
    world.incident.progress.isUncleanOffByDefault !== true
  const isDefaultHarmless = isUncleanDefaultHarmless(world)
  const switchedOff = new Set(world.settings.map(({ topic }) => topic))
  const on: string[] = []
  const unknown: string[] = []
  for (const [topic, mayStart] of atRisk) {
    // A healthy topic's setting is not read, and a forecast still has the value from before its steps. In both cases,
    // trust that a topic which a step has switched off is still off.
    const isUnread =
      world.isForecast ||
      !snapshot.topicConfigs.has(topic) ||
      snapshot.topicConfigs.get(topic)?.uncleanLeaderElection === null
    if (isUnread && switchedOff.has(topic)) continue
    const { uncleanLeaderElection = null, uncleanLeaderElectionOfBroker } = snapshot.topicConfigs.get(topic) ?? {}
    if (uncleanLeaderElection === true) on.push(topic)
    else if (isDefaultHarmless && snapshot.topicConfigs.has(topic)) continue
    else if (mayStart && (uncleanLeaderElection === null || (uncleanLeaderElectionOfBroker && isDefaultUnknown))) {
      unknown.push(topic)
    }
  }
  return { on: on.sort(), unknown: unknown.sort() }
}

/**
 * Whether the voters' default needs no step now, although it may be unknown. The settings of a voter whose host is lost
 * can never be read, but they do not matter if that node is gone. No one is elected while no broker runs, so the question
 * about the node can come first.
 */
function isUncleanDefaultHarmless(world: World): boolean {
  const { snapshot } = world.reading
  if (snapshot.nodes === undefined || !isNoBrokerUp(snapshot)) return false
  const mayBeGone = (id: number): boolean =>
    world.hosts.get(id)?.disks.returns === false || downBrokersToAskAbout(world).some((host) => host.id === id)
  return snapshot.nodes.every(({ id, isVoter, hasUncleanOff }) => !isVoter || hasUncleanOff || mayBeGone(id))
}
