import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { holdsRestartingNode } from '../../../assessment/steps/step-queries.js'

// After a failed start, systemd, Docker or Kubernetes may keep restarting the node. A hold is a stop that they cannot
// undo. The driver offers that hold before it ends the run, so that it leaves no crash loop behind.

/** How many readings to wait for a supervisor's restart. A process that has failed may still be exiting. */
const READINGS_FOR_A_RESTART = 5

interface HoldPorts<R> {
  /** Pauses, and reads the cluster again. */
  read(): Promise<R>
  /** Makes one attempt at the hold. Returns whether to go on. */
  take(hold: Step, assessed: R): Promise<boolean>
}

export function startsNode({ kind }: Step): boolean {
  return kind === 'start' || kind === 'restoreQuorum'
}

/**
 * Whether the step holds down a node that this run has started. Without this check, the two could alternate forever.
 */
export function undoesOwnStart({ action }: Step, performed: readonly { readonly step: Step }[]): boolean {
  return holdsRestartingNode(action) && performed.some(({ step }) => startsNode(step) && step.broker === action.broker)
}

/** Offers the hold of a node whose failed start its supervisor keeps retrying. Returns the last reading. */
export async function holdAfterFailedStart<R extends { readonly assessment: Assessment }>(
  node: number | null,
  first: R,
  { read, take }: HoldPorts<R>,
): Promise<R> {
  if (node === null || first.assessment.reading.supervised?.has(node) !== true) return first
  for (let readingsLeft = READINGS_FOR_A_RESTART; ;) {
    const assessed = await read()
    const { steps, reading } = assessed.assessment
    const hold = steps.find(
      ({ action, state }) => holdsRestartingNode(action) && action.broker === node && state === 'ready',
    )
    if (hold === undefined) readingsLeft -= 1
    const mayRestart = readingsLeft > 0 && (reading.supervised?.get(node)?.phase ?? 'stopped') !== 'stopped'
    if (!(hold === undefined ? mayRestart : await take(hold, assessed))) return assessed
  }
}
