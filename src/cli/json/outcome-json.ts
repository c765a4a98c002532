import type { Outcome, ShownOutcomes } from '../../incident/outcome/outcome.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'

export function outcomeToJson({ kind, finishedAt, totals }: Outcome) {
  return { outcome: kind, finishedAt: finishedAt?.toISOString() ?? null, partitions: totals.partitions }
}

/** The keys of `status` about losses. `incidents` has those that have finished and left something wrong, oldest first. */
export function outcomesToJson({ current, earlier }: ShownOutcomes) {
  const all = [...earlier, current]
  const lost = new Map(
    all.flatMap(({ totals }) => totals.lostEntirely.map((loss) => [partitionName(loss), loss] as const)),
  )
  return {
    lostEntirely: [...lost.values()],
    incidents: all.filter(({ kind, finishedAt }) => finishedAt !== null && kind !== 'recovered').map(outcomeToJson),
  }
}
