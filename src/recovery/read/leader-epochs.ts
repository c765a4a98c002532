import type { PartitionState } from '../../kafka/cluster/snapshot.js'

/** A number that every election raises, so that two snapshots show cheaply whether there was one between them. */
export function sumOfLeaderEpochs(partitions: readonly PartitionState[]): number {
  return partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)
}
