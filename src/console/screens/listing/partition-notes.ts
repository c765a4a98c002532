import { codeWords } from '../../../assessment/plan/code-words.js'
import type { SkippedPartition } from '../../../assessment/plan/plan.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import { wordedBy } from '../../../assessment/plan-of.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES } from '../../../kafka/replication/planning-context.js'
import { capitalized } from '../../../lib/text/wording.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { electionOf } from '../../../recovery/watch/selection-plan.js'
import type { ConsoleData } from '../../model/console-data.js'
import { stepNumber } from '../../steps/step-lines.js'
import { codeExplanation, type ToldIn } from '../plan/draft/group-words.js'
import { choiceText } from './partition-cells.js'

/** The step that decides a partition, what its election is warned of, and the next key: sentences, the weightiest first. */
export function partitionNotes(partition: OfflinePartition, data: ConsoleData, where: ToldIn): string[] {
  const { draft, outage, steps } = data
  if (partition.evidence === null) return ['Its logs are being read.']
  const choice = draft?.entries.get(partitionName(partition))?.choice
  const chosen = choiceText(choice)
  const step = steps.isCurrent ? steps.guide?.verdicts.of(partition)?.step : null
  const decided = outage === null ? null : electionOf(partition, choice, outage)
  const word = outage?.assessment == null ? null : wordedBy(outage.assessment)
  return [
    ...(chosen === null ? [] : [sentence(chosen)]),
    ...(partition.outdated ? ['The partition has changed, and its logs are being read again.'] : []),
    ...(step == null ? [] : [`Step ${stepNumber(steps, step)} decides this partition: ${step.title}`]),
    ...(decided === null || word === null
      ? []
      : isPlanned(decided)
        ? word(decided).warnings.map(({ text }) => sentence(text))
        : skippedNotes(decided, where)),
  ]
}

function skippedNotes({ code, reason }: SkippedPartition, where: ToldIn): string[] {
  const acceptable = ACCEPTABLE_CODES.find((one) => one === code)
  // What no one can overrule says its own next step.
  if (acceptable === undefined) return [`${capitalized(codeWords(code))}: ${reason}.`]
  const { what, next } = codeExplanation(acceptable, where)
  return [`${capitalized(codeWords(code))}: ${what}`, sentence(reason), next]
}

function sentence(text: string): string {
  const first = capitalized(text)
  return /[.!?]$/.test(first) ? first : `${first}.`
}
