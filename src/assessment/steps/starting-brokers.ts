import { lastStopOrStartOf } from '../../incident/restart-holds.js'
import { hasMajorityRunning } from '../../kafka/cluster/nodes.js'
import type { SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { nodesWithLaunchedBrokers } from './restart-rules.js'
import { type Action, brokerExaminedBy, type ProposedStep, stepKey } from './step.js'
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
  const actions = proposals.map(({ action }) => action)
  const awaited = world.isForecast ? [] : startingBrokers(world).filter((id) => mustWaitFor(world, id, actions))
  // A look or a remedy may run out of turn, so the forecast must not offer one either.
  const launched = proposals.flatMap((step) => brokerExaminedBy(step) ?? []).filter((id) => isLaunched(world, id))
  const wait = waitUntilStarted(world, [...awaited, ...launched])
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

/** Whether a step has begun this broker's start, and its process runs. */
function isStartRunning({ reading, incident }: World, broker: number): boolean {
  const last = lastStopOrStartOf(incident.progress, broker)?.step
  return last?.kind === 'start' && last.result === 'begun' && runsAsBroker(reading.supervised?.get(broker))
}

/**
 * Whether a down broker has a new process, with or without a step. Its disks are about to be locked, and it would load
 * whatever a remedy leaves there. Example: broker 1 has a torn log, and exits once on a damaged checkpoint. That is no
 * crash loop yet. If the checkpoint were remedied while the next JVM boots, broker 1 would start and lead out of turn.
 * A broker that a step has stopped is still shutting down, which the look itself waits for.
 */
export function isLaunched({ reading, hosts }: World, broker: number): boolean {
  const supervised = reading.supervised?.get(broker)
  return supervised?.phase === 'launched' && runsAsBroker(supervised) && hosts.get(broker)?.disks.isAsLastRead === false
}

/** Whether a process runs that is neither held nor a controller only. */
function runsAsBroker(supervised: SupervisedNode | undefined): boolean {
  if (supervised?.phase !== 'launched' && supervised?.phase !== 'running') return false
  return markOf(supervised, 'held') === null && markOf(supervised, 'controllerOnly') === null
}
