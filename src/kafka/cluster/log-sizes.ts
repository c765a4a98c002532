import type { Cluster } from './cluster.js'
import { PartitionMap } from './partition-map.js'
import type { LogDir, TopicPartition } from './snapshot.js'

/** The bytes of each replica's log, by broker. A replica whose broker has not reported it is missing. */
export type LogSizes = PartitionMap<ReadonlyMap<number, number>>

/** The sizes of these partitions' logs, and the log directories of the brokers that have answered. Never rejects. */
export async function readLogSizes(
  cluster: Pick<Cluster, 'directories'>,
  brokers: readonly number[],
  partitions: readonly TopicPartition[],
): Promise<{ readonly sizes: LogSizes; readonly logDirs: readonly LogDir[] }> {
  const sizes = new PartitionMap<Map<number, number>>()
  for (const partition of partitions) sizes.set(partition, new Map())
  const read = await Promise.all(brokers.map((broker) => cluster.directories(broker).catch(() => null)))
  const logDirs = read.flatMap((answer) => (answer?.kind === 'read' ? answer.logDirs : []))
  for (const { broker, replicas } of logDirs)
    for (const replica of replicas ?? []) if (!replica.isFuture) sizes.get(replica)?.set(broker, replica.sizeBytes)
  return { sizes, logDirs }
}

/** How many bytes the broker still has to copy of the partition's largest log. Null if no log was reported. */
export function bytesToCopy(sizes: LogSizes | undefined, partition: TopicPartition, broker: number): number | null {
  const logs = sizes?.get(partition)
  return logs?.size ? Math.max(...logs.values()) - (logs.get(broker) ?? 0) : null
}
