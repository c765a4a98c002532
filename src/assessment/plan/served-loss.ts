import type { ReplicaLoss } from '../../kafka/replication/loss.js'
import { diskLogOn, diskLogsOf, distinctOffsets } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import type { PlannedPartition } from './plan.js'

type Lost = Pick<PlannedPartition, 'loss' | 'evidence'>

/** The losses of the replicas whose records a broker serves. Only these can be saved over the network. */
export function servedLosses({ loss, evidence }: Lost): readonly ReplicaLoss[] {
  if (diskLogsOf(evidence).length === 0) return loss.perReplica
  return loss.perReplica.filter(({ broker }) => diskLogOn(broker, evidence) === undefined)
}

/** What is lost and lies on no running broker, for each stopped broker's disk that holds some of it. */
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
