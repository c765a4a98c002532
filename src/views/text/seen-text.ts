import { partitionName } from '../../kafka/cluster/snapshot.js'
import { count, offsetsText } from '../../lib/text/wording.js'
import type { SeenPartition, SeenReplica } from '../../salvage/compare/diverging-records.js'
import { recordsText } from './records-text.js'

/** The records of each replica from where the logs part. */
export function seenText(partitions: readonly SeenPartition[], width: number | null): string[] {
  return partitions.flatMap((partition) => {
    const name = partitionName(partition)
    const { from, parts, replicas } = partition
    if (from === null) return ['', `${name}: no two logs can be compared`]
    if (!parts) {
      const notRead = replicas.filter(({ kind }) => kind === 'notRead')
      return [
        '',
        `${name}: no difference between the logs that can be compared, up to their end at offset ${count(from)}`,
        ...notRead.flatMap(linesOf),
      ]
    }
    return ['', `${name}: records from offset ${count(from)} on, where the logs part`, ...replicas.flatMap(linesOf)]
    function linesOf(replica: SeenReplica): string[] {
      if (replica.kind === 'notRead') return [`broker ${replica.broker}: not read: ${replica.reason}`]
      const { broker, first, last, between } = replica
      if (first.length === 0) return [`broker ${broker}: no record from there on`]
      return [
        `broker ${broker}:`,
        ...recordsText(first, width),
        ...(between === 0 ? [] : [`... ${offsetsText(between)} not shown ...`]),
        ...(last.length === 0 ? [] : recordsText(last, width)),
      ]
    }
  })
}
