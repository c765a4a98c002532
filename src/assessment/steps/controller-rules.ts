import {
  controllersBesideQuorum,
  dedicatedControllersOf,
  formerVotersOf,
  isController,
  nodeStateOf,
} from '../../incident/nodes/node-state.js'
import { lastStopOrStartOf, pendingChangesOf, restartHoldId } from '../../incident/nodes/restart-holds.js'
import { isRunning } from '../../kafka/cluster/nodes.js'
import { failedVotersOf, followsQuorum } from '../../kafka/cluster/voters.js'
import {
  inspectStoppedNode,
  isDeclaredLost,
  knownStartFaults,
  manualFixBeforeStart,
  nextRemedyOf,
  questionAbout,
  stoppedControllerOf,
} from './host-rules.js'
import { lastKnownHostname } from './inspect-rules.js'
import { STALE_CAUGHT_UP_MS } from './quorum-rules.js'
import { holdOf, restartingNodesToHold } from './restart-rules.js'
import type { ProposedStep } from './step.js'
import { stepKey } from './step-key.js'
import { brokerOfAction } from './step-queries.js'
import { skippedStepBaseIds, type World } from './world.js'

/**
 * Brings a working quorum back to its full strength. A dedicated controller that does not follow it is kept from
 * restarting (a hold), has its disks inspected and their faults remedied, and is started. Such a start is safe, because
 * the running majority has all committed metadata. A node whose vote does not count is added to the voter set. Combined
 * nodes start by the rules for brokers.
 */
export function restoreFailedControllers(world: World): ProposedStep[] {
  const isOpen = (step: ProposedStep | null): step is ProposedStep =>
    step !== null && !world.settled.has(stepKey(step.action))
  // Kafka changes one voter at a time.
  const joining = votersToAdd(world).find(isOpen)
  if (joining !== undefined) return [joining]
  // A forecast that began on the hosts reaches this rule only after its steps have brought the quorum back.
  const isRestored = world.isForecast && world.reading.snapshot.nodes !== undefined
  const controllers = isRestored ? dedicatedControllersOf(world) : controllersBesideQuorum(world)
  const restarting =
    controllers.length === 0 || world.reading.hostsVia === undefined ? [] : restartingNodesToHold(world)
  const steps = controllers.flatMap((id) => {
    if (restarting.includes(id)) return holdOf(world, id)
    const node = stoppedControllerOf(world, id)
    if (!node.disks.returns || !awaitsStart(world, id)) return []
    const isStarting = pendingChangesOf(world.incident.progress, id).begun === 'restoreQuorum'
    const work = isStarting
      ? []
      : [
          inspectStoppedNode(world, node),
          askIfUnread(world, id),
          nextRemedyOf(world, node),
          manualFixBeforeStart(world, node),
        ]
    return work.find(isOpen) ?? startOf(world, id)
  })
  // All disks are looked at first, so that one dry run shows every remedy and start.
  const looks = steps.filter(({ action }) => action.kind === 'inspect')
  const next = [looks, steps, expectedVoters(world), awaitFormerVoters(world)].map((some) => some.filter(isOpen))
  return next.find((some) => some.length > 0) ?? []
}

/**
 * The steps that a forecast still shows after the wait for a new quorum, or null before that wait. What the partitions
 * need is unknown until the quorum has fenced the stopped brokers, but the other controllers do not depend on that.
 */
export function stepsAfterQuorumWait(world: World): ProposedStep[] | null {
  return world.isForecast && world.settled.has('wait-fenced') ? restoreFailedControllers(world) : null
}

/**
 * Replaces a wait for a voter to catch up by its addition to the voter set, if the quorum knows it by a former disk. Such
 * a wait would never end. Example: node 3 runs on a new disk, and node 1 can restart only once node 3 votes again.
 */
export function addingReplacedVoter(world: World, step: ProposedStep): ProposedStep {
  const { action } = step
  if (action.kind !== 'wait' || action.until !== 'voterCaughtUp') return step
  const joining = votersToAdd(world).find((one) => brokerOfAction(one.action) === action.broker)
  return joining === undefined || world.settled.has(stepKey(joining.action)) ? step : joining
}

/** Asks about a controller whose inspection has failed. Its host may be lost for good, and each start would then fail. */
function askIfUnread(world: World, id: number): ProposedStep | null {
  const look = world.incident.progress.timeline.findLast(({ step }) => step?.kind === 'inspect' && step.broker === id)
  const node = { id, isBroker: false, process: null, problem: null }
  return look?.step?.result === 'failed' ? questionAbout(world, node, { isQuorumUp: true }) : null
}

/** The nodes that follow a dynamic quorum without a vote: on a replaced disk, or since a step has taken them out. */
function votersToAdd({ reading, incident }: World): ProposedStep[] {
  const { quorum, nodes } = reading.snapshot
  const former = formerVotersOf(incident.progress)
  return [...((nodes === undefined && quorum?.joinable) || [])].flatMap(([id, directoryId]) => {
    const voter = quorum?.voters.find((one) => one.id === id)
    const { listeners = [] } = voter ?? former.find((one) => one.id === id) ?? {}
    if (listeners.length === 0 || voter?.caughtUp === true || voter?.directoryId === directoryId) return []
    const change = { id, directoryId, listeners, replaces: voter?.directoryId ?? null }
    return { action: { kind: 'addVoter', broker: id, change }, partitions: [] }
  })
}

/**
 * The nodes that a forecast expects among the `votersToAdd` once they have copied the metadata. That includes a node that
 * runs already. Example: controller 102 has just started, and the quorum does not list it yet. A dry run that is approved
 * at that moment has to cover its addition.
 */
function expectedVoters(world: World): ProposedStep[] {
  if (!world.isForecast) return []
  const ids = new Set([...formerVotersOf(world.incident.progress).map(({ id }) => id), ...replacedVotersOf(world)])
  const willRun = (id: number): boolean =>
    isController(world, id) ? stoppedControllerOf(world, id).disks.returns : world.hosts.get(id)?.state === 'up'
  return [...ids]
    .filter(willRun)
    .map((broker) => ({ action: { kind: 'addVoter', broker, change: null }, partitions: [] }))
}

/**
 * Waits for the former voters that serve as brokers, and that the quorum does not list as caught up yet. Example: node 1 is
 * the only voter after a rebuild, and has just restarted. For a moment it knows no observer, and no other step is left.
 */
function awaitFormerVoters({ reading: { snapshot }, incident, hosts, isForecast }: World): ProposedStep[] {
  if (isForecast || snapshot.quorum?.joinable === undefined) return []
  return formerVotersOf(incident.progress)
    .filter(({ id }) => hosts.get(id)?.state === 'up' && !followsQuorum(id, snapshot))
    .map(({ id: broker }) => ({ action: { kind: 'wait', until: 'voterCaughtUp', broker }, partitions: [] }))
}

/** The voters that a dynamic quorum knows by a directory that they no longer have. */
function replacedVotersOf(world: World): number[] {
  const { nodes, quorum } = world.reading.snapshot
  if (nodes !== undefined) return nodes.flatMap(({ id, isReplaced }) => (isReplaced ? id : []))
  const isBlank = (id: number): boolean =>
    knownStartFaults(world, stoppedControllerOf(world, id)).some(({ code }) => code === 'unformatted')
  return failedVotersOf({ quorum }).flatMap(({ id, directoryId }) =>
    directoryId != null && (isDeclaredLost(world, id) || isBlank(id)) ? id : [],
  )
}

/**
 * Whether a dedicated controller needs a start: it is down or held, or a step's start of it has not succeeded yet. The
 * quorum may report a stopped voter as caught up for `STALE_CAUGHT_UP_MS`, so right after a step's stop that report is
 * ignored. If the operator has skipped the controller's hold, it is left alone.
 */
function awaitsStart(world: World, id: number): boolean {
  const { reading, incident, settled } = world
  if (settled.has(restartHoldId(id))) return !skippedStepBaseIds(incident).has(restartHoldId(id))
  const supervised = reading.supervised?.get(id)
  if (nodeStateOf(world, id).isHeld || supervised?.failure !== undefined) return true
  const last = lastStopOrStartOf(incident.progress, id)
  const follows = followsQuorum(id, reading.snapshot)
  if (last?.step?.kind === 'stop')
    return !follows || reading.snapshot.readAt.getTime() - last.at.getTime() < STALE_CAUGHT_UP_MS
  if (follows) return false
  const isFetching = reading.snapshot.quorum?.voters.some((voter) => voter.id === id && voter.isFetching)
  const runsOnHost = reading.snapshot.nodes?.some((node) => node.id === id && isRunning(node))
  const runs = isFetching || runsOnHost || (supervised?.phase ?? 'stopped') !== 'stopped'
  return !runs || (last !== undefined && last.step?.result !== 'done')
}

function startOf({ reading, incident }: World, id: number): ProposedStep {
  const host = lastKnownHostname(id, reading, incident.progress)
  const start = { node: { id, host, isBroker: false, rolesFile: null, joinsQuorum: true }, stops: [] } as const
  return {
    action: { kind: 'restoreQuorum', problem: '', controllerOnly: [], others: [], survivors: [], start },
    partitions: [],
  }
}
