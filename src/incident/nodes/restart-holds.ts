import { nodeRecordOf } from '../state/node-records.js'
import type { Progress, StepSummary, TimelineEntry } from '../state/progress.js'
import type { Reading } from '../state/reading.js'

// A restart hold stops a node so that its supervisor (systemd, Docker or Kubernetes) cannot restart it. These functions
// look up a node's holds, stops and starts in the incident's timeline, which lists the steps and their results.

/** The id of the step that holds a node down, because its supervisor keeps restarting it. */
export function restartHoldId(node: number | null): string {
  return `stopRestarts-${node}`
}

export function isRestartHold({ id, broker }: Pick<StepSummary, 'id' | 'broker'>): boolean {
  return id.split('.')[0] === restartHoldId(broker)
}

/**
 * The step kind under which the timeline lists the release of a hold. It is neither a stop nor a start, and no rule
 * proposes it.
 */
export const RELEASE_KIND = 'release'

/** The timeline's entries about stops and starts of a node. */
export function stopsAndStartsOf({ timeline }: Progress, node: number): TimelineEntry[] {
  return timeline.filter(({ step }) => step?.broker === node && ['stop', 'start', 'restoreQuorum'].includes(step.kind))
}

/** The timeline's latest entry about a stop or start of a node. */
export function lastStopOrStartOf(progress: Progress, node: number): TimelineEntry | undefined {
  return stopsAndStartsOf(progress, node).at(-1)
}

/** The stop or start of a node that the operator was asked for or whose command has run, until its effect is seen. */
export function pendingChangesOf(
  progress: Progress,
  node: number,
): { readonly asked: string | null; readonly begun: string | null } {
  const [asked, last] = [progress.asked?.step, lastStopOrStartOf(progress, node)?.step]
  return { asked: asked?.broker === node ? asked.kind : null, begun: last?.result === 'begun' ? last.kind : null }
}

/** The hold of this node whose command has run, and whose effect has not been seen yet. */
export function begunRestartHold(progress: Progress, node: number): StepSummary | null {
  const step = lastStopOrStartOf(progress, node)?.step
  return step?.result === 'begun' && isRestartHold(step) ? step : null
}

/** Whether a hold has ended the node's last process. Its log then shows that stop, and not why the node kept failing. */
export function wasHeldLast(progress: Progress, node: number): boolean {
  const step = lastStopOrStartOf(progress, node)?.step
  return step?.result === 'done' && isRestartHold(step)
}

/**
 * The hold steps whose node is now seen stopped. Without host access, a hung broker counts as stopped once it is
 * `down`.
 */
export function finishedRestartHolds(progress: Progress, { supervised, snapshot }: Reading): StepSummary[] {
  const asked = progress.asked?.step
  const stopped =
    supervised === undefined
      ? snapshot.brokers.flatMap(({ id, state }) =>
          state === 'down' && nodeRecordOf(progress, id).silentSince !== undefined ? id : [],
        )
      : [...supervised].flatMap(([id, { phase }]) => (phase === 'stopped' ? id : []))
  return stopped.flatMap(
    (node) => begunRestartHold(progress, node) ?? (asked?.broker === node && isRestartHold(asked) ? asked : []),
  )
}
