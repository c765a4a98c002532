import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { neededInSync } from '../../kafka/replication/in-sync.js'
import { countUp } from '../../lib/groups.js'
import { isAbandoned } from './elect-rules.js'
import type { Draft, Move } from './step.js'
import type { World } from './world.js'

/** Brings partitions back empty whose replicas are all on brokers that will not return. */
export function recreate(world: World): Draft | null {
  const states = world.cases
    .filter((partition) => isAbandoned(world, partition) && partition.choice?.kind !== 'takenOut')
    .map(({ state }) => state)
  const moves = movesOf(world, states)
  return moves.length === 0
    ? null
    : { action: { kind: 'recreate', moves }, partitions: moves, accept: ['recreateEmpty'] }
}

/** Replaces the replicas on brokers that will not return, where the others cannot make up min ISR. */
export function reassign(world: World): Draft | null {
  const { snapshot, moveTargets } = world.view
  if ([...world.hosts.values()].every(({ disks }) => disks.returns)) return null
  const offline = new Set(
    world.cases.filter(({ state }) => state.leader === null).map(({ state }) => partitionName(state)),
  )
  const isStuck = (state: PartitionState): boolean => {
    if (state.replicas.every((id) => returns(world, id)) || offline.has(partitionName(state))) return false
    const target = moveTargets.get(partitionName(state)) ?? state.replicas
    const staying = target.filter((id) => returns(world, id)).length
    const needed = neededInSync({ topic: state.topic, replicas: target }, snapshot.topicConfigs) ?? 1
    // The forecast has given the others their new replicas already.
    return staying < needed && (state.leader !== null || staying > 0)
  }
  const moves = movesOf(world, snapshot.partitions.filter(isStuck))
  if (moves.length === 0) return null
  const isFewer = moves.some((move) => move.to.length < (moveTargets.get(partitionName(move)) ?? move.from).length)
  return { action: { kind: 'reassign', moves }, partitions: moves, accept: isFewer ? ['fewerReplicas'] : [] }
}

function returns({ hosts }: World, broker: number): boolean {
  const host = hosts.get(broker)
  return host !== undefined && (host.state === 'up' || host.disks.returns)
}

/** New replicas go to another rack where there is one, then to the broker with the fewest replicas. */
function movesOf(world: World, states: readonly PartitionState[]): Move[] {
  if (states.length === 0) return []
  const { snapshot, moveTargets } = world.view
  const racks = new Map(snapshot.brokers.map(({ id, rack }) => [id, rack]))
  const running = [...world.hosts.values()].filter(({ state }) => state === 'up').map(({ id }) => id)
  const load = new Map<number, number>()
  for (const { replicas } of snapshot.partitions) for (const id of replicas) countUp(load, id)
  return states.flatMap((state): Move[] => {
    const { topic, topicId, partition, replicas: from, leader } = state
    const target = moveTargets.get(partitionName(state)) ?? from
    // A leader that a pending move would remove may hold the only copy.
    const to = [...new Set([...target, ...(typeof leader === 'number' ? [leader] : [])])].filter((id) =>
      returns(world, id),
    )
    while (to.length < target.length) {
      const sharesRack = (id: number): number =>
        to.filter((other) => racks.get(id) != null && racks.get(other) === racks.get(id)).length
      const [next] = running
        .filter((id) => !to.includes(id))
        .sort((a, b) => sharesRack(a) - sharesRack(b) || (load.get(a) ?? 0) - (load.get(b) ?? 0) || a - b)
      if (next === undefined) break
      to.push(next)
      countUp(load, next)
    }
    return to.length === 0 ? [] : [{ topic, topicId, partition, from, to }]
  })
}
