import type { Outcome, ShownOutcomes } from '../../incident/outcome/outcome.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { IncidentSummary } from '../../views/incident-summary.js'

/** When each topic did not serve, and when its truncated records were written. */
export function timesToJson({ outages, recordWindows }: Pick<IncidentSummary, 'outages' | 'recordWindows'>) {
  const iso = (at: Date | null): string | null => at?.toISOString() ?? null
  return {
    outages: outages.map((one) => ({
      ...one,
      beganAfter: iso(one.beganAfter),
      beganBy: one.beganBy.toISOString(),
      endedBy: iso(one.endedBy),
    })),
    recordWindows: recordWindows.map((one) => ({ ...one, from: iso(one.from), to: iso(one.to) })),
  }
}

export function outcomeToJson({ kind, finishedAt, totals }: Outcome) {
  return { outcome: kind, finishedAt: finishedAt?.toISOString() ?? null, partitions: totals.partitions }
}

/**
 * The keys of `status --json` about losses. `incidents` lists the finished incidents that were not fully recovered,
 * oldest first.
 */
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
