import { brokerAskedToStart, type Progress } from '../../incident/record.js'
import { begunRestartHold, lastStopOrStartOf, restartHoldId } from '../../incident/restart-holds.js'
import { hasMajorityRunning, type NodeOnHost } from '../../kafka/cluster/nodes.js'
import { isBlackout } from '../../kafka/cluster/snapshot.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import type { ProposedStep } from './step.js'
import type { World } from './world.js'

/** Holds the restarting nodes, and before them any broker to which their votes could give a quorum. */
export function holdRestartingNodes(world: World): ProposedStep[] {
  const restarting = restartingNodesToHold(world)
  const waiting = restarting.length === 0 ? [] : brokersAwaitingVotesOf(world, restarting)
  return [...new Set([...waiting, ...restarting])].map((broker) => {
    const { restarts, hang } = world.reading.supervised?.get(broker) ?? {}
    const endangered = { brokers: [], offsets: 0, isEmpty: false }
    const outage = { offline: [], unwritable: [], minIsrUnknown: [] }
    const why = {
      ...(restarts && { restarts }),
      ...(hang && { hang }),
      ...(waiting.includes(broker) && { awaitsQuorum: true }),
    }
    return {
      action: { kind: 'stop', broker, cause: 'restarts', endangered, outage, ...why },
      partitions: [],
      ...(hang && { accept: ['killHung'] }),
    }
  })
}

/**
 * The nodes that hang, that are in a crash loop, that retry a step's failed start, or that are about to be restarted.
 *
 * Such a node looks stopped for most of the time, but nothing may rely on that. Example: broker 2 exits on a damaged
 * checkpoint, and has a torn log. A remedy removes the checkpoint, the next restart succeeds, and Kafka elects broker 2
 * before the steps have compared any logs. A node that is loading its logs is left alone, since that start may succeed.
 * In a blackout, one restart is enough, because each can give another broker the quorum with which it becomes leader.
 */
function restartingNodesToHold({ reading, incident, settled, hosts }: World): number[] {
  const isAllDown = isBlackout(reading.snapshot) && hosts.size > 1
  return [...(reading.supervised ?? [])].flatMap(([broker, { phase, restarts, hang }]) => {
    if (phase === 'stopped' || hosts.get(broker)?.state === 'up' || settled.has(restartHoldId(broker))) return []
    const last = lastStopOrStartOf(incident.progress, broker)?.step
    const isFailing = restarts?.isCrashLoop === true || (last?.kind !== 'stop' && last?.result === 'failed')
    const isDue =
      hang !== undefined || phase === 'restarting' || ((isFailing || isAllDown) && restarts?.isLoading === false)
    const isUnderWay =
      (phase === 'stopping' || restarts !== null) && begunRestartHold(incident.progress, broker) !== null
    // The mark is all that another machine has of a hold that was interrupted.
    const isUnfinished = phase === 'stopping' && markOf(reading.supervised?.get(broker), 'held') !== null
    return isDue || isUnderWay || isUnfinished ? broker : []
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
  const { reading, incident, settled } = world
  const nodes = (isBlackout(reading.snapshot) && nodesWithLaunchedBrokers(world)) || []
  const steady = nodes.map(
    (node): NodeOnHost => (restarting.includes(node.id) ? { ...node, process: 'stopped' } : node),
  )
  if (hasMajorityRunning(steady)) return []
  return nodes.flatMap(({ id, process }) => {
    const supervised = reading.supervised?.get(id)
    if (process !== 'starting' || supervised === undefined || settled.has(restartHoldId(id))) return []
    const isByStep = isStartOfStep(incident.progress, id)
    const isAnotherRestarting = restarting.some((other) => other !== id)
    return !isByStep && isAnotherRestarting && supervised.phase !== 'stopped' && !supervised.restarts?.isCrashLoop
      ? id
      : []
  })
}

/** Whether a step has asked for the start that is under way. A start after the broker has run is its supervisor's. */
export function isStartOfStep(progress: Progress, broker: number): boolean {
  if (brokerAskedToStart(progress) === broker) return true
  const last = lastStopOrStartOf(progress, broker)
  if (last === undefined || last.step?.kind === 'stop') return false
  const hasServed = last.step?.kind === 'start' && last.step.result === 'done'
  return !hasServed && !progress.ranAfter?.some((run) => run.broker === broker && run.at >= last.at)
}

/** Waits for a broker that its supervisor has started again. It will either serve, or fail and be held. */
export function awaitRestartedBrokers({ reading, settled, hosts }: World): ProposedStep[] {
  return [...(reading.supervised ?? [])].flatMap(([broker, { restarts }]): ProposedStep | [] =>
    restarts === null || !hosts.has(broker) || settled.has(restartHoldId(broker))
      ? []
      : { action: { kind: 'wait', until: 'started', broker }, partitions: [] },
  )
}

/** The world in which a restarting node is held. Unlike the stop of a running broker, that says nothing about its disks. */
export function worldAfterRestartHold(world: World, node: number): World {
  const { reading } = world
  const supervised = new Map([...(reading.supervised ?? [])].filter(([id]) => id !== node))
  const nodes = reading.snapshot.nodes?.map(
    (one): NodeOnHost => (one.id === node && one.process !== null ? { ...one, process: 'stopped' } : one),
  )
  return { ...world, reading: { ...reading, supervised, ...(nodes && { snapshot: { ...reading.snapshot, nodes } }) } }
}

/**
 * The nodes on the hosts, where a broker counts as starting from the launch of its JVM on. Its directories show it only
 * once it locks them. Example: power returns, and systemd starts node 1 with both roles. If node 1 passed for stopped,
 * the start of controller 2 would give it a quorum, and it could lead with a torn log. The same holds for a broker that
 * a step has started: the steps would otherwise go on to restart another voter, and end the quorum.
 */
export function nodesWithLaunchedBrokers({ reading, incident: { progress } }: World): NodeOnHost[] | undefined {
  return reading.snapshot.nodes?.map((node) => {
    const supervised = reading.supervised?.get(node.id)
    if (supervised?.phase !== 'launched' || node.process !== 'stopped' || !node.isBroker) return node
    const last = lastStopOrStartOf(progress, node.id)?.step
    const isStoppingOrController =
      (last?.result === 'begun' && last.kind !== 'start') ||
      progress.voters?.some(({ id, isAsked }) => id === node.id && isAsked && node.rolesFile === null) === true ||
      markOf(supervised, 'controllerOnly') !== null
    return isStoppingOrController ? node : { ...node, process: 'starting' }
  })
}
