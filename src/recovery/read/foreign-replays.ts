import type { Assessment } from '../../assessment/assessment.js'
import { ledgerOf, unsavedIn } from '../../incident/ledger/ledger.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { knownLeader, partitionName } from '../../kafka/cluster/snapshot.js'
import { rangesLabelledBy } from '../../salvage/produce/batch-label.js'

/**
 * Finds the truncated records that this incident state has not saved, and that a colleague has replayed. The producer
 * id of each replayed batch encodes the offsets from which it was saved, and a leader lists those ids without a read of
 * its log.
 */
export async function findForeignReplays(
  cluster: Pick<Cluster, 'idempotentProducers'>,
  { reading: { snapshot, missingFolders }, incident }: Assessment,
  durationMs: number,
): Promise<IncidentEvent[]> {
  const lacking = incident.progress.partitions.flatMap((watched) => {
    const { topic, partition } = watched
    const ledger = ledgerOf(watched, missingFolders)
    const { leader = null, leaderEpoch = 0 } = findPartition(snapshot.partitions, watched) ?? {}
    const broker = knownLeader(leader)
    return unsavedIn(ledger).length === 0 || broker === null ? [] : { topic, partition, broker, leaderEpoch, ledger }
  })
  if (lacking.length === 0) return []
  const producers = Map.groupBy(await cluster.idempotentProducers(lacking, durationMs), partitionName)
  const partitions = lacking.flatMap(({ topic, partition, leaderEpoch, ledger }) => {
    const name = partitionName({ topic, partition })
    const ranges = rangesLabelledBy(
      producers.get(name) ?? [],
      { name, leaderEpoch },
      unsavedIn(ledger),
      ledger.replayed,
    )
    return ranges.length === 0 ? [] : { topic, partition, ranges }
  })
  return partitions.length === 0 ? [] : [{ type: 'copiesFound', partitions, at: snapshot.readAt }]
}
