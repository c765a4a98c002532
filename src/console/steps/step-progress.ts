import { count, counted } from '../../lib/text/wording.js'
import type { StepEvent } from '../../recovery/drive/performing.js'
import { amountSaved, NO_SALVAGE, salvageAfter, shareSaved } from '../../salvage/progress.js'
import type { StepRun } from '../model/steps-state.js'

/** A listener for the events of one step, which reports how far the step is. */
export function followProgress(show: (progress: Pick<StepRun, 'text' | 'share'>) => void): (event: StepEvent) => void {
  const startedAt = performance.now()
  let salvage = NO_SALVAGE
  return (happened) => {
    if (happened.type === 'count') {
      const { done, total, unit } = happened
      show({ text: `${count(done)} of ${counted(total, unit)}.`, share: total === 0 ? 1 : Math.min(1, done / total) })
    } else if (happened.type === 'salvage') {
      salvage = salvageAfter(salvage, happened.event)
      const share = salvage.totalBytes === null ? null : shareSaved(salvage)
      show({ text: `Saved ${amountSaved(salvage, performance.now() - startedAt)}.`, share })
    } else if (happened.event.type === 'phase') {
      const { batch, batches } = happened.event
      show({ text: `Batch ${batch} of ${batches}.`, share: (batch - 1) / batches })
    }
  }
}
