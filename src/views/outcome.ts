import type { Assessment } from '../assessment/assessment.js'
import { nearlyFullDirsOf } from '../assessment/status.js'
import { type OutcomeKind, shownOutcomes } from '../incident/outcome.js'
import { counted } from '../lib/text/wording.js'
import { skippingGroupsText } from './consumers.js'
import { earlierIncidentLine, outcomeLines } from './cost-facts.js'

/** The losses and doubts of this incident and of earlier ones. They stand above the state of the cluster. */
export function shownOutcomeLines(assessment: Assessment): string[] {
  const { current, earlier } = shownOutcomes(assessment)
  return [...outcomeLines(current), ...earlier.map(earlierIncidentLine)]
}

/** What "all is well" has to leave out, the gravest first. */
const EXCEPTIONS: readonly (readonly [OutcomeKind, string])[] = [
  ['failed', ' apart from that loss'],
  ['lost', ' apart from that loss'],
  ['differs', ' apart from that difference'],
  ['unknown', ' apart from that doubt'],
  ['replayOwed', ' apart from those saved records'],
  ['servesAborted', ' apart from those transactions'],
  ['servesDeleted', ' apart from those deleted records'],
  ['leftOut', ' apart from those old records'],
]

/** The last line about a healthy cluster. It refers to `shownOutcomeLines`. */
export function allIsWellText(assessment: Assessment): string {
  const { current, earlier } = shownOutcomes(assessment)
  const kinds = [current, ...earlier].map(({ kind }) => kind)
  const exception = EXCEPTIONS.find(([kind]) => kinds.includes(kind))?.[1] ?? otherException(assessment)
  const { partitions, brokers } = assessment.reading.snapshot
  const verdict = kinds.includes('blocked')
    ? 'the brokers serve, but those clients are blocked'
    : `all is well${exception}`
  return `${verdict}: ${counted(partitions.length, 'partition')} on ${counted(brokers.length, 'broker')}`
}

function otherException(assessment: Assessment): string {
  const { snapshot, service } = assessment.reading
  if (skippingGroupsText(assessment) !== '') return ' apart from those groups'
  if (nearlyFullDirsOf(snapshot).length > 0) return ' apart from the disk space'
  if (service?.notes.length) return ' apart from those notes'
  return service?.notChecked.length ? ' as far as checked' : ''
}
