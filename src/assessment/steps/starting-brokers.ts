import { lastStopOrStartOf } from '../../incident/restart-holds.js'
import { hasMajorityRunning } from '../../kafka/cluster/nodes.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { nodesWithLaunchedBrokers } from './restart-rules.js'
import { type Action, type ProposedStep, stepKey } from './step.js'
import type { World } from './world.js'

/** These steps protect records regardless of which brokers run, so they never wait for a start. */
const PROTECTIVE_STEPS: readonly Action['kind'][] = ['fixRecord', 'disableUnclean', 'stop']

/**
 * Replaces the proposed steps by a wait, if a broker is starting and the rules have already moved on from its start.
 *
 * A starting broker counts as down until it opens its port. Before that, it locks its directories and registers, and
 * Kafka may remove it from an ELR or make it a leader. The rules then plan as if it stayed down. Example: broker 1 was
 * killed, and leaves the ELR as it registers. The rules would now prefer to start broker 2. The two starts would race,
 * and the restart of node 2 could also interrupt the quorum.
 */
export function awaitingStartingBroker(world: World, proposals: readonly ProposedStep[]): readonly ProposedStep[] {
  if (world.isForecast) return proposals
  const actions = proposals.map(({ action }) => action)
  const awaited = startingBrokers(world).filter((broker) => mustWaitFor(world, broker, actions))
  const wait = waitUntilStarted(world, awaited)
  return wait === null ? proposals : [wait]
}

/** The wait for the first of these starting brokers whose wait the operator has not skipped. Null if there is none. */
export function waitUntilStarted({ settled }: World, brokers: readonly number[]): ProposedStep | null {
  const waits = brokers.map((broker): Action => ({ kind: 'wait', until: 'started', broker }))
  const action = waits.find((wait) => !settled.has(stepKey(wait)))
  return action === undefined ? null : { action, partitions: [] }
}

function mustWaitFor({ reading }: World, starting: number, actions: readonly Action[]): boolean {
  // The start itself stays the next step, because the driver watches it on the host and reports its failure.
  if (actions.some((action) => action.kind === 'start' && action.broker === starting)) return false
  if (actions.some(({ kind }) => PROTECTIVE_STEPS.includes(kind))) return false
  if (reading.snapshot.brokers.every(({ state }) => state !== 'up')) return true
  // Work on the running brokers goes on. A look at the starting broker's disks would only meet its lock.
  return actions.some((action) => action.kind === 'start' || (action.kind === 'inspect' && action.broker === starting))
}

/** The brokers that are down and starting. The nodes on the hosts are not always read, so the supervisors count too. */
function startingBrokers(world: World): number[] {
  const nodes = nodesWithLaunchedBrokers(world) ?? []
  const onHosts = hasMajorityRunning(nodes) ? nodes.filter(({ process }) => process === 'starting') : []
  const byStep = world.reading.snapshot.brokers.filter(({ id, state }) => state === 'down' && isStartRunning(world, id))
  return [...onHosts, ...byStep].map(({ id }) => id)
}

/** Whether a step has begun this broker's start, and a process runs that is neither held nor a controller only. */
function isStartRunning({ reading, incident }: World, broker: number): boolean {
  const last = lastStopOrStartOf(incident.progress, broker)?.step
  if (last?.kind !== 'start' || last.result !== 'begun') return false
  const supervised = reading.supervised?.get(broker)
  if (supervised?.phase !== 'launched' && supervised?.phase !== 'running') return false
  return markOf(supervised, 'held') === null && markOf(supervised, 'controllerOnly') === null
}
