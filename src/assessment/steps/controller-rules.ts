import { controllersBesideQuorum, nodeStateOf } from '../../incident/nodes/node-state.js'
import { lastStopOrStartOf, pendingChangesOf, restartHoldId } from '../../incident/nodes/restart-holds.js'
import { isCaughtUpVoter } from '../../kafka/cluster/snapshot.js'
import { inspectStoppedNode, manualFixBeforeStart, nextRemedyOf, stoppedControllerOf } from './host-rules.js'
import { lastKnownHostname } from './inspect-rules.js'
import { STALE_CAUGHT_UP_MS } from './quorum-rules.js'
import { holdOf, restartingNodesToHold } from './restart-rules.js'
import { type ProposedStep, stepKey } from './step.js'
import { skippedStepBaseIds, type World } from './world.js'

/**
 * Brings back the dedicated controllers that have failed while their quorum works: a hold, a look at the disks, the
 * remedies and a start. Such a start is safe, because the running majority has all committed metadata.
 */
export function restoreFailedControllers(world: World): ProposedStep[] {
  const controllers = controllersBesideQuorum(world)
  if (controllers.length === 0 || world.reading.hostsVia === undefined) return []
  const restarting = restartingNodesToHold(world)
  return controllers.flatMap((id) => {
    if (restarting.includes(id)) return holdOf(world, id)
    if (!awaitsStart(world, id)) return []
    const node = stoppedControllerOf(world, id)
    const isStarting = pendingChangesOf(world.incident.progress, id).begun === 'restoreQuorum'
    const work = isStarting
      ? []
      : [inspectStoppedNode(world, node), nextRemedyOf(world, node), manualFixBeforeStart(world, node)]
    return work.find((step) => step !== null && !world.settled.has(stepKey(step.action))) ?? startOf(world, id)
  })
}

/**
 * Whether the controller has exited with a failure, or is held, or a step has begun to deal with it. One that its
 * operator has stopped is left alone, and so is one whose hold was skipped.
 */
function awaitsStart(world: World, id: number): boolean {
  const { reading, incident, settled } = world
  if (settled.has(restartHoldId(id))) return !skippedStepBaseIds(incident).has(restartHoldId(id))
  if (nodeStateOf(world, id).isHeld || reading.supervised?.get(id)?.failure !== undefined) return true
  const last = lastStopOrStartOf(incident.progress, id)
  if (last === undefined) return false
  const votes = isCaughtUpVoter(id, reading.snapshot)
  if (last.step?.kind !== 'stop') return !votes && last.step?.result !== 'done'
  return !votes || reading.snapshot.readAt.getTime() - last.at.getTime() < STALE_CAUGHT_UP_MS
}

function startOf({ reading, incident }: World, id: number): ProposedStep {
  const host = lastKnownHostname(id, reading, incident.progress)
  const start = { node: { id, host, isBroker: false, rolesFile: null, joinsQuorum: true }, stops: [] } as const
  return {
    action: { kind: 'restoreQuorum', problem: '', controllerOnly: [], others: [], survivors: [], start },
    partitions: [],
  }
}
