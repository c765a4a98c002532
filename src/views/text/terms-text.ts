import { missingAcknowledgements } from '../../assessment/plan/election-policy.js'
import { type ShownTerms, termsView } from '../plan.js'
import { documentText } from '../render.js'
import type { TextLine } from './lines.js'

/** Nothing is left to acknowledge. */
export function isAcknowledged(terms: ShownTerms): boolean {
  return missingAcknowledgements(terms, terms.isAccepted).length === 0
}

export function termsText(terms: ShownTerms): TextLine[] {
  return documentText(termsView(terms), { width: null, all: true })
}
