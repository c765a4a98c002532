import { type NodeState, nodeStateOf, nodeStatesOf } from '../../incident/nodes/node-state.js'
import { restartHoldId } from '../../incident/nodes/restart-holds.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import { isNoBrokerUp, isZookeeperBlackout } from '../../kafka/cluster/snapshot.js'
import { startBlockersOf } from './check-start.js'
import { electWhereWaitingGainsNothing } from './elect-rules.js'
import { partitionsByRisk } from './findings.js'
import { replicaOnBroker } from './partition.js'
import { cheapestRecoveryOf } from './path.js'
import type { Action, ProposedStep } from './step.js'
import { stepKey } from './step-key.js'
import { brokerExaminedBy } from './step-queries.js'
import type { World } from './world.js'

/** These steps protect records regardless of which brokers run, so they never wait for a start. */
const PROTECTIVE_STEPS: readonly Action['kind'][] = [
  'fixRecord',
  'disableUnclean',
  'stop',
  'linkSegments',
  'saveSegments',
  'acknowledgeWiped',
]

/**
 * Replaces the proposed steps by a wait, if they must not run while a broker is starting.
 *
 * A starting broker counts as down until it opens its port. Before that, it locks its directories and registers, and
 * Kafka may remove it from an ELR or make it a leader. The rules then plan as if it stayed down. Example: broker 1 was
 * killed, and leaves the ELR as it registers. The rules would now prefer to start broker 2. The two starts would race,
 * and the restart of node 2 could also interrupt the quorum.
 */
export function awaitingStartingBroker(world: World, proposals: readonly ProposedStep[]): readonly ProposedStep[] {
  const actions = proposals.map(({ action }) => action)
  const awaited = nodeStatesOf(world).filter((node) => mustWaitFor(world, node, actions))
  const wait = waitUntilStarted(
    world,
    awaited.map(({ id }) => id),
  )
  return wait === null ? proposals.map((proposed) => waitBeforeRemedy(world, proposed) ?? proposed) : [wait]
}

/**
 * Returns a wait that has to come before a remedy, or null.
 *
 * A fault may be all that keeps an unknown supervisor from starting the broker out of turn. So the remedy waits for the
 * longest pause that a supervisor makes between attempts, unless this broker is the next to start anyway. Example:
 * broker 1 has a torn log, and has exited on a damaged checkpoint. A shell loop starts it again 10 s later. The wait
 * reveals the loop, and the broker is then held down before the remedy.
 */
function waitBeforeRemedy(world: World, { action }: ProposedStep): ProposedStep | null {
  if (action.kind !== 'remedy' || world.hosts.size === 1) return null
  const { broker } = action
  const wait: Action = { kind: 'wait', until: 'notRestarted', broker }
  if (!nodeStateOf(world, broker).mayBeRestarted || world.settled.has(stepKey(wait))) return null
  const { offline } = partitionsByRisk(world)
  // The fault may hide the logs until it is remedied, and they decide the order of the starts.
  const isOrderOpen = offline.some(
    ({ replicas }) => replicas.length > 1 && replicaOnBroker(replicas, broker)?.log === null,
  )
  const mayBeOutOfTurn =
    isOrderOpen ||
    isZookeeperBlackout(world.reading.snapshot) ||
    startBlockersOf(world, broker).length > 0 ||
    electWhereWaitingGainsNothing(world) !== null ||
    (offline.length > 0 && cheapestRecoveryOf(world).best.brokers[0] !== broker)
  return mayBeOutOfTurn ? { action: wait, partitions: [] } : null
}

/** Of these nodes, the brokers that a supervisor or a person is starting out of turn. */
export function brokersStartingUnasked(world: World, nodes: readonly NodeOnHost[]): number[] {
  return nodes.flatMap(({ id, process }) =>
    process === 'starting' && !nodeStateOf(world, id).isAskedToStart ? id : [],
  )
}

/** The wait for the first of these starting brokers whose wait the operator has not skipped. Null if there is none. */
export function waitUntilStarted({ settled }: World, brokers: readonly number[]): ProposedStep | null {
  const waits = brokers.map((broker): Action => ({ kind: 'wait', until: 'started', broker }))
  const action = waits.find((wait) => !settled.has(stepKey(wait)))
  return action === undefined ? null : { action, partitions: [] }
}

/**
 * Whether the proposed `actions` have to wait for this node, because it is starting.
 *
 * A starting broker is about to lock its disks, and would load whatever a remedy leaves there. Example: broker 1 has a
 * torn log, and exits once on a damaged checkpoint. If that were remedied while the next JVM boots, broker 1 would lead
 * out of turn. An inspection or a remedy can be run ahead of its turn, so the forecast does not offer them either.
 */
function mustWaitFor(world: World, { id, phase, restarts }: NodeState, actions: readonly Action[]): boolean {
  const { reading, settled, isForecast } = world
  if (actions.some((action) => brokerExaminedBy({ action }) === id)) return phase === 'starting' || phase === 'looping'
  if (phase !== 'starting' || actions.some(protectsRecords)) return false
  // A broker that its supervisor has started again will either serve, or fail and be held.
  if (restarts !== null && !settled.has(restartHoldId(id))) return true
  // The start itself stays the next step, because the driver watches it on the host and reports its failure.
  if (isForecast || actions.some((action) => action.kind === 'start' && action.broker === id)) return false
  // Work on the running brokers goes on.
  return (
    isNoBrokerUp(reading.snapshot) ||
    actions.some((action) => action.kind === 'start' || (action.kind === 'inspect' && action.broker === id))
  )
}

function protectsRecords(action: Action): boolean {
  return PROTECTIVE_STEPS.includes(action.kind) || (action.kind === 'save' && action.disk === null)
}

/** What to do about a start that shows no effect. */
export function stalledStartAdvice(node: number): string {
  return `Look at the host of node ${node}. Unless its log shows that it is loading, stop it, and kill it if it hangs. Then "kafka-recovery inspect --host-prefix env" there names any fault and its remedy. After that, start the node again.`
}
