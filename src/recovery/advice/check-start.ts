import { hasRole, type TopicPartition } from '../../cluster/snapshot.js'
import { hasInspection } from '../incident/disk-reads.js'
import { missingFrom, rangesOf } from '../incident/observe-partitions.js'
import type { Alarm } from '../missing-brokers/alarm.js'
import type { LostRange } from '../planning/plan.js'
import { withoutRanges } from '../planning/ranges.js'
import { type Danger, mayHold, type Risk } from './finding.js'
import { findingsOf } from './findings.js'
import { uncleanTopics } from './unclean-topics.js'
import type { Case, Copy, Host, World } from './world.js'

/** Why a broker must not start yet. */
export interface Blocker {
  /**
   * Beside the risks of one partition: noQuorum; record: the incident record cannot be read or kept; unclean: Kafka may
   * elect any replica; danger: `holder` has to be stopped first; doubt: whether `holder` was emptied is unknown;
   * onlyCopy: a disk that is about to be emptied holds the only copy of an offline partition.
   */
  readonly code: Risk['code'] | 'noQuorum' | 'record' | 'unclean' | 'danger' | 'doubt' | 'onlyCopy'
  /** The broker whose records, or whose log, it is about. */
  readonly holder: number | null
  readonly partition: TopicPartition | null
}

/** Whether the operator has dealt with a broker's disk: all that could be saved from it is, or it is given up. */
export function isHandled({ hosts }: World, partition: Case, broker: number): boolean {
  if (hosts.get(broker)?.disks.isGivenUp === true) return true
  const copy = partition.copies.find((candidate) => candidate.broker === broker)
  return copy?.source === 'disk' && lastResortRanges(partition, broker).length === 0
}

/** Everything on a broker's disk that no salvage holds: what it loses if no order of steps lets it lead. */
export function lastResortRanges({ copies, secured }: Case, broker: number): readonly LostRange[] {
  const held = copies.find((copy) => copy.broker === broker)?.held
  return held == null ? [] : withoutRanges(rangesOf(held), secured)
}

/** The running brokers that endanger a partition, without those whose victims are saved or given up. */
export function dangersOf(world: World, partition: Case): readonly Danger[] {
  const { dangers } = findingsOf(partition)
  if (dangers.length === 0) return dangers
  return dangers.filter(({ holders }) =>
    holders.some(({ broker, access }) => access !== 'away' || !isHandled(world, partition, broker)),
  )
}

function isUnreadHolder(copy: Copy): boolean {
  return copy.access === 'away' && copy.log === null && !copy.hasFollowed && mayHold(copy)
}

/** Running brokers about which the operator has to say whether they came back with their data. */
export function doubtedBrokers({ declared }: World, { state, copies, isDoubtful }: Case): number[] {
  if (!isDoubtful || !copies.some(isUnreadHolder)) return []
  const suspects = copies.filter(({ broker, access }) => access === 'live' && hasRole(broker, state))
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
export function onlyOnDisk({ cases }: World, broker: number): TopicPartition[] {
  const holdsMore = (partition: Case): boolean => {
    const { state, copies, secured } = partition
    const copy = copies.find((candidate) => candidate.broker === broker)
    if (copy === undefined || copy.access !== 'away' || copy.fate === 'lost' || copy.source !== null) return false
    if (state.leader !== null) return copy.isOwed || findingsOf(partition).unsaved.some((entry) => entry.copy === copy)
    if (copy.held === null || !copy.isExact) return true
    const own = withoutRanges(rangesOf(copy.held), secured)
    const log = findingsOf(partition).candidate?.log
    return (log == null ? own : missingFrom(log, own)).length > 0
  }
  return cases.filter(holdsMore).map(({ state }) => state)
}

export function alarmOf({ view }: World, code: Alarm['code']): Alarm | undefined {
  return view.alarms.find((alarm) => alarm.code === code)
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
  for (const partition of world.cases) {
    const { state } = partition
    // Any start makes the controller look at every offline partition.
    for (const danger of state.leader === null ? dangersOf(world, partition) : []) {
      blockers.push({ code: 'danger', holder: danger.broker, partition: state })
    }
    const { starts, blindLeader } = findingsOf(partition)
    if (blindLeader !== null) blockers.push({ code: 'silent', holder: blindLeader, partition: state })
    const effect = starts.find((start) => start.broker === broker)
    if (effect === undefined) continue
    for (const holder of doubtedBrokers(world, partition)) blockers.push({ code: 'doubt', holder, partition: state })
    for (const { code, holder } of [...effect.risks, ...unexplained(world, partition, broker)]) {
      const owner = code === 'emptiedLeader' ? broker : holder
      const isLifted = (code === 'emptiedLeader' || code === 'unreadDisk') && isHandled(world, partition, owner)
      if (!isLifted) blockers.push({ code, holder, partition: state })
    }
  }
  // Skipping the step that names a silent broker's partitions is the operator's decision to go on without its logs.
  return world.settled.has('chooseLeader') ? blockers.filter(({ code }) => code !== 'silent') : blockers
}

/**
 * A leader's log begins late, and a replica of the partition has lost its disk: either nothing was ever written, or an
 * empty log has led. That is too little to stop brokers for, so the unread disk has to be looked at.
 */
function unexplained({ declared }: World, { state, copies, isDoubtful }: Case, broker: number): Risk[] {
  if (!isDoubtful || state.leader === null || !state.replicas.some((id) => declared.emptied.has(id))) return []
  const isUnread = copies.some((copy) => copy.broker === broker && isUnreadHolder(copy))
  return isUnread ? [{ code: 'unreadDisk', holder: broker }] : []
}
