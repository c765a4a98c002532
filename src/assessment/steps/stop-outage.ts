import { effectOfStopping, type StopEffect } from '../../incident/detectors/stopping-cost.js'
import type { Reading } from '../../incident/state/reading.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { isCountedOn, type PartitionState, someNames } from '../../kafka/cluster/snapshot.js'
import { counted } from '../../lib/text/wording.js'
import { targetOf } from './placement.js'
import type { ProposedStep, StopOutage } from './step.js'
import { skippedStepBaseIds, type World } from './world.js'

const WAIT_KEY = 'wait-caughtUp'

/** What a stop costs clients until the broker returns. A stop that is not urgent comes after `waitForFollowers`. */
export function outageOfStop(world: World, broker: number, isUrgent: boolean): StopOutage {
  const followsWait = !isUrgent && !skippedStepBaseIds(world.incident).has(WAIT_KEY)
  const states = onlinePartitionsOf(world, broker).map((state) => stateAtStop(world, state, broker, followsWait))
  // Every partition begins as unknown, and stays so only if its min.insync.replicas is needed and was not read.
  return withEffectsDecided(world.reading, broker, { offline: [], unwritable: [], minIsrUnknown: states })
}

/** What the stop of a broker costs while the brokers reach no quorum, so that no leader moves and no ISR shrinks. */
export function outageWithoutQuorum(world: World, broker: number): StopOutage {
  const served = onlinePartitionsOf(world, broker)
  return {
    offline: served.filter(({ leader }) => leader === broker),
    unwritable: served.filter(({ leader, isr }) => leader !== broker && isr.includes(broker)),
    minIsrUnknown: [],
  }
}

/** Works out the effect on the partitions in `minIsrUnknown`, if the reading has the configurations of their topics. */
export function withEffectsDecided(reading: Reading, broker: number, outage: StopOutage): StopOutage {
  const byEffect = Map.groupBy(outage.minIsrUnknown, (state) => effectOn(reading, state, broker))
  return {
    offline: outage.offline.concat(byEffect.get('offline') ?? []),
    unwritable: outage.unwritable.concat(byEffect.get('underMinIsr') ?? []),
    minIsrUnknown: byEffect.get('minIsrUnknown') ?? [],
  }
}

/**
 * Waits for the followers whose return to the ISR makes the stop of `broker` cheaper.
 *
 * Example: the ISR is [21, 22], min.insync.replicas is 2, and 23 is catching up. Without 22, every write with acks=all
 * fails. Once 23 is in sync, the same stop costs nothing.
 */
export function waitForFollowers(world: World, broker: number): ProposedStep | null {
  if (world.settled.has(WAIT_KEY)) return null
  const spared = onlinePartitionsOf(world, broker).filter((state) => {
    const now = effectOn(world.reading, stateAtStop(world, state, broker, false), broker)
    return now !== null && now !== effectOn(world.reading, stateAtStop(world, state, broker, true), broker)
  })
  return spared.length === 0 ? null : { action: { kind: 'wait', until: 'caughtUp', broker: null }, partitions: spared }
}

/** The cost of a stop in one sentence, or null if clients notice only a change of leaders. */
export function stopOutageText(broker: number, { offline, unwritable, minIsrUnknown }: StopOutage): string | null {
  const clause = (partitions: StopOutage['offline'], one: string, many: string): string[] =>
    partitions.length === 0 ? [] : [`${counted(partitions.length, one, many)} (${someNames(partitions)})`]
  const costs = [
    ...clause(offline, 'more partition is offline', 'more partitions are offline'),
    ...clause(unwritable, 'partition refuses acks=all writes', 'partitions refuse acks=all writes'),
    ...clause(minIsrUnknown, 'partition may be under min ISR', 'partitions may be under min ISR'),
  ]
  return costs.length === 0 ? null : `While broker ${broker} is stopped, ${costs.join(', and ')}.`
}

/** The worst cost of a stop in a few words, such as "takes 4 partitions offline". Null if none is known. */
export function worstOutageText({ offline, unwritable }: StopOutage): string | null {
  if (offline.length > 0) return `takes ${counted(offline.length, 'partition')} offline`
  return unwritable.length === 0 ? null : `blocks writes to ${counted(unwritable.length, 'partition')}`
}

/** The broker's partitions that have a leader. A world holds only those at risk, so the others come from the reading. */
function onlinePartitionsOf(world: World, broker: number): PartitionState[] {
  const { reading, partitions } = world
  const forecast = partitions.map(({ state }) => state)
  const mayHold = (state: PartitionState): boolean =>
    state.replicas.includes(broker) || (reading.moveTargets.size > 0 && targetOf(world, state).includes(broker))
  return reading.snapshot.partitions
    .filter(mayHold)
    .map((state) => withForecastMove(world, findPartition(forecast, state) ?? state))
    .filter(({ leader }) => leader !== null)
}

/** A move that an earlier step begins is expected to have brought its new, running replicas into the ISR. */
function withForecastMove(world: World, state: PartitionState): PartitionState {
  if (world.reading.moveTargets.size === 0) return state
  const added = targetOf(world, state).filter(
    (id) => !state.replicas.includes(id) && world.hosts.get(id)?.state === 'up',
  )
  return added.length === 0
    ? state
    : { ...state, replicas: [...state.replicas, ...added], isr: [...state.isr, ...added] }
}

function effectOn({ snapshot, configsForStops }: Reading, state: PartitionState, broker: number): StopEffect {
  return effectOfStopping(new Set([broker]), state, configsForStops ?? snapshot.topicConfigs)
}

/** The partition with the ISR that is expected just before the broker stops. */
function stateAtStop(world: World, state: PartitionState, broker: number, followsWait: boolean): PartitionState {
  const inSync = state.isr.filter((id) => isCountedOn(world.hosts.get(id)?.state))
  const joining = followsWait ? catchingUpIn(world, state).filter((id) => id !== broker) : []
  return { ...state, isr: [...inSync, ...joining] }
}

/** The running replicas outside the ISR. An offline replica counts once the forecast has started its broker again. */
function catchingUpIn({ hosts, reading }: World, { replicas, isr, offlineReplicas }: PartitionState): number[] {
  return replicas.filter((id) => {
    const host = hosts.get(id)
    if (host?.state !== 'up' || isr.includes(id)) return false
    const isRestarted =
      reading.planning.brokers.get(id) !== 'up' || host.failedDirs.length < host.disks.failedDirs.length
    return isRestarted || !offlineReplicas.includes(id)
  })
}
