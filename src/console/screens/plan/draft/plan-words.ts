import type { Plan } from '../../../../assessment/plan/plan.js'
import { count } from '../../../../lib/text/wording.js'
import type { Outage } from '../../../../recovery/watch/outage.js'

export { summedLoss as lossOf } from '../../../../assessment/plan/loss-summary.js'
export { lossText as lostText } from '../../../../lib/text/wording.js'

/** "1 partition", "1,200 partitions". */
export function partitionsText(number: number): string {
  return `${count(number)} ${number === 1 ? 'partition' : 'partitions'}`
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
