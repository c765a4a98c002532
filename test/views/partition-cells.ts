import { truncationOf } from '../../src/assessment/dry-run.js'
import type { OfflinePartition, Outage } from '../../src/recovery/watch/outage.js'
import { textOf } from '../../src/views/layout/line.js'
import { replicasText, truncationCell, verdictCell } from '../../src/views/partitions.js'

/** The texts of a partition's row, by column. */
export function cellsOf(partition: OfflinePartition, { assessment }: Outage) {
  return {
    verdict: textOf(verdictCell(partition, assessment!)),
    truncates: textOf(truncationCell(truncationOf(assessment!, partition))),
    replicas: replicasText(partition, assessment!.reading.snapshot, assessment),
  }
}
