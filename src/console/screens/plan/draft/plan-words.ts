import { codeWords } from '../../../../assessment/plan/code-words.js'
import type { Plan, SkippedPartition } from '../../../../assessment/plan/plan.js'
import { countUp } from '../../../../lib/groups.js'
import type { Outage } from '../../../../recovery/watch/outage.js'
import { wholeNumber } from '../../../../views/layout/amounts.js'

export { summedLoss as lossOf } from '../../../../assessment/plan/loss-summary.js'
export { lossText as lostText } from '../../../../lib/text/wording.js'

/** "1 partition", "1,200 partitions". */
export function partitionsText(number: number): string {
  return `${wholeNumber(number)} ${number === 1 ? 'partition' : 'partitions'}`
}

/** "contested 17, unread 6": the most frequent first. */
export function codesText(skipped: readonly Pick<SkippedPartition, 'code'>[]): string {
  const counts = new Map<SkippedPartition['code'], number>()
  for (const { code } of skipped) countUp(counts, code)
  return [...counts]
    .sort(([a, many], [b, more]) => more - many || (a < b ? -1 : 1))
    .map(([code, number]) => `${codeWords(code)} ${wholeNumber(number)}`)
    .join(', ')
}

/** When all logs that the plan rests on were last seen as it has them; null: it plans nothing. */
export function evidenceTime(
  { partitions }: Pick<Plan, 'partitions'>,
  outage: Pick<Outage, 'confirmedAt'> | null,
): Date | null {
  let oldest: Date | null = null
  for (const { evidence } of partitions) if (oldest === null || evidence.readAt < oldest) oldest = evidence.readAt
  const confirmedAt = outage?.confirmedAt ?? null
  return oldest !== null && confirmedAt !== null && confirmedAt > oldest ? confirmedAt : oldest
}
