import { hasRole, partitionName, type TopicPartition } from '../../cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { hasInspection } from '../incident/disk-reads.js'
import { costOfStopping } from '../missing-brokers/stopping-cost.js'
import { isEmptyLog } from '../planning/rank.js'
import {
  type Blocker,
  blockersOf,
  dangersOf,
  isHandled,
  isReadableUnread,
  lastResortRanges,
  onlyOnDisk,
} from './check-start.js'
import { copyOffers } from './copy-offers.js'
import { electDraft, isElectable } from './elect-rules.js'
import { findingsOf } from './findings.js'
import { afterStop } from './forecast.js'
import { saveFromBrokers, saveFromMounts } from './save-rules.js'
import type { ChangedDisk, Draft, StopCause } from './step.js'
import type { Case, Host, World } from './world.js'

/** The running brokers that have to be stopped, each with the partitions that it endangers. Followers come first. */
export function brokersToStop(world: World): ReadonlyMap<number, readonly Case[]> {
  const found = new Map<number, Case[]>()
  const obeys = world.view.planning.elections === 'designated'
  for (const partition of world.cases) {
    // A controller with KIP-1275 obeys the designation, so the election itself removes the danger.
    if (obeys && partition.state.leader === null && findingsOf(partition).awaited.length === 0) continue
    for (const { broker } of dangersOf(world, partition)) addTo(found, broker, partition)
  }
  return found
}

export function stopDangerous(world: World): Draft | null {
  const [first] = brokersToStop(world)
  if (first === undefined) return null
  const [broker, cases] = first
  const cause = cases.some(({ state }) => state.leader !== null) ? 'leads' : 'mayLead'
  return saveFromBrokers(world, { broker, isUrgent: cause === 'mayLead' }) ?? stopDraft(world, broker, cause, cases)
}

function stopDraft(world: World, broker: number, cause: StopCause, cases: readonly Case[]): Draft {
  const victims = cases.map(({ copies }) =>
    copies.filter((copy) => copy.broker !== broker && copy.fate !== 'lost' && (copy.log === null || !copy.isRefilled)),
  )
  const largest = victims.map((copies) =>
    Math.max(0, ...copies.map(({ log }) => (log === null ? 0 : log.logEndOffset - log.logStartOffset))),
  )
  const endangered = {
    brokers: [...new Set(victims.flat().map((copy) => copy.broker))].sort((a, b) => a - b),
    offsets: largest.reduce((sum, offsets) => sum + offsets, 0),
    isEmpty: cases.every(({ copies }) =>
      copies.some((copy) => copy.broker === broker && (copy.isRefilled || (copy.log !== null && isEmptyLog(copy.log)))),
    ),
  }
  const offline = ({ cases: all }: World): number => all.filter(({ state }) => state.leader === null).length
  const goOffline = offline(afterStop(world, broker)) - offline(world)
  return {
    action: { kind: 'stop', broker, cause, endangered, goOffline },
    partitions: cases.map(({ state }) => state),
    accept: cause === 'repair' ? ['repairDisk'] : cause === 'copy' ? ['stopForCopy'] : [],
  }
}

/** A broker that is to be started, or restarted for a failed directory. */
interface Starter {
  readonly host: Host
  /** The world in which it is down. */
  readonly world: World
  readonly blockers: readonly Blocker[]
}

const starterCache = new WeakMap<World, readonly Starter[]>()

/** Running brokers with a failed directory, unless the operator has put their repair off. */
export function brokersToRepair({ hosts, settled }: World): Host[] {
  return [...hosts.values()].filter(
    ({ id, state, failedDirs }) => state === 'up' && failedDirs.length > 0 && !settled.has(`stop-${id}`),
  )
}

/** Brokers that are down or fenced and hold replicas, or are needed for those of a broker that will not return. */
export function missingHosts({ hosts, view }: World): Host[] {
  const missing = [...hosts.values()].filter(({ state }) => state === 'down' || state === 'fenced')
  if (!view.isLive || missing.some(({ disks }) => !disks.returns)) return missing
  return missing.filter(({ id }) => view.snapshot.partitions.some(({ replicas }) => replicas.includes(id)))
}

/** Those that are down come first, the least harmful and then the most useful one at the head. */
function startersOf(world: World): readonly Starter[] {
  const known = starterCache.get(world)
  if (known !== undefined) return known
  const down = missingHosts(world)
    .filter(({ disks }) => disks.returns)
    .map((host) => ({ host, ...effectsOf(world, host.id) }))
    .sort(
      (a, b) =>
        a.passesLast - b.passesLast || a.passes - b.passes || b.led.length - a.led.length || a.host.id - b.host.id,
    )
  const starters = [
    ...down.map(({ host }) => ({ host, world })),
    ...brokersToRepair(world).map((host) => ({ host, world: afterStop(world, host.id) })),
  ].map((starter): Starter => {
    let blockers: readonly Blocker[] | undefined
    // Mostly the first broker may start, and the others need no check.
    return {
      ...starter,
      get blockers() {
        blockers ??= blockersOf(starter.world, starter.host.id)
        return blockers
      },
    }
  })
  starterCache.set(world, starters)
  return starters
}

interface Effects {
  readonly led: TopicPartition[]
  readonly electable: TopicPartition[]
  passesLast: number
  passes: number
}

function effectsOf({ cases }: World, broker: number): Effects {
  const effects: Effects = { led: [], electable: [], passesLast: 0, passes: 0 }
  for (const partition of cases) {
    if (partition.state.leader !== null) continue
    const { starts, awaited, candidate } = findingsOf(partition)
    const effect = starts.find((start) => start.broker === broker)
    if (effect === undefined) continue
    if (effect.leader !== null) effects.led.push(partition.state)
    else if (candidate === null || awaited.some((copy) => copy.broker === broker))
      effects.electable.push(partition.state)
    if (effect.passes === 'last') effects.passesLast += 1
    if (effect.passes !== null) effects.passes += 1
  }
  return effects
}

/** Starts the first broker that nothing blocks. */
export function startBroker(world: World): Draft | null {
  // A start can give a partition a leader, after which its offsets cannot be kept.
  const awaitCopy = new Set(copyOffers(world).flatMap(({ partition }) => partition.state.replicas))
  const starter = startersOf(world).find(({ host, blockers }) => !awaitCopy.has(host.id) && blockers.length === 0)
  return starter === undefined ? null : bringBack(world, starter.host)
}

function bringBack(world: World, { id: broker, state, failedDirs, disks }: Host): Draft {
  if (state === 'up') return stopWhenReady(world, broker, 'repair', [])

  const declared = disks.pending.filter((fact) => fact.logDir !== null || fact.disks !== 'intact')
  const changed: ChangedDisk[] = [
    ...declared.map(({ logDir, disks: state }) => ({ path: logDir, disks: state })),
    ...failedDirs
      .filter((path) => !declared.some(({ logDir }) => logDir === null || logDir === path))
      .map((path): ChangedDisk => ({ path, disks: 'intact' })),
  ]
  const { led, electable } = effectsOf(world, broker)
  const leads = new Set(led)

  return {
    action: {
      kind: 'start',
      broker,
      changed,
      isFenced: state === 'fenced',
      recovers: led.length,
      electable: electable.length,
      mayCutSaved: world.cases.some((partition) => partition.secured.length > 0 && leads.has(partition.state)),
    },
    partitions: [...led, ...electable],
    accept: failedDirs.length > 0 ? ['repairDisk'] : [],
  }
}

/** The next step towards a stop that can wait. */
export function stopWhenReady(world: World, broker: number, cause: StopCause, cases: readonly Case[]): Draft {
  return (
    catchUpFirst(world, broker) ??
    saveFromBrokers(world, { broker, isUrgent: false }) ??
    stopDraft(world, broker, cause, cases)
  )
}

/** A restart can wait until running followers have caught up, and then takes less offline. */
function catchUpFirst({ view, hosts, settled, isForecast }: World, broker: number): Draft | null {
  if (isForecast || settled.has('wait-caughtUp')) return null
  const { partitions, topicConfigs } = view.snapshot
  const catchingUp = partitions.filter(({ replicas, isr, offlineReplicas }) =>
    replicas.some((id) => hosts.get(id)?.state === 'up' && !isr.includes(id) && !offlineReplicas.includes(id)),
  )
  const stopped = new Set([broker])
  const affected = catchingUp.filter((state) => costOfStopping(stopped, [state], topicConfigs).offline > 0)
  return affected.length === 0
    ? null
    : { action: { kind: 'wait', until: 'caughtUp', broker: null }, partitions: affected }
}

/** The step that gets at a disk which has not been read: ask where it is mounted, and only then give it up. */
function reachDisk({ hosts }: World, broker: number, partitions: readonly TopicPartition[]): Draft {
  const wasAsked = hosts.get(broker)?.disks.pending.some(({ mountAsked }) => mountAsked) === true
  return wasAsked
    ? { action: { kind: 'giveUp', broker }, partitions, accept: ['unsavedDisk'] }
    : { action: { kind: 'declare', broker, question: 'mount', logDir: null }, partitions }
}

function partitionsOf(blockers: readonly Blocker[]): TopicPartition[] {
  return [...new Set(blockers.flatMap(({ partition }) => partition ?? []))]
}

/**
 * Asks where a disk is mounted before its broker is passed over: it was declared readable, or the broker has lost some
 * directory and may still hold the best log in another.
 */
export function askForMounts(world: World): Draft[] {
  const { cases, hosts, incident } = world
  const unsure = new Map<number, TopicPartition[]>()
  for (const host of hosts.values()) {
    if (!isReadableUnread(world, host)) continue
    unsure.set(host.id, hasInspection(incident.progress, host.id) ? onlyOnDisk(world, host.id) : [])
  }
  for (const { state, copies } of cases) {
    if (state.leader !== null || copies.length === 1) continue
    for (const { broker, fate } of copies) if (fate === 'unsure' && hasRole(broker, state)) addTo(unsure, broker, state)
  }
  return [...unsure].flatMap(([broker, partitions]) => {
    const { pending = [], mounts = [], isGivenUp = false } = hosts.get(broker)?.disks ?? {}
    const isAnswered = isGivenUp || mounts.length > 0 || pending.some(({ mountAsked }) => mountAsked)
    return isAnswered ? [] : [{ action: { kind: 'declare', broker, question: 'mount', logDir: null }, partitions }]
  })
}

/** What is left of a readable disk once its mounts are read: the rest is found, or given up. */
export function findReadableDisk(world: World): Draft | null {
  for (const host of world.hosts.values()) {
    const { id, disks } = host
    if (disks.isGivenUp || !disks.pending.some((fact) => fact.disks === 'readable')) continue
    const owed = world.cases.filter(({ copies }) => copies.some(({ broker, isOwed }) => broker === id && isOwed))
    if (disks.mounts.length === 0 && isReadableUnread(world, host)) return reachDisk(world, id, onlyOnDisk(world, id))
    if (owed.length > 0)
      return reachDisk(
        world,
        id,
        owed.map(({ state }) => state),
      )
  }
  return null
}

/** No broker may start. Each of these gives up something, the least first. */
export function unblock(world: World): Draft | null {
  const starters = startersOf(world)
  const forDisk = starters.find(({ blockers }) => blockers.every(({ code }) => code === 'unreadDisk'))
  if (forDisk !== undefined) return reachDisk(world, forDisk.host.id, partitionsOf(forDisk.blockers))
  const cases = new Map(world.cases.map((partition) => [partitionName(partition.state), partition]))
  const hasRecordsLive = (partition: Case): boolean => {
    const { log = null } = findingsOf(partition).candidate ?? {}
    return isElectable(world, partition) && (log === null || !isEmptyLog(log))
  }
  const [least] = starters
    .map(({ host, blockers }) => {
      const open = blockers.flatMap(({ code, holder, partition: at }) => {
        const partition = at === null ? undefined : cases.get(partitionName(at))
        return partition === undefined || holder === null ? [] : [{ code, holder, partition }]
      })
      const stuck = open.filter(({ code, partition }) => code !== 'unreadDisk' && !hasRecordsLive(partition))
      const unhandled = stuck.filter(({ holder, partition }) => !isHandled(world, partition, holder))
      return { host, blockers, open, unhandled }
    })
    .filter(({ blockers, open }) => open.length === blockers.length && open.every(({ code }) => CYCLIC.has(code)))
    .sort((a, b) => a.unhandled.length - b.unhandled.length || a.open.length - b.open.length)
  if (least === undefined) return null
  const { host, open, unhandled } = least
  const electable = open.filter(({ code, partition }) => code !== 'unreadDisk' && hasRecordsLive(partition))
  const election = electDraft(world, [...new Set(electable.map(({ partition }) => partition))])
  if (election !== null) return election
  const [first] = [...unhandled, ...open.filter(({ code }) => code === 'unreadDisk')]
  if (first === undefined) return bringBack(world, host)
  const held = [
    ...new Set([...unhandled, first].filter(({ holder }) => holder === first.holder).map(({ partition }) => partition)),
  ]
  const onDisk = held.filter(({ copies }) =>
    copies.some(({ broker, source }) => broker === first.holder && source === 'disk'),
  )
  // No order of steps lets the disk lead these partitions, so all that it holds of them is saved.
  const whole = onDisk.map((partition) => ({ partition, ranges: lastResortRanges(partition, first.holder) }))
  if (whole.length > 0) return saveFromMounts(world, first.holder, whole)
  return reachDisk(
    world,
    first.holder,
    held.map(({ state }) => state),
  )
}

/** Blockers that no earlier rule removes: brokers wait for each other, or for a disk. */
const CYCLIC: ReadonlySet<Blocker['code']> = new Set(['wipes', 'waitsFor', 'unreadDisk'])
