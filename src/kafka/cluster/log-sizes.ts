import type { Cluster } from './cluster.js'
import { PartitionMap } from './partition-map.js'
import type { LogDir, TopicPartition } from './snapshot.js'

interface SizedLog {
  readonly bytes: number
  readonly logDir: string
}

/** Each replica's log, by broker. A replica whose broker has not reported it is missing. */
export type LogSizes = PartitionMap<ReadonlyMap<number, SizedLog>>

export interface LogSizesRead {
  readonly sizes: LogSizes
  readonly logDirs: readonly LogDir[]
  /** The brokers that have not answered. A refusal for a missing permission is an answer. */
  readonly silent: readonly number[]
}

/** The sizes of these partitions' logs, and the log directories of the brokers. Never rejects. */
export async function readLogSizes(
  cluster: Pick<Cluster, 'directories'>,
  brokers: readonly number[],
  partitions: readonly TopicPartition[],
): Promise<LogSizesRead> {
  const sizes = new PartitionMap<Map<number, SizedLog>>()
  for (const partition of partitions) sizes.set(partition, new Map())
  const read = await Promise.all(brokers.map((broker) => cluster.directories(broker).catch(() => null)))
  const logDirs = read.flatMap((answer) => (answer?.kind === 'read' ? answer.logDirs : []))
  for (const { broker, path: logDir, replicas } of logDirs)
    for (const replica of replicas ?? [])
      if (!replica.isFuture) sizes.get(replica)?.set(broker, { bytes: replica.sizeBytes, logDir })
  return { sizes, logDirs, silent: brokers.filter((_, index) => (read[index]?.kind ?? 'error') === 'error') }
}

/** How many bytes the broker still has to copy of the partition's largest log. Null if no log was reported. */
export function bytesToCopy(sizes: LogSizes | undefined, partition: TopicPartition, broker: number): number | null {
  const logs = sizes?.get(partition)
  return logs?.size ? Math.max(...[...logs.values()].map(({ bytes }) => bytes)) - (logs.get(broker)?.bytes ?? 0) : null
}
