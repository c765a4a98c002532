import type { Plan } from '../../assessment/plan/plan.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { RehearsedPartition } from '../../recovery/rehearsal/compare.js'
import { differenceText } from '../../recovery/rehearsal/compare.js'
import type { Rehearsal } from '../../recovery/rehearsal/rehearse.js'
import type { ChangedPartition, ChangeResult } from '../../recovery/rehearsal/what-if/apply-change.js'
import { changeText } from '../../recovery/rehearsal/what-if/change.js'
import {
  changeCaveats,
  changedText,
  changeSummary,
  whyNotPossible,
} from '../../recovery/rehearsal/what-if/change-text.js'
import { alarmText } from './advice-text.js'
import { type Remark, reasonLines } from './grouping.js'
import { plainText, type TextLine } from './lines.js'
import type { PlanTextOptions } from './plan-text.js'
import { reportText } from './report-text.js'
import { counted, numberText } from './words.js'

const MARK = 'REHEARSAL'

/**
 * What happened on the copy, marked as that above and below: it must not be taken for the election itself.
 * @param terms what the election itself will want; the rehearsal took it for acknowledged
 */
export function rehearsalText(
  rehearsal: Rehearsal,
  plan: Plan,
  terms: readonly string[],
  options: PlanTextOptions,
): string[] {
  const { report, partitions, changes } = rehearsal
  return [
    `${MARK} on a simulated copy of this cluster. The real cluster was only read.`,
    ...reportText(report, plan, options).map((line) => `  ${line}`),
    ...comparisonText(partitions),
    ...terms,
    ...changes.flatMap((change) => changeLines(change, options.all)),
    `${MARK} finished: nothing was elected on the real cluster.`,
  ]
}

function comparisonText(partitions: readonly RehearsedPartition[]): string[] {
  if (partitions.length === 0) return []
  const different = partitions.filter(({ differences }) => differences.length > 0)
  if (different.length === 0) {
    return [`${counted(partitions.length, 'partition')}: leader, loss and assignment are as the plan predicts.`]
  }
  return [
    `NOT AS THE PLAN PREDICTS: ${numberText(different.length)} of ${counted(partitions.length, 'partition')}`,
    ...reasonLines(different.flatMap(remarksOf), false).map((line) => `  ${line}`),
  ]
}

function remarksOf({ topic, partition, differences }: RehearsedPartition): Remark[] {
  return differences.map((difference) => ({ topic, partition, code: difference.of, text: differenceText(difference) }))
}

/** What a change of the copy did, below its name: leaders that came and went, records that no replica holds any more, new alarms. */
export function changeLines(result: ChangeResult, all: boolean): string[] {
  const { change, happened, partitions, alarms } = result
  const { broker } = change
  const title = `THEN ${changeText(change)}:`
  if (!happened) return [`${title} not possible, ${whyNotPossible(result, `--then "stop ${broker}"`)}`]
  return [
    `${title} ${changeSummary(partitions)}`,
    ...reasonLines(partitions.flatMap(remarkOf), all, (one) => `${partitionName(one)}: ${one.text}`).map(indented),
    ...changeCaveats(result, `--then "start ${broker} killed"`).map(indented),
    ...alarmText(alarms).map((line: TextLine) => indented(plainText(line))),
  ]
}

const indented = (line: string) => `  ${line}`

/** Replicas that only joined or left the ISR are in the total alone. */
function remarkOf(changed: ChangedPartition): Remark[] {
  const { topic, partition, onlyCopyDeleted } = changed
  const text = changedText(changed)
  return text === null ? [] : [{ topic, partition, code: onlyCopyDeleted ? 'deleted' : 'leader', text }]
}
