import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ClusterSnapshot, PartitionState } from '../../kafka/cluster/snapshot.js'
import { isUnplaced } from '../consumers/observe-groups.js'
import type { Progress } from '../state/progress.js'
import { isRecent } from './lifecycle.js'

// A truncation is unplaced while the new leader has not reported its log. No group can be compared with it until then, so
// that log is read again even after the last step.

export function partitionsWithUnplacedTruncation(progress: Progress, snapshot: ClusterSnapshot): PartitionState[] {
  if (!isRecent(progress, snapshot.readAt)) return []
  return progress.partitions.filter(isUnplaced).flatMap((watched) => findPartition(snapshot.partitions, watched) ?? [])
}

/** Whether a reading has found the offset of an unplaced truncation of the same incident. */
export function hasPlacedTruncation(before: Progress, after: Progress): boolean {
  const unplacedIn = ({ partitions }: Progress): number => partitions.filter(isUnplaced).length
  return before.id === after.id && unplacedIn(after) < unplacedIn(before)
}
