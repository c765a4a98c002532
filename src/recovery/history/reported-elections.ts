import { servedLosses } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { electedOf } from '../../election/note-election.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import type { ReportedElection } from '../../incident/updates/elections.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { mergeRanges, offsetsIn } from '../../kafka/replication/ranges.js'
import { errorText } from '../../lib/text/error-text.js'
import type { KeptRun } from './kept-run.js'

type Run = Pick<KeptRun, 'plan' | 'report' | 'salvage' | 'endedAt'>

/**
 * Derives from an election's report, for each partition that it has elected or may have, which offsets were truncated,
 * which of them were saved, and which replicas were not compared with the new leader.
 */
export function reportedElectionsOf({ plan, report, salvage, endedAt }: Run): ReportedElection[] {
  const salvaged = new Map((salvage?.partitions ?? []).map((entry) => [partitionName(entry), entry.saved]))
  const asPlanned = new Set(
    report.outcome
      .filter(({ result, leader, designatedLeader }) => result === 'elected' && leader === designatedLeader)
      .map(partitionName),
  )
  return electedOf(plan.partitions, report).map(({ topic, partition, evidence, loss, designatedLeader, warnings }) => {
    const name = partitionName({ topic, partition })
    // The plan's loss holds only for the planned leader. With another result, any replica may have lost records.
    const isAsPlanned = asPlanned.has(name)
    const counted = loss.perReplica.flatMap(({ broker, offsets }) => (offsets === null ? [] : [broker]))
    const isCompared = (broker: number): boolean =>
      broker === designatedLeader || (isAsPlanned && (loss.known !== null || counted.includes(broker)))
    const confirmed = mergeRanges(servedLosses({ loss, evidence }).flatMap(({ ranges }) => ranges))
    const saved = salvaged.get(name) ?? 0
    // A report does not say which offsets an incomplete salvage holds, so none of them counts as saved.
    const isWhole = isAsPlanned && saved >= offsetsIn(confirmed)
    return {
      topic,
      partition,
      state: evidence.state,
      readAt: evidence.readAt,
      at: endedAt,
      cut: isAsPlanned ? mergeRanges(loss.perReplica.flatMap(({ ranges }) => ranges)) : [],
      confirmed,
      unreadOn: evidence.replicas.map(({ broker }) => broker).filter((broker) => !isCompared(broker)),
      salvage: salvage === null || saved === 0 ? null : { folder: salvage.folder, ranges: isWhole ? confirmed : [] },
      isEmptied: isAsPlanned && loss.all === true && loss.atLeast > 0,
      mayDiffer: mayDiffer({ warnings }),
    }
  })
}

function mayDiffer({ warnings }: Pick<PlannedPartition, 'warnings'>): boolean {
  return warnings.some(({ code }) => code === 'divergence')
}

/** Adds the cost of an election to the incident state. It never rejects, but returns one line if that has failed. */
export async function recordElectionFacts(stores: IncidentStores, run: Run): Promise<string[]> {
  const costly = run.plan.partitions.filter((planned) => planned.loss.atLeast > 0 || mayDiffer(planned))
  const partitions = reportedElectionsOf({ ...run, plan: { ...run.plan, partitions: costly } })
  if (partitions.length === 0) return []
  return record(stores, run.plan.clusterId, { type: 'elected', partitions, at: run.endedAt }).then(
    () => [],
    (error: unknown) => [`the incident state does not have this election: ${errorText(error)}`],
  )
}
