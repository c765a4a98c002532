import {
  acknowledgementReason,
  type ElectionTerms,
  type IsAccepted,
  missingAcknowledgements,
  type WantedAcknowledgement,
} from '../../assessment/plan/election-policy.js'
import type { PlannedPartition, Warning } from '../../assessment/plan/plan.js'
import { groupBy } from '../../lib/groups.js'
import { namesText, type Remark, reasonLines } from './grouping.js'
import { counted } from './words.js'

export type ShownTerms = ElectionTerms & { readonly isAccepted: IsAccepted }

/** Looks up whether the terms give a warning as a reason. */
export function isInTerms(terms: ShownTerms): (planned: PlannedPartition, warning: Warning) => boolean {
  const refused = new Set(terms.refused.map(({ planned }) => planned))
  const missing = new Map<string, ReadonlySet<PlannedPartition>>(
    missingAcknowledgements(terms, terms.isAccepted).map(({ code, partitions }) => [code, new Set(partitions)]),
  )
  return (planned, { code, overruled }) =>
    (code === 'alarmedLeader' ? refused : missing.get(overruled ?? code))?.has(planned) === true
}

/** Nothing is left to acknowledge. */
export function isAcknowledged(terms: ShownTerms): boolean {
  return missingAcknowledgements(terms, terms.isAccepted).length === 0
}

/** What `elect` refuses whatever is accepted, one line for each reason. */
export function refusedLines({ refused }: ElectionTerms): string[] {
  return [...groupBy(refused, ({ reason }) => reason)].map(([reason, some]) => {
    const names = namesText(some.map(({ planned }) => planned))
    return `REFUSED (alarmedLeader): ${counted(some.length, 'partition')}: ${names}: ${reason}`
  })
}

/** All that electing a plan wants, as `plan` shows it. */
export function termsText(terms: ShownTerms, all = false): string[] {
  return [...refusedLines(terms), ...wantedLines(terms, all, 'The election will ask')]
}

/** The acknowledgements that are still missing, with their reasons, and how the command line takes them. */
export function wantedLines(terms: ShownTerms, all: boolean, whoAsks = 'You will be asked'): string[] {
  const missing = missingAcknowledgements(terms, terms.isAccepted)
  if (missing.length === 0) return []
  return [
    `${skippedText(missing)} unless you accept these risks. ${whoAsks}; in a script, use ${acceptWords(missing)}`,
    ...missing.flatMap((wanted) => wantedReasons(wanted, all)),
  ]
}

/** The same under --yes. The report gives each skipped partition's first reason, so only the others are listed. */
export function unacceptedLines(terms: ShownTerms, all: boolean): string[] {
  const missing = missingAcknowledgements(terms, terms.isAccepted)
  if (missing.length === 0) return []
  const reported = new Set<PlannedPartition>()
  const further = missing.flatMap((wanted) => {
    const isUnreported = wanted.partitions.every((planned) => reported.has(planned))
    for (const planned of wanted.partitions) reported.add(planned)
    return isUnreported ? wantedReasons(wanted, all) : []
  })
  return [`${skippedText(missing)} unless you accept the risks with ${acceptWords(missing)}`, ...further]
}

function skippedText(missing: readonly WantedAcknowledgement[]): string {
  const { size } = new Set(missing.flatMap(({ partitions }) => partitions))
  return `${counted(size, 'partition')} ${size === 1 ? 'is' : 'are'} skipped`
}

function acceptWords(missing: readonly WantedAcknowledgement[]): string {
  return `--accept ${missing.map(({ code }) => code).join(',')}`
}

/** One acknowledgement, right above its question. */
export function askedLines(wanted: WantedAcknowledgement, all = false): string[] {
  return ['Needs your acknowledgement (enter alone skips these partitions):', ...wantedReasons(wanted, all)]
}

function wantedReasons({ code, partitions }: WantedAcknowledgement, all: boolean): string[] {
  const reported = partitions.map((planned): Remark => {
    const { topic, partition } = planned
    return { topic, partition, code, text: acknowledgementReason(code, planned) }
  })
  return reasonLines(reported, all).map((line) => `  ${line}`)
}
