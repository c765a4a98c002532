import type { Plan } from '../assessment/plan/plan.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import type { SalvageReport } from './events.js'

/** The plan after its salvage was taken: an incomplete one is a warning of its partition, which the election policy wants acknowledged. */
export function withSalvage(plan: Plan, { partitions }: Pick<SalvageReport, 'partitions'>): Plan {
  const incomplete = new Map(partitions.map((one) => [partitionName(one), one.incomplete]))
  return {
    ...plan,
    partitions: plan.partitions.map((planned) => {
      const text = incomplete.get(partitionName(planned)) ?? null
      return text === null
        ? planned
        : { ...planned, warnings: [...planned.warnings, { code: 'salvageIncomplete' as const, text }] }
    }),
  }
}
