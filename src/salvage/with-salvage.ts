import { withoutUnfinishedSaves } from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import type { TakeReport } from './events.js'

const GIVE_UP = 'elect without saving (--no-salvage) to give the records up'

/**
 * The plan after its salvage was taken. A partition that lacks damaged records, or those of a failing broker that the
 * operator has not agreed to read, gets a warning that has to be acknowledged. One that lacks any others is left out.
 */
export function withSalvage(plan: Plan, { partitions, unsaved, failingBrokers }: TakeReport): Plan {
  const incomplete = new Map(partitions.map((one) => [partitionName(one), one.incomplete]))
  const unfinished = unsaved.filter(({ broker, unread }) => unread.length > 0 && !failingBrokers.includes(broker))
  const next = `these records are not known to be damaged: run it again to save them, or ${GIVE_UP}`
  return withoutUnfinishedSaves(withWarnings(plan, incomplete), new Set(unfinished.map(partitionName)), next)
}

/** The plan after its salvage has failed as a whole, without the partitions that needed it. */
export function withFailedSalvage(plan: Plan, needing: Plan['partitions'], reason: string): Plan {
  const unsaved = needing.map(partitionName)
  return withoutUnfinishedSaves(
    withWarnings(plan, new Map(unsaved.map((name) => [name, reason]))),
    new Set(unsaved),
    `otherwise ${GIVE_UP}`,
  )
}

/** `incomplete`: by partition name, why records of it are not saved. */
function withWarnings(plan: Plan, incomplete: ReadonlyMap<string, string | null>): Plan {
  const partitions = plan.partitions.map((planned) => {
    const text = incomplete.get(partitionName(planned)) ?? null
    return text === null
      ? planned
      : { ...planned, warnings: [...planned.warnings, { code: 'salvageIncomplete' as const, text }] }
  })
  return { ...plan, partitions }
}
