import { controllersBesideQuorum, nodeStateOf, nodeStatesOf, nodesOnHosts } from '../../incident/nodes/node-state.js'
import { begunRestartHold, restartHoldId } from '../../incident/nodes/restart-holds.js'
import { hasMajorityRunning, isRunning, type NodeOnHost } from '../../kafka/cluster/nodes.js'
import { isBlackout, isCountedOn } from '../../kafka/cluster/snapshot.js'
import { nodeOf } from './host-rules.js'
import { saveFromBrokers } from './save-rules.js'
import type { ProposedStep } from './step.js'
import { outageOfStop, outageWithoutQuorum } from './stop-outage.js'
import type { World } from './world.js'

/**
 * Holds the restarting nodes, which means to stop them so that their supervisor cannot start them again. Before them,
 * it holds any broker to which their votes could give a quorum. The dedicated controllers of a working quorum endanger
 * no record, so they are left to `restoreFailedControllers`.
 */
export function holdRestartingNodes(world: World): ProposedStep[] {
  const later = controllersBesideQuorum(world)
  const restarting = restartingNodesToHold(world).filter((id) => !later.includes(id))
  const waiting = restarting.length === 0 ? [] : brokersAwaitingVotesOf(world, restarting)
  return [...new Set([...waiting, ...restarting])].map((node) => holdOf(world, node, waiting.includes(node)))
}

/**
 * Stops those of these nodes that run. A broker without a quorum waits minutes for its controlled shutdown, so it may
 * have to be killed. That loses no record, since its host keeps running.
 */
export function stopNodesForQuorum(
  world: World,
  nodes: readonly NodeOnHost[],
  reasonOf: (node: NodeOnHost) => string,
): ProposedStep[] {
  return nodes.flatMap((node) => {
    const { action, ...hold } = holdOf(world, node.id)
    if (!isRunning(node) || action.kind !== 'stop' || world.settled.has(restartHoldId(node.id))) return []
    const delay = node.process === 'controller' ? '' : ' Without a quorum, a broker cannot finish its shutdown.'
    const outage = node.process === 'serving' ? outageWithoutQuorum(world, node.id) : action.outage
    return { ...hold, action: { ...action, outage, quorumReason: reasonOf(node) + delay } }
  })
}

/** The step that holds a node down, or the save that has to precede it. */
export function holdOf(world: World, broker: number, awaitsQuorum = false): ProposedStep {
  const { restarts, hang } = nodeStateOf(world, broker)
  const isListed = hang !== null && isCountedOn(world.hosts.get(broker)?.state)
  const save = isListed ? saveFromBrokers(world, { broker, cause: 'restarts' }) : null
  if (save !== null) return save
  const endangered = { brokers: [], offsets: 0, isEmpty: false }
  const outage = isListed ? outageOfStop(world, broker, true) : { offline: [], unwritable: [], minIsrUnknown: [] }
  const why = {
    ...(restarts && { restarts }),
    ...(hang && { hang }),
    ...(awaitsQuorum && { awaitsQuorum }),
  }
  return {
    action: { kind: 'stop', ...nodeOf(world, broker), cause: 'restarts', endangered, outage, ...why },
    partitions: [],
    ...(hang && { accept: ['killHung'] }),
  }
}

/**
 * The nodes that hang, that are in a crash loop, that retry a step's failed start, or that are about to be restarted.
 *
 * Such a node looks stopped for most of the time, but nothing may rely on that. Example: broker 2 exits on a damaged
 * checkpoint, and has a torn log. A remedy removes the checkpoint, the next restart succeeds, and Kafka elects broker 2
 * before the steps have compared any logs. A node that is loading its logs is left alone, since that start may succeed.
 * In a blackout, one restart is enough, because each can give another broker the quorum with which it becomes leader.
 */
export function restartingNodesToHold(world: World): number[] {
  const { reading, incident, settled, hosts } = world
  const isAllDown = isBlackout(reading.snapshot) && hosts.size > 1
  return nodeStatesOf(world).flatMap(({ id, phase, restarts, isHeld }) => {
    if (phase === 'stopped' || settled.has(restartHoldId(id))) return []
    if (phase === 'hung') return id
    const isDue = phase === 'looping' || (isAllDown && restarts?.isLoading === false)
    const isEnding = reading.supervised?.get(id)?.phase === 'stopping'
    const isUnderWay = (isEnding || restarts !== null) && begunRestartHold(incident.progress, id) !== null
    // The mark is all that another machine has of a hold that was interrupted.
    return hosts.get(id)?.state !== 'up' && (isDue || isUnderWay || (isEnding && isHeld)) ? id : []
  })
}

/**
 * The brokers that have started by themselves in a blackout, and have no quorum without the votes of `restarting`.
 *
 * A voter in a crash loop votes for a few seconds at each start. Example: power returns, nodes 1 and 2 exit on damaged
 * checkpoints, and broker 3 has a torn log. While node 1 is being held, the vote of node 2 lets Kafka elect broker 3.
 * So broker 3 is held first, even while it loads its logs. The other two cannot lead in the meantime.
 */
function brokersAwaitingVotesOf(world: World, restarting: readonly number[]): number[] {
  const { reading, settled } = world
  const nodes = (isBlackout(reading.snapshot) && !reading.snapshot.usesZookeeper && nodesOnHosts(world)) || []
  const steady = nodes.map(
    (node): NodeOnHost => (restarting.includes(node.id) ? { ...node, process: 'stopped' } : node),
  )
  if (hasMajorityRunning(steady)) return []
  return nodes.flatMap(({ id, process }) => {
    const { isStartedByStep, restarts } = nodeStateOf(world, id)
    const canHold = (reading.supervised?.get(id)?.phase ?? 'stopped') !== 'stopped' && !settled.has(restartHoldId(id))
    const mayLead = process === 'starting' && !isStartedByStep && !restarts?.isCrashLoop
    return canHold && mayLead && restarting.some((other) => other !== id) ? id : []
  })
}
