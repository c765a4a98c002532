import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { worldAfter } from './forecast.js'
import { phaseOf } from './phases.js'
import type { Step } from './step.js'
import { nodesChangedBy } from './step-queries.js'
import { isRiskyAsProposed, STEP_TRAITS } from './traits.js'
import type { World } from './world.js'

// A step that can destroy records may wait for the operator's decision for hours. The harmless steps after it that do
// not depend on it are ready meanwhile. They keep their place in the list, because the earlier step ends an outage.
//
// Example: the election of orders-0 needs --accept. The start of broker 3, which has no replica of orders-0, is ready
// beside it. That start stays blocked if it would make Kafka elect a running replica of orders-0 by itself.

/** Whether a step leaves the nodes and their disks as they are, so that only work on its partitions can depend on it. */
export function concernsOnlyItsPartitions(step: Step): boolean {
  return step.broker === null && phaseOf(step) !== 'contain'
}

/** Whether a step is work that risks nothing. Questions and waits are no work, and a save is part of the step that it guards. */
function isHarmless(step: Step): boolean {
  const { needs, phase } = STEP_TRAITS[step.kind]
  const isWork = needs !== 'operator' || nodesChangedBy(step).length > 0
  const truncates = step.effects.some(({ lacked, beginsEmpty }) => lacked.length > 0 || beginsEmpty !== null)
  return isWork && phase !== 'save' && !isRiskyAsProposed(step) && !truncates
}

/** The harmless steps that can be done while the first step waits for the operator. */
export function stepsBesideFirst([first, ...later]: readonly Step[]): Step[] {
  if (first === undefined || !concernsOnlyItsPartitions(first)) return []
  return later.filter((step) => step.state === 'ready' && isHarmless(step))
}

/**
 * Makes each harmless step ready that waits only for confirmations that it does not depend on. A forecast proves nothing
 * about the cluster as it is, so `proposedNow` has to get the step from the rules again, for the present `world`.
 */
export function withIndependentStepsReady(
  steps: readonly Step[],
  world: World,
  proposedNow: (forecast: Step) => Step | undefined,
): Step[] {
  return steps.map((step, index) => {
    const earlier = steps.slice(0, index)
    const mayPass = isHarmless(step) && earlier.every(concernsOnlyItsPartitions) && earlier.some(needsDecision)
    if (!mayPass || changesPartitionsOf(earlier, step, world)) return step
    const now = proposedNow(step)
    return now !== undefined && isHarmless(now) ? now : step
  })
}

/**
 * Whether a step that is not ready may still be done now. Reading or remedying a stopped broker's disk affects no other
 * step, unless that broker has to be held first.
 */
export function mayRunEarly(step: Step, steps: readonly Step[]): boolean {
  const awaitsHold = steps.some((other) => other.broker === step.broker && isRestartHold(other))
  return (step.kind === 'inspect' || step.kind === 'remedy') && !awaitsHold
}

function needsDecision(step: Step): boolean {
  return isRiskyAsProposed(step) || step.kind === 'chooseLeader'
}

/** Whether `step`, if it is done now, names or changes a partition of the `earlier` steps. */
function changesPartitionsOf(earlier: readonly Step[], step: Step, world: World): boolean {
  const named = new PartitionMap<true>()
  for (const { partitions } of earlier) for (const partition of partitions) named.set(partition, true)
  if (step.partitions.some((partition) => named.get(partition))) return true
  return world.partitions.some(
    (one) => named.get(one.state) && worldAfter({ ...world, partitions: [one] }, step).partitions[0] !== one,
  )
}
