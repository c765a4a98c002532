import {
  acknowledgementReason,
  type ElectionTerms,
  type WantedAcknowledgement,
} from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import { counted } from '../lib/text/wording.js'
import { cutsRecords } from '../salvage/take/expected-salvage.js'
import { type Document, section, sentences } from './document.js'
import { reasonLines } from './grouping.js'
import { listed, notNowText, planTotals, risksView, type ShownSaving } from './plan.js'
import { riskSentences, riskText } from './risks.js'

/** What the confirmation of an election shows. */
export interface ShownElection {
  /** Exactly the partitions that are elected if the operator confirms. */
  readonly plan: Plan
  readonly terms: ElectionTerms
  readonly saving: ShownSaving
  /** The cluster's profile name, or else its id. */
  readonly cluster: string
}

/** "Elect 178 partitions on prod". */
export function electionTitle({ plan: { partitions }, cluster }: ShownElection): string {
  return `Elect ${counted(partitions.length, 'partition')} on ${cluster}`
}

/** What must be in sight while the phrase is typed: the totals and each risk. */
export function electionSummary({ plan, terms, saving }: ShownElection): Document {
  const { partitions } = plan
  const byHand = partitions.filter((planned) => planned.byHand).length
  return [
    ...planTotals(partitions, saving),
    ...sentences(
      [saving.folder !== null && cutsRecords(partitions) ? `The records will be saved in ${saving.folder}` : null],
      'muted',
    ),
    ...risksView({ wanted: risksIn(plan, terms) }),
    ...sentences(
      [byHand === 0 ? null : `Chosen by hand: ${counted(byHand, 'leader')}.`, notNowText(partitions)],
      'warning',
    ),
  ]
}

/** The risks of the terms, as far as they concern partitions that this plan still elects. */
function risksIn({ partitions }: Plan, { wanted }: ElectionTerms): ElectionTerms['wanted'] {
  const elected = new Set(partitions)
  return wanted
    .map(({ code, partitions: some }) => ({ code, partitions: some.filter((planned) => elected.has(planned)) }))
    .filter((risk) => risk.partitions.length > 0)
}

/** Names what the confirmation phrase accepts, such as "these 3 risks". Null if there is no risk. */
export function risksText({ plan, terms }: Pick<ShownElection, 'plan' | 'terms'>): string | null {
  const { length } = risksIn(plan, terms)
  return length === 0 ? null : length === 1 ? 'this risk' : `these ${length} risks`
}

/** The question after a save that is incomplete. */
export function unsavedView({ code, partitions }: WantedAcknowledgement, all: boolean): Document {
  const reasons = partitions.map((planned) => ({ ...planned, code, text: acknowledgementReason(code, planned) }))
  return [
    { sentence: `Not all of ${counted(partitions.length, 'partition')} could be saved. Nothing is elected yet.` },
    ...riskSentences([riskText(code, partitions)]),
    ...section('Reasons', listed(reasonLines(reasons, all))),
  ]
}
