import type { Alarm } from '../../incident/detectors/alarm.js'
import { hasInspection } from '../../incident/disk-reads.js'
import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import { hasRole, type PartitionState, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { type LostRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { addTo } from '../../lib/groups.js'
import { isCheaper } from './cost.js'
import { findingsOf, indexOf, truncatedUnder } from './findings.js'
import { afterStop } from './forecast.js'
import { candidateOf } from './outlook.js'
import { lacks, mayHold, type Partition, type Replica, type Risk, type StartEffect, type Unsaved } from './partition.js'
import { pathOf } from './path.js'
import type { Host, World } from './world.js'

/** Why a broker must not start yet. */
export interface Blocker {
  /**
   * Beside the risks of one partition: noQuorum; record: the incident record cannot be read or kept; unclean: Kafka may
   * elect any replica; danger: `holder` has to be stopped first; doubt: whether `holder` was emptied is unknown;
   * wipes, waitsFor: another order of steps keeps more of what `holder` has, which runs or is unavailable;
   * onlyCopy: a disk that is about to be emptied holds the only copy of an offline partition; unheld: the stop of
   * `holder` is not yet seen to hold.
   */
  readonly code:
    | Risk['code']
    | 'wipes'
    | 'waitsFor'
    | 'noQuorum'
    | 'record'
    | 'unclean'
    | 'danger'
    | 'doubt'
    | 'onlyCopy'
    | 'unheld'
  /** The broker whose records, or whose log, it is about. */
  readonly holder: number | null
  readonly partition: TopicPartition | null
}

/** Whether the operator has dealt with a broker's disk: all that could be saved from it is, or it is given up. */
function isHandled({ hosts }: World, partition: Partition, broker: number): boolean {
  if (hosts.get(broker)?.disks.isGivenUp === true) return true
  const replica = partition.replicas.find((candidate) => candidate.broker === broker)
  return replica?.source === 'disk' && lastResortRanges(partition, broker).length === 0
}

/** Everything on a broker's disk that no salvage holds: what it loses if no order of steps lets it lead. */
export function lastResortRanges({ replicas, secured }: Partition, broker: number): readonly LostRange[] {
  const held = replicas.find((replica) => replica.broker === broker)?.held
  return held == null ? [] : withoutRanges(rangesOf(held), secured)
}

const stopsCache = new WeakMap<World, ReadonlyMap<number, readonly Partition[]>>()

/** The running brokers that have to be stopped, each with the partitions that it endangers. Followers come first. */
export function brokersToStop(world: World): ReadonlyMap<number, readonly Partition[]> {
  const known = stopsCache.get(world)
  if (known !== undefined) return known
  const found = new Map<number, Partition[]>()
  for (const partition of indexOf(world).endangered) {
    for (const { broker, holders } of findingsOf(partition).dangers) {
      const isOpen = holders.some(
        (replica) => replica.access !== 'away' || !isHandled(world, partition, replica.broker),
      )
      if (isOpen || partition.state.leader === null) addTo(found, broker, partition)
    }
  }
  const stops = new Map([...found].filter(([broker, cases]) => isWorthStopping(world, broker, cases)))
  stopsCache.set(world, stops)
  return stops
}

/** A stop takes more partitions offline, so it has to keep committed records, or to hold an emptied log back. */
function isWorthStopping(world: World, broker: number, cases: readonly Partition[]): boolean {
  if (cases.some(({ state }) => state.leader !== null)) return true
  const isEmptied = cases.some(({ replicas }) =>
    replicas.some((replica) => replica.broker === broker && (replica.isSuspect || replica.log?.logEndOffset === 0)),
  )
  const { cost } = pathOf(afterStop(world, broker)).best
  return isCheaper(cost, pathOf(world).best.cost, isEmptied ? 'tailMoved' : 'mayMove')
}

function isUnreadHolder(replica: Replica): boolean {
  return replica.access === 'away' && replica.log === null && !replica.hasFollowed && mayHold(replica)
}

/** Running brokers about which the operator has to say whether they came back with their data. */
export function doubtedBrokers({ declared }: World, { state, replicas, isDoubtful }: Partition): number[] {
  if (!isDoubtful) return []
  const suspects = replicas.filter(({ broker, access }) => access === 'live' && hasRole(broker, state))
  // Records that were read on a stopped broker's disk leave the doubt standing.
  const holdsMore = (holder: Replica): boolean =>
    holder.source === 'disk' && mayHold(holder) && suspects.some(({ log }) => log !== null && lacks(log, holder))
  if (!replicas.some((replica) => isUnreadHolder(replica) || holdsMore(replica))) return []
  return suspects.map(({ broker }) => broker).filter((broker) => !declared.explained.has(broker))
}

/** Whether a disk was declared readable, may hold records that nothing else has, and is neither read here nor given up. */
export function isReadableUnread(world: World, { id, disks }: Host): boolean {
  const { pending, mounts, unreadMounts, isGivenUp } = disks
  if (isGivenUp || !pending.some((fact) => fact.disks === 'readable')) return false
  if (mounts.length > 0) return unreadMounts.length > 0
  return !hasInspection(world.incident.progress, id) || onlyOnDisk(world, id).length > 0
}

/** The partitions of which a broker's unmounted disk holds unsaved records that the others lack, or may. */
export function onlyOnDisk(world: World, broker: number): TopicPartition[] {
  const holdsMore = (partition: Partition): boolean => {
    const { state, replicas, secured } = partition
    const replica = replicas.find((candidate) => candidate.broker === broker)
    if (replica === undefined || replica.access !== 'away' || replica.fate === 'lost' || replica.source !== null)
      return false
    if (state.leader !== null)
      return replica.isOwed || findingsOf(partition).unsaved.some((entry) => entry.replica === replica)
    if (replica.held === null || !replica.isExact) return true
    const own = withoutRanges(rangesOf(replica.held), secured)
    const log = candidateOf(world, partition)?.log
    return (log == null ? own : missingFrom(log, own)).length > 0
  }
  return world.partitions.filter(holdsMore).map(({ state }) => state)
}

export function alarmOf({ reading }: World, code: Alarm['code']): Alarm | undefined {
  return reading.alarms.find((alarm) => alarm.code === code)
}

/** What forbids the start of a broker, with its disks as the world has them. Empty: it may start. */
export function blockersOf(world: World, broker: number): Blocker[] {
  const general = (code: Blocker['code']): Blocker => ({ code, holder: null, partition: null })
  const blockers = [
    ...(alarmOf(world, 'noQuorum') === undefined ? [] : [general('noQuorum')]),
    ...(alarmOf(world, 'memoryFails') === undefined ? [] : [general('record')]),
    ...(uncleanTopics(world).on.length === 0 || world.settled.has('disableUnclean') ? [] : [general('unclean')]),
  ]
  const host = world.hosts.get(broker)
  if (host !== undefined && isReadableUnread(world, host))
    blockers.push({ code: 'unreadDisk', holder: broker, partition: null })
  // Any start makes the controller look at every offline partition.
  for (const [holder, cases] of brokersToStop(world)) {
    for (const { state } of cases)
      if (state.leader === null) blockers.push({ code: 'danger', holder, partition: state })
  }
  const dearer = new Map(dearerThanBest(world, broker).map((blocker) => [blocker.partition, blocker]))
  for (const blocker of dearer.values()) blockers.push(blocker)
  for (const partition of world.partitions) {
    const { state } = partition
    const { starts, touched } = findingsOf(partition)
    if (touched?.access === 'silent') blockers.push({ code: 'silent', holder: touched.broker, partition: state })
    const effect = starts.find((start) => start.broker === broker)
    if (effect === undefined) continue
    for (const holder of doubtedBrokers(world, partition)) blockers.push({ code: 'doubt', holder, partition: state })
    // What a better order keeps in the log needs no saving.
    const isNeeded = !dearer.has(state)
    const risks = effect.risks.filter(({ code }) => isNeeded || code !== 'replaces')
    for (const { code, holder } of risks.concat(
      unsavedRisks(partition, effect, isNeeded),
      unexplained(world, partition, broker),
    )) {
      const owner = code === 'emptiedLeader' ? broker : holder
      const isLifted = code !== 'silent' && code !== 'unsaved' && isHandled(world, partition, owner)
      if (!isLifted) blockers.push({ code, holder, partition: state })
    }
  }
  // Skipping the step that names a silent broker's partitions is the operator's decision to go on without its logs.
  return world.settled.has('chooseLeader') ? blockers.filter(({ code }) => code !== 'silent') : blockers
}

/**
 * A start that gives an offline partition its leader truncates the running replicas at once, and the started one.
 * `isWhole` false: only what any likely leader truncates counts.
 */
function unsavedRisks(partition: Partition, { broker, leaders }: StartEffect, isWhole: boolean): Risk[] {
  if (leaders.length === 0) return []
  const follows = ({ replica }: Unsaved): boolean =>
    replica.broker === broker ? leaders.some((id) => id !== broker) : replica.access !== 'away'
  const truncated = isWhole ? truncatedUnder(partition, leaders, broker) : []
  const unsaved = findingsOf(partition).unsaved.filter(follows).concat(truncated)
  return [...new Set(unsaved.map(({ replica }) => replica))].map(({ source, broker: holder }) => ({
    code: source === null ? 'unreadDisk' : 'unsaved',
    holder,
  }))
}

/** The partitions that lose more if this broker starts now than on the cheapest path, unless others make up for it. */
function dearerThanBest(world: World, broker: number): Blocker[] {
  const path = pathOf(world)
  if (!isCheaper(path.best.cost, path.starting(broker).cost, 'tailMoved')) return []
  return path.partitions
    .filter((partition) => isCheaper(path.costOf(partition), path.costStarting(broker, partition), 'tailMoved'))
    .map((partition): Blocker => {
      const { state, replicas } = partition
      const isAwaited = (id: number): boolean =>
        id !== broker &&
        replicas.some((replica) => replica.broker === id && replica.access === 'away' && mayHold(replica))
      const awaited = path.electsNow(partition) ? undefined : path.best.brokers.find(isAwaited)
      return awaited === undefined
        ? { code: 'wipes', holder: candidateOf(world, partition)?.broker ?? null, partition: state }
        : { code: 'waitsFor', holder: awaited, partition: state }
    })
}

/**
 * A leader's log begins late, and a replica of the partition has lost its disk: either nothing was ever written, or an
 * empty log has led. That is too little to stop brokers for, so the unread disk has to be looked at.
 */
function unexplained({ declared }: World, { state, replicas, isDoubtful }: Partition, broker: number): Risk[] {
  const hasLostDisk = (id: number): boolean => declared.emptied.has(id) || declared.withoutRecords.has(id)
  if (!isDoubtful || state.leader === null || !state.replicas.some(hasLostDisk)) return []
  const isUnread = replicas.some((replica) => replica.broker === broker && isUnreadHolder(replica))
  return isUnread ? [{ code: 'unreadDisk', holder: broker }] : []
}

/** Topics in which Kafka may elect any replica by itself, by name. */
interface UncleanTopics {
  readonly on: readonly string[]
  /** The setting was not read, or the controllers' own default decides and nothing shows what it is. */
  readonly unknown: readonly string[]
}

/** Among the topics with a partition that is offline, or will be while one of the `stopped` groups of brokers is. */
export function uncleanTopics(world: World, stopped: readonly (readonly number[])[] = []): UncleanTopics {
  const { snapshot, isLive } = world.reading
  const atRisk = new Map<string, boolean>()
  const note = ({ topic, replicas }: PartitionState, mayStart: boolean): void => {
    if (replicas.length > 1) atRisk.set(topic, mayStart || atRisk.get(topic) === true)
  }
  for (const partition of isLive ? indexOf(world).offline : []) {
    note(partition.state, findingsOf(partition).starts.length > 0)
  }
  for (const state of stopped.flat().length === 0 ? [] : snapshot.partitions) {
    if (state.leader !== null && stopped.some((group) => state.isr.every((id) => group.includes(id)))) note(state, true)
  }
  const controller = snapshot.quorum?.leader ?? null
  const isDefaultUnknown =
    controller !== null && !world.hosts.has(controller) && world.incident.progress.isUncleanOffByDefault !== true
  const switchedOff = new Set(world.settings.map(({ topic }) => topic))
  const on: string[] = []
  const unknown: string[] = []
  for (const [topic, mayStart] of atRisk) {
    // The configuration of a healthy topic is not read, and that of a forecast is the one from before its steps.
    const isUnread =
      world.isForecast ||
      !snapshot.topicConfigs.has(topic) ||
      snapshot.topicConfigs.get(topic)?.uncleanLeaderElection === null
    if (isUnread && switchedOff.has(topic)) continue
    const { uncleanLeaderElection = null, uncleanLeaderElectionOfBroker } = snapshot.topicConfigs.get(topic) ?? {}
    if (uncleanLeaderElection === true) on.push(topic)
    else if (mayStart && (uncleanLeaderElection === null || (uncleanLeaderElectionOfBroker && isDefaultUnknown))) {
      unknown.push(topic)
    }
  }
  return { on: on.sort(), unknown: unknown.sort() }
}
