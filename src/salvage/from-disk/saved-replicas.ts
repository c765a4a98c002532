import type { Damage } from '../../disks/log-dir/stored-segment.js'
import { isResultKnown } from '../../election/files/report-file.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ReplicaLoss } from '../../kafka/replication/loss.js'
import { offsetsIn, within, withoutRanges } from '../../kafka/replication/ranges.js'
import type { MissingRecords } from '../manifest.js'
import type { RecordsOnlyOnDisk, ReplicaFoundOnDisk } from './lost-on-disk.js'

export interface CheckedReplica extends ReplicaFoundOnDisk {
  /**
   * Damage outside the wanted offsets. The manifest lists damage inside them, unless another copy had those records.
   */
  readonly otherDamage: readonly Damage[]
  /** Whether every wanted offset is saved, regardless of other damage. */
  readonly isWantedSaved: boolean
  /** Whether every wanted offset is saved, and no other damage was found. */
  readonly isSaved: boolean
}

/**
 * Decides, after a save from disks, which replicas count as saved. The wanted offsets are those that a replica has and
 * the elected leader lacks. A replica whose log could not be compared with the leader's never counts, and neither does
 * one that is unexpectedly empty.
 * @param missing the records that the manifest lists as not saved
 */
export function checkReplicas(
  { plan, replicas }: RecordsOnlyOnDisk,
  missing: readonly MissingRecords[],
): Promise<CheckedReplica[]> {
  const losses = new Map(plan.partitions.map((planned) => [partitionName(planned), planned.loss.perReplica]))
  const holes = Map.groupBy(missing, partitionName)
  return Promise.all(
    replicas.map(async (replica) => {
      const { elected, broker, logs, unreadable, hasCurrent, isEmpty } = replica
      const name = partitionName(elected)
      const loss = losses.get(name)?.find((lost) => lost.broker === broker)
      const damage = (await Promise.all(logs.map((log) => log.skippedDamage()))).flat()
      const otherDamage = damage.filter(({ from, to }) => within(loss?.ranges ?? [], from, to + 1).length === 0)
      const isCompared = isResultKnown(elected) && unreadable.length === 0 && hasCurrent && !isEmpty
      const isWhole = loss === undefined || isAccountedFor(loss, holes.get(name) ?? [])
      const isWantedSaved = isCompared && isWhole
      return { ...replica, otherDamage, isWantedSaved, isSaved: isWantedSaved && otherDamage.length === 0 }
    }),
  )
}

function isAccountedFor({ broker, offsets, ranges }: ReplicaLoss, holes: readonly MissingRecords[]): boolean {
  // Offsets that several brokers lack are listed under only one of them.
  const affects = (hole: MissingRecords) =>
    hole.broker === broker || offsetsIn(withoutRanges(ranges, hole.ranges)) < offsetsIn(ranges)
  return offsets !== null && !holes.some(affects)
}
