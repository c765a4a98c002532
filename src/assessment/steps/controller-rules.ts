import { controllersBesideQuorum, formerVotersOf, nodeStateOf } from '../../incident/nodes/node-state.js'
import { lastStopOrStartOf, pendingChangesOf, restartHoldId } from '../../incident/nodes/restart-holds.js'
import { followsQuorum } from '../../kafka/cluster/voters.js'
import { inspectStoppedNode, manualFixBeforeStart, nextRemedyOf, stoppedControllerOf } from './host-rules.js'
import { lastKnownHostname } from './inspect-rules.js'
import { STALE_CAUGHT_UP_MS } from './quorum-rules.js'
import { holdOf, restartingNodesToHold } from './restart-rules.js'
import { type ProposedStep, stepKey } from './step.js'
import { skippedStepBaseIds, type World } from './world.js'

/**
 * Brings a working quorum back to its full strength. A dedicated controller that does not follow it gets a hold, a look
 * at its disks, the remedies and a start. Such a start is safe, because the running majority has all committed metadata.
 * A node whose vote does not count is added to the voter set. Combined nodes start by the rules for brokers.
 */
export function restoreFailedControllers(world: World): ProposedStep[] {
  const isOpen = (step: ProposedStep | null): step is ProposedStep =>
    step !== null && !world.settled.has(stepKey(step.action))
  // Kafka changes one voter at a time.
  const joining = votersToAdd(world).find(isOpen)
  if (joining !== undefined) return [joining]
  const controllers = controllersBesideQuorum(world)
  const restarting =
    controllers.length === 0 || world.reading.hostsVia === undefined ? [] : restartingNodesToHold(world)
  const steps = controllers.flatMap((id) => {
    if (restarting.includes(id)) return holdOf(world, id)
    const node = stoppedControllerOf(world, id)
    if (!node.disks.returns || !awaitsStart(world, id)) return []
    const isStarting = pendingChangesOf(world.incident.progress, id).begun === 'restoreQuorum'
    const work = isStarting
      ? []
      : [inspectStoppedNode(world, node), nextRemedyOf(world, node), manualFixBeforeStart(world, node)]
    return work.find(isOpen) ?? startOf(world, id)
  })
  // All disks are looked at first, so that one dry run shows every remedy and start.
  const looks = steps.filter(({ action }) => action.kind === 'inspect')
  return looks.length > 0 ? looks : steps
}

/** The nodes that follow a dynamic quorum without a vote: on a replaced disk, or since a step has taken them out. */
function votersToAdd({ reading, incident, isForecast, settled, hosts }: World): ProposedStep[] {
  const { quorum, nodes } = reading.snapshot
  const former = formerVotersOf(incident.progress)
  const following = [...((nodes === undefined && quorum?.joinable) || [])].flatMap(([id, directoryId]) => {
    const voter = quorum?.voters.find((one) => one.id === id)
    const { listeners = [] } = voter ?? former.find((one) => one.id === id) ?? {}
    if (listeners.length === 0 || voter?.caughtUp === true || voter?.directoryId === directoryId) return []
    return { broker: id, change: { id, directoryId, listeners, replaces: voter?.directoryId ?? null } }
  })
  const isStarted = (id: number): boolean => settled.has(`restoreQuorum-${id}`) || hosts.get(id)?.state === 'up'
  const expected = (isForecast ? former : []).flatMap(({ id: broker }) =>
    isStarted(broker) ? { broker, change: null } : [],
  )
  return [...following, ...expected].map((one) => ({ action: { kind: 'addVoter', ...one }, partitions: [] }))
}

/** Whether the controller is down, or a step has begun to deal with it. One whose hold was skipped is left alone. */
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
  const runs = isFetching || (supervised?.phase ?? 'stopped') !== 'stopped'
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
