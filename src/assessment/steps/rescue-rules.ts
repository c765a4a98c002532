import type { ProposedStep } from './step.js'
import type { World } from './world.js'

/**
 * Hard-links the `*.log.deleted` segments on running followers that have truncated to an empty leader (a wipe). It
 * takes a moment, and Kafka deletes those files a minute after the truncation, so it precedes even the stop of an
 * emptied leader.
 */
export function linkSegments(world: World): ProposedStep | null {
  return rescueStep(world, 'linkSegments')
}

/** Saves the linked segments. That can take long, so it follows the steps that prevent further losses. */
export function saveSegments(world: World): ProposedStep | null {
  return rescueStep(world, 'saveSegments')
}

/** The step, if a wipe was noticed after it was last done or skipped. */
function rescueStep({ incident, reading }: World, kind: 'linkSegments' | 'saveSegments'): ProposedStep | null {
  const { wiped } = incident.remembered
  if (wiped.length === 0 || reading.hostsVia === undefined || !reading.isLive) return null
  const last = incident.progress.timeline.findLast(
    ({ step }) => step?.kind === kind && (step.result === 'done' || step.result === 'skipped'),
  )
  const isDue = last === undefined || wiped.some(({ noticedAt }) => noticedAt > last.at)
  return isDue ? { action: { kind }, partitions: wiped } : null
}
