import { plannedByHand } from '../../../assessment/drafts/loss-with-choices.js'
import { codeWords } from '../../../assessment/plan/code-words.js'
import type { PlannedPartition } from '../../../assessment/plan/plan.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { diskLogsOf } from '../../../kafka/replication/loss.js'
import { ACCEPTABLE_CODES } from '../../../kafka/replication/planning-context.js'
import { capitalized } from '../../../lib/text/wording.js'
import type { DiagnosedPartition } from '../../../recovery/diagnosis/diagnosed-partition.js'
import { plannedInSituation } from '../../../recovery/diagnosis/situation-warnings.js'
import type { ConsoleData } from '../../model/console-data.js'
import { neededStep } from '../../model/recovering-steps.js'
import { codeExplanation, type ToldIn } from '../plan/draft/group-words.js'
import { choiceText } from './partition-cells.js'

/** Why a partition stands where it stands, what is warned of, and the next step: sentences, the weightiest first. */
export function partitionNotes(partition: DiagnosedPartition, data: ConsoleData, where: ToldIn): string[] {
  const need = data.steps.isCurrent ? neededStep(data.steps.guide, partition) : null
  const step = need === null ? [] : [`Step ${need.number} recovers this partition: ${need.step.title}`]
  return [...planningNotes(partition, data, where), ...step]
}

function planningNotes(partition: DiagnosedPartition, { draft, diagnosis }: ConsoleData, where: ToldIn): string[] {
  const { decided, outdated } = partition
  const choice = draft?.entries.get(partitionName(partition))?.choice
  const text = choiceText(choice)
  const chosen = text === null ? [] : [sentence(text)]
  if (decided === null) return ['Its logs are being read.']
  const old = outdated ? ['The partition has changed, and its logs are being read again.'] : []
  // What is warned of belongs to the leader that it gets.
  const byHand = plannedByHand(choice)
  const warnings = (planned: PlannedPartition) =>
    (diagnosis === null ? planned : plannedInSituation(planned, diagnosis)).warnings.map((one) => sentence(one.text))
  if (isPlanned(decided)) {
    return [
      ...chosen,
      ...old,
      `Broker ${decided.designatedLeader} has the best log that ${diskLogsOf(decided.evidence).length === 0 ? 'was read' : 'can be elected'}.`,
      ...warnings(byHand ?? decided),
    ]
  }
  if (byHand !== null) return [...chosen, ...old, ...warnings(byHand)]
  const { code, reason } = decided
  // What no one can overrule says its own next step.
  const acceptable = ACCEPTABLE_CODES.find((one) => one === code)
  if (acceptable === undefined) return [...chosen, ...old, `${capitalized(codeWords(code))}: ${reason}.`]
  const { what, next } = codeExplanation(acceptable, where)
  return [...chosen, ...old, `${capitalized(codeWords(code))}: ${what}`, sentence(reason), next]
}

function sentence(text: string): string {
  const first = capitalized(text)
  return /[.!?]$/.test(first) ? first : `${first}.`
}
