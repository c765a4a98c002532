import { NONE } from '../../lib/shared-lists.js'
import type { Cluster } from './cluster.js'
import { PartitionMap } from './partition-map.js'
import type { LogDir, TopicPartition } from './snapshot.js'

interface SizedLog {
  readonly broker: number
  readonly bytes: number
  readonly logDir: string
}

/** The logs of each partition. A replica whose broker has not reported it is missing. */
export type LogSizes = PartitionMap<readonly SizedLog[]>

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
  const sizes: LogSizes = new PartitionMap()
  for (const partition of partitions) sizes.set(partition, NONE)
  const read = await Promise.all(brokers.map((broker) => cluster.directories(broker).catch(() => null)))
  const logDirs = read.flatMap((answer) => (answer?.kind === 'read' ? answer.logDirs : []))
  for (const { broker, path: logDir, replicas } of logDirs) {
    for (const replica of replicas ?? NONE) {
      const logs = replica.isFuture ? undefined : sizes.get(replica)
      if (logs !== undefined) sizes.set(replica, logs.concat([{ broker, bytes: replica.sizeBytes, logDir }]))
    }
  }
  return { sizes, logDirs, silent: brokers.filter((_, index) => (read[index]?.kind ?? 'error') === 'error') }
}

/** The partition's log on this broker. Undefined if it was not reported. */
export function sizedLogOn(
  sizes: LogSizes | undefined,
  partition: TopicPartition,
  broker: number,
): SizedLog | undefined {
  return sizes?.get(partition)?.findLast((log) => log.broker === broker)
}

/** How many bytes the broker still has to copy of the partition's largest log. Null if no log was reported. */
export function bytesToCopy(sizes: LogSizes | undefined, partition: TopicPartition, broker: number): number | null {
  const logs = sizes?.get(partition) ?? NONE
  if (logs.length === 0) return null
  return Math.max(...logs.map(({ bytes }) => bytes)) - (sizedLogOn(sizes, partition, broker)?.bytes ?? 0)
}
