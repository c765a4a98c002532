import type { Progress } from '../state/progress.js'

/** The step kind under which the timeline lists the deletion of a rebuild's copies. No rule proposes it. */
export const COPIES_DELETED_KIND = 'deleteMetadataCopies'

/** Whether a rebuild of the quorum has begun, which first saves copies of the metadata log, and no run has deleted them. */
export function hasSavedMetadata({ timeline }: Progress): boolean {
  const last = timeline.findLast(({ step }) =>
    step?.kind === 'rebuildQuorum'
      ? step.result !== 'skipped'
      : step?.kind === COPIES_DELETED_KIND && step.result === 'done',
  )
  return last?.step?.kind === 'rebuildQuorum'
}
