import { withoutUnfinishedSaves } from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import type { TakeReport } from './events.js'

/**
 * The plan after its salvage was taken. A partition that lacks damaged records, or those of a failing broker that the
 * operator has not agreed to read, gets a warning that has to be acknowledged. One that lacks any others is left out.
 */
export function withSalvage(plan: Plan, { partitions, unsaved, failingBrokers }: TakeReport): Plan {
  const incomplete = new Map(partitions.map((one) => [partitionName(one), one.incomplete]))
  const warned = plan.partitions.map((planned) => {
    const text = incomplete.get(partitionName(planned)) ?? null
    return text === null
      ? planned
      : { ...planned, warnings: [...planned.warnings, { code: 'salvageIncomplete' as const, text }] }
  })
  const unfinished = unsaved.filter(({ broker, unread }) => unread.length > 0 && !failingBrokers.includes(broker))
  return withoutUnfinishedSaves({ ...plan, partitions: warned }, new Set(unfinished.map(partitionName)))
}
