import { admittedPlan, salvageTerms, type WantedAcknowledgement } from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import { hasLeader } from '../kafka/cluster/partition-map.js'
import type { ClusterSnapshot } from '../kafka/cluster/snapshot.js'
import type { SalvageReport } from './events.js'
import { withSalvage } from './with-salvage.js'

/** What a front end adds: how a salvage is taken and shown, and who accepts what is incomplete. */
export interface SavingFrontEnd {
  take(plan: Plan): Promise<SalvageReport>
  /** Whether these may be elected although some of what they lose was not saved. */
  acceptsIncomplete(wanted: WantedAcknowledgement): Promise<boolean>
}

/**
 * Saves what the election of a confirmed plan cuts, and leaves out of the plan what could not be saved whole, unless that is accepted. `report`: null where
 * nothing is to be elected any more. Elects nothing. Rejects as `take` does.
 */
export async function saveBeforeElection(
  plan: Plan,
  snapshot: Pick<ClusterSnapshot, 'partitions'>,
  { take, acceptsIncomplete }: SavingFrontEnd,
): Promise<{ readonly plan: Plan; readonly report: SalvageReport | null }> {
  // What has a leader by now is not elected: its replicas follow that one already.
  const partitions = plan.partitions.filter((one) => !hasLeader(one, snapshot))
  if (partitions.length === 0) return { plan, report: null }
  const report = await take({ ...plan, partitions })
  const saved = withSalvage(plan, report)
  const terms = salvageTerms(saved)
  const [wanted] = terms.wanted
  const isAccepted = wanted === undefined || (await acceptsIncomplete(wanted))
  return { plan: admittedPlan(saved, terms, () => isAccepted), report }
}
