import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import type { IncidentEvent } from '../../../incident/state/event.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { leftWrong } from '../../../salvage/produce/findings.js'
import { findingsIn, type ProduceReport } from '../../../salvage/produce/produce.js'
import type { ProducePlan } from '../../../salvage/produce/produce-plan.js'
import { ReplayedRecords } from '../../../salvage/produce/replayed-records.js'

/** The records that this run and earlier ones have replayed, by partitionName. Only finished replays are included. */
export function finishedReplays(plan: ProducePlan, report: ProduceReport): ReadonlyMap<string, ReplayedRecords> {
  return new Map([
    // A partition with expired records counts as finished, because no retry can replay those.
    ...plan.finished
      .concat(plan.routes.filter(({ expired }) => expired > 0))
      .map(({ to, replayed }) => [partitionName(to), replayed] as const),
    ...report.partitions.flatMap(({ to, replayed, failure }) =>
      failure === null ? [[partitionName(to), replayed] as const] : [],
    ),
  ])
}

/** The event that records a replay into the records' own topics, whichever command has made it. */
export function replayedEvent(plan: ProducePlan, report: ProduceReport, at: Date): IncidentEvent {
  const stored = finishedReplays(plan, report)
  const findingsOf = Map.groupBy(findingsIn(plan, report), partitionName)
  // Only the folders that were named for this replay count as replayed. The others were read to complete the history.
  const named = plan.folders.filter(({ isNamed }) => isNamed)
  const partitions = [...plan.routes, ...plan.finished].flatMap(({ to: { topic, partition }, expired }) => {
    const name = partitionName({ topic, partition })
    const [records, found] = [stored.get(name), findingsOf.get(name)]
    if (records === undefined && found === undefined) return []
    const files = records === undefined ? [] : named.flatMap((folder) => folder.partitions.get(name)?.files ?? [])
    const ranges = files.flatMap((file) => file.ranges)
    return {
      topic,
      partition,
      records: records ?? new ReplayedRecords(),
      ranges,
      leftWrong: leftWrong(found ?? []),
      belowLogStart: (found ?? []).flatMap((finding) => (finding.code === 'belowLogStart' ? finding.ranges : [])),
      isExpired: expired > 0,
    }
  })
  return { type: 'produced', partitions, at }
}

/**
 * Records a replay that the operator has asked for directly, as with `salvage produce`, and not as a step of `recover`.
 * A replay into another topic or cluster is not recorded, because the original topic still lacks the records.
 */
export async function recordReplay(stores: IncidentStores, plan: ProducePlan, report: ProduceReport): Promise<void> {
  const isIntoOwnTopics = plan.routes.concat(plan.finished).every(({ saved, to }) => saved.topic === to.topic)
  if (isIntoOwnTopics && plan.choice.newCluster !== true)
    await record(stores, plan.clusterId, replayedEvent(plan, report, new Date()))
}
