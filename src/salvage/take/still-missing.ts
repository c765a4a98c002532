import { partitionName } from '../../kafka/cluster/snapshot.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { groupBy } from '../../lib/groups.js'
import type { MissingRecords, SalvagedFile } from '../manifest.js'
import type { PartitionLoss } from './partition-salvage.js'

/**
 * What earlier takes into a folder were missing, without what this take accounts for.
 * @param replacesLogs this take covers all that its replicas lose. A disk may hold only a shorter copy of a log.
 */
export function notRetaken(
  earlier: readonly MissingRecords[],
  partitions: readonly PartitionLoss[],
  replacesLogs: boolean,
): MissingRecords[] {
  const losses = new Map(partitions.map((planned) => [partitionName(planned), planned.loss.perReplica]))
  return earlier.flatMap((missing) => {
    const loss = losses.get(partitionName(missing))?.find(({ broker }) => broker === missing.broker)
    if (loss === undefined) return missing
    // The epoch of unreadable offsets may have been a guess, so only the offsets are compared.
    const ranges = missing.ranges.flatMap((range) =>
      withoutRanges(
        [range],
        loss.ranges.map((retaken) => ({ ...retaken, epoch: range.epoch })),
      ),
    )
    return replacesLogs || ranges.length === 0 ? [] : { ...missing, ranges }
  })
}

/** Leaves out the offsets that another replica has supplied. */
export function notInFiles(earlier: readonly MissingRecords[], files: readonly SalvagedFile[]): MissingRecords[] {
  const byPartition = groupBy(files, partitionName)
  return earlier.flatMap((missing) => {
    const saved = (byPartition.get(partitionName(missing)) ?? []).flatMap(({ ranges }) => ranges)
    const ranges = withoutRanges(
      missing.ranges,
      saved.filter(({ epoch }) => epoch !== null),
    )
    return ranges.length === 0 && missing.ranges.length > 0 ? [] : { ...missing, ranges }
  })
}
