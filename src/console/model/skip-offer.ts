import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { skippedStepsOf } from '../../assessment/steps/world.js'
import { canSkipStep } from '../../recovery/drive/perform/perform.js'

type SkipOffer =
  | { readonly kind: 'skip'; readonly step: Step }
  | { readonly kind: 'undo skips'; readonly step: null }
  | { readonly kind: 'none'; readonly reason: string }

/** What the key `s` does now. The key and its hint both follow this. */
export function skipOfferOf({ steps: [next], incident }: Assessment): SkipOffer {
  if (next !== undefined && canSkipStep(next)) return { kind: 'skip', step: next }
  if (skippedStepsOf(incident).length > 0) return { kind: 'undo skips', step: null }
  const reason = next === undefined ? 'No step is left.' : `Later steps are unsafe without the next one: ${next.title}`
  return { kind: 'none', reason }
}
