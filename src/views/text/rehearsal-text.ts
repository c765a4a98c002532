import type { Plan } from '../../assessment/plan/plan.js'
import type { RehearsedPartition } from '../../election/rehearsal/compare.js'
import { differenceText } from '../../election/rehearsal/difference-text.js'
import type { Rehearsal } from '../../election/rehearsal/rehearse.js'
import { type Remark, reasonLines } from './grouping.js'
import type { PlanTextOptions } from './plan-text.js'
import { reportText } from './report-text.js'
import { changeLines } from './what-if-text.js'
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
