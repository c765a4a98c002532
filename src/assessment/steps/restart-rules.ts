import { begunRestartHold, restartHoldId, stopsAndStartsOf } from '../../incident/restart-holds.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import { isBlackout } from '../../kafka/cluster/snapshot.js'
import type { ProposedStep } from './step.js'
import type { World } from './world.js'

/**
 * Holds the nodes that are in a crash loop, that retry a step's failed start, or that are about to be restarted.
 *
 * Such a node looks stopped for most of the time, but nothing may rely on that. Example: broker 2 exits on a damaged
 * checkpoint, and has a torn log. A remedy removes the checkpoint, the next restart succeeds, and Kafka elects broker 2
 * before the steps have compared any logs. A node that is loading its logs is left alone, since that start may succeed.
 * In a blackout, one restart is enough, because each can give another broker the quorum with which it becomes leader.
 */
export function holdRestartingNodes({ reading, incident, settled, hosts }: World): ProposedStep[] {
  const isAllDown = isBlackout(reading.snapshot) && hosts.size > 1
  return [...(reading.supervised ?? [])].flatMap(([broker, { phase, restarts }]): ProposedStep | [] => {
    if (phase === 'stopped' || hosts.get(broker)?.state === 'up' || settled.has(restartHoldId(broker))) return []
    const last = stopsAndStartsOf(incident.progress, broker).at(-1)?.step
    const isFailing = restarts?.isCrashLoop === true || (last?.kind !== 'stop' && last?.result === 'failed')
    const isDue = phase === 'restarting' || ((isFailing || isAllDown) && restarts?.isLoading === false)
    const isUnderWay =
      (phase === 'stopping' || restarts !== null) && begunRestartHold(incident.progress, broker) !== null
    if (!isDue && !isUnderWay) return []
    const endangered = { brokers: [], offsets: 0, isEmpty: false }
    const outage = { offline: [], unwritable: [], minIsrUnknown: [] }
    return {
      action: { kind: 'stop', broker, cause: 'restarts', endangered, outage, ...(restarts && { restarts }) },
      partitions: [],
    }
  })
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
 * the start of controller 2 would give it a quorum, and it could lead with a torn log.
 */
export function nodesWithLaunchedBrokers({ reading, incident: { progress } }: World): NodeOnHost[] | undefined {
  return reading.snapshot.nodes?.map((node) => {
    const { phase, marks = [] } = reading.supervised?.get(node.id) ?? {}
    if (phase !== 'launched' || node.process !== 'stopped' || !node.isBroker) return node
    const isByStep =
      stopsAndStartsOf(progress, node.id).at(-1)?.step?.result === 'begun' ||
      progress.voters?.some(({ id, isAsked }) => id === node.id && isAsked && node.rolesFile === null) === true ||
      marks.some(({ kind }) => kind === 'controllerOnly')
    return isByStep ? node : { ...node, process: 'starting' }
  })
}
