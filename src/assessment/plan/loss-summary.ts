import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { Loss, ReplicaLoss } from '../../kafka/replication/loss.js'
import { diskLogOn, diskLogsOf, distinctOffsets, unknownLossesOf } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { brokersOf } from '../../kafka/replication/unknown-losses.js'
import { brokerList, count, type ShownLoss } from '../../lib/text/wording.js'
import type { PlannedPartition } from './plan.js'

const NAMED_PARTITIONS = 5

/** Copies the flag `all` (all records are lost), for spreading into another description of the same loss. */
export function allMark({ all }: Pick<Loss, 'all'>): Pick<Loss, 'all'> {
  return all === true ? { all } : {}
}

/** The field `allIn` of a summed loss, which counts the partitions that lose all their records. It is omitted if 0. */
export function allInMark(partitions: number): Pick<ShownLoss, 'allIn'> {
  return partitions === 0 ? {} : { allIn: partitions }
}

/** Sums the losses of several elections. A partition with a null loss has no replica to elect, and is ignored. */
export function summedLoss(partitions: readonly { readonly loss: ShownLoss | null }[]): ShownLoss {
  const atLeast = partitions.reduce((sum, { loss }) => sum + (loss?.atLeast ?? 0), 0)
  const known = partitions.some(({ loss }) => loss?.known === null) ? null : atLeast
  return { known, atLeast, ...allInMark(partitions.filter(({ loss }) => loss?.all).length) }
}

/** Returns a line that names the partitions which lose all their records, if any, and the disks that may hold them. */
export function totalLossLines(partitions: readonly PlannedPartition[]): string[] {
  const lost = partitions.filter(({ loss }) => loss.all)
  if (lost.length === 0) return []
  const onDisk = lost.flatMap(({ evidence }) =>
    diskLogsOf(evidence).flatMap(({ log }) => (log.logEndOffset > 0 ? log.broker : [])),
  )
  const holders = [...new Set([...unseenHolders(lost), ...onDisk])].sort((a, b) => a - b)
  const keep =
    holders.length === 0 ? '' : ` Keep the original disks of ${brokerList(holders)}: they may hold the only copy.`
  const ifAny = lost.every(({ loss }) => loss.atLeast === 0) ? ', if there were any' : ''
  return [`ALL records of ${namesOf(lost)} are lost${ifAny}: the new leader's log is EMPTY.${keep}`]
}

function namesOf(partitions: readonly PlannedPartition[]): string {
  const names = partitions.slice(0, NAMED_PARTITIONS).map(partitionName).join(', ')
  const more = partitions.length - NAMED_PARTITIONS
  return more > 0 ? `${names} and ${count(more)} more` : names
}

/** The brokers whose original logs were not read, in ascending order. */
function unseenHolders(partitions: readonly PlannedPartition[]): number[] {
  return brokersOf(partitions.flatMap(unknownLossesOf))
}

type Lost = Pick<PlannedPartition, 'loss' | 'evidence'>

/** The losses of the replicas whose records a broker serves. Only these can be saved over the network. */
export function servedLosses({ loss, evidence }: Lost): readonly ReplicaLoss[] {
  if (diskLogsOf(evidence).length === 0) return loss.perReplica
  return loss.perReplica.filter(({ broker }) => diskLogOn(broker, evidence) === undefined)
}

/** For each stopped broker, the lost offsets that its disk holds and no running broker does. */
export function onlyOnDisks(lost: Lost): Pick<ReplicaLoss, 'broker' | 'ranges'>[] {
  const served = servedLosses(lost)
  const elsewhere = served.flatMap(({ ranges }) => ranges)
  return lost.loss.perReplica
    .filter((loss) => !served.includes(loss))
    .map(({ broker, ranges }) => ({ broker, ranges: withoutRanges(ranges, elsewhere) }))
    .filter(({ ranges }) => ranges.length > 0)
}

export function offsetsOnlyOnDisks(lost: Lost): number {
  return distinctOffsets(onlyOnDisks(lost).flatMap(({ ranges }) => ranges))
}
