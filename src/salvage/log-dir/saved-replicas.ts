import { partitionName } from '../../cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import { isResultKnown } from '../../recovery/files/report-file.js'
import type { MissingRecords } from '../manifest.js'
import { offsetsIn, withoutRanges } from '../take/ranges.js'
import type { FoundReplica, LostOnDisk } from './lost-on-disk.js'

/** The replicas whose wanted offsets are all accounted for. @param missing of the manifest, after the take */
export function savedReplicas({ plan, replicas }: LostOnDisk, missing: readonly MissingRecords[]): FoundReplica[] {
  const losses = new Map(plan.partitions.map((planned) => [partitionName(planned), planned.loss.perReplica]))
  const holes = groupBy(missing, partitionName)
  return replicas.filter(({ elected, broker, unreadable, hasCurrent, isEmpty }) => {
    if (!isResultKnown(elected) || unreadable.length > 0 || !hasCurrent || isEmpty) return false
    const loss = losses.get(partitionName(elected))?.find((replica) => replica.broker === broker)
    if (loss === undefined) return true
    // Offsets that several brokers lack are listed under only one of them.
    const affects = (hole: MissingRecords) =>
      hole.broker === broker || offsetsIn(withoutRanges(loss.ranges, hole.ranges)) < offsetsIn(loss.ranges)
    return loss.offsets !== null && holes.get(partitionName(elected))?.some(affects) !== true
  })
}
