import type { Inspection } from '../../src/disks/inspection/inspection.js'
import { epochSpans } from '../../src/simulator/model/replica-log.js'
import { nameOf } from './records.js'
import type { Disk, World } from './world.js'

/** What `inspect` writes on the host of these disks. */
export function inspectionOf(world: World, broker: number, disks: readonly Disk[]): Inspection {
  const directories = disks.map((disk) => ({
    path: disk.path,
    directoryId: null,
    cleanShutdown: world.stopOf(broker) === 'clean' ? { brokerEpoch: world.broker(broker).brokerEpoch } : null,
    metadataEndOffset: null,
    warnings: [],
    logs: world.replicasOn(disk).map(({ partition, log }) => ({
      folder: nameOf(partition),
      role: 'current' as const,
      topic: partition.topic.name,
      partition: partition.index,
      topicId: partition.topic.id,
      offsets: {
        logStartOffset: log.logStartOffset,
        logEndOffset: log.logEndOffset,
        firstSegmentOffset: log.logStartOffset,
        highWatermark: log.highWatermark,
        epochs: epochSpans(log).map(({ epoch, start }) => ({ epoch, startOffset: start })),
        latestEpoch: log.epochs.at(-1)?.[0] ?? null,
        sizeBytes: log.sizeBytes,
      },
      damage: [],
      warnings: [],
    })),
  }))
  const inspectedAt = new Date(world.clock.now()).toISOString()
  return { clusterId: world.cluster.clusterId, broker, host: `b${broker}`, inspectedAt, directories }
}
