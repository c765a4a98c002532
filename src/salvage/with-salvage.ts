import { withoutUnfinishedSaves } from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import type { TakeReport } from './events.js'

const GIVE_UP = 'elect without saving (--no-salvage) to give the records up'

/**
 * Updates a plan with the result of its salvage. If the unsaved records of a partition are damaged, or on a failing
 * broker that the operator has not agreed to read, the partition gets a warning that must be acknowledged. If they were
 * merely not read, the partition is dropped from the election, because another attempt may save them.
 */
export function withSalvage(plan: Plan, { partitions, unsaved, failingBrokers }: TakeReport): Plan {
  const incomplete = new Map(partitions.map((one) => [partitionName(one), one.incomplete]))
  const unfinished = unsaved.filter(({ broker, unread }) => unread.length > 0 && !failingBrokers.includes(broker))
  const next = `these records are not known to be damaged: run it again to save them, or ${GIVE_UP}`
  return withoutUnfinishedSaves(withWarnings(plan, incomplete), new Set(unfinished.map(partitionName)), next)
}

/** Updates a plan after its whole salvage has failed, by dropping the partitions that needed it. */
export function withFailedSalvage(plan: Plan, needing: Plan['partitions'], reason: string): Plan {
  const unsaved = needing.map(partitionName)
  return withoutUnfinishedSaves(
    withWarnings(plan, new Map(unsaved.map((name) => [name, reason]))),
    new Set(unsaved),
    `otherwise ${GIVE_UP}`,
  )
}

/** @param incomplete why some records of a partition are not saved, by partition name */
function withWarnings(plan: Plan, incomplete: ReadonlyMap<string, string | null>): Plan {
  const partitions = plan.partitions.map((planned) => {
    const text = incomplete.get(partitionName(planned)) ?? null
    return text === null
      ? planned
      : { ...planned, warnings: [...planned.warnings, { code: 'salvageIncomplete' as const, text }] }
  })
  return { ...plan, partitions }
}
