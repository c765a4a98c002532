import { noteLogDirs } from '../../lib/files/log-directories.js'
import { ErrorCode, errorName } from '../protocol/error-codes.js'
import { DescribeLogDirs } from '../protocol/rpc/describe-log-dirs.js'
import type { LogDirsRead } from './answers.js'
import type { BrokerLink } from './broker-link.js'
import { knownOffsetFromWire, offsetFromWire } from './offset.js'
import type { LogDir, ReplicaPlacement, TopicPartition } from './snapshot.js'
import { partitionsByTopic } from './snapshot.js'

/** Which replicas a reading lists: all, none, or those for which the function is true. */
export type WantedPlacements = boolean | ((topic: string, partition: number, broker: number) => boolean)

/**
 * Reads the log directories of one broker. A failed one is listed with KAFKA_STORAGE_ERROR, and without replicas or
 * sizes. A cordoned one has no error (measured on 4.4.0).
 * @param only the partitions to list, which shortens the response; null for all
 * @throws TransportError
 */
export async function readLogDirs(
  link: BrokerLink,
  broker: number,
  only: readonly TopicPartition[] | null,
  placements: WantedPlacements,
  timeoutMs: number,
): Promise<LogDirsRead> {
  const topics = only === null ? null : partitionsByTopic(only)
  const { body } = await link.request(DescribeLogDirs, { topics }, { timeoutMs })
  if (body.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return { kind: 'notAllowed' }
  // Before version 3 a missing permission shows as an empty answer; every broker has at least one directory.
  if (body.errorCode === 0 && body.results.length === 0) return { kind: 'notAllowed' }
  if (body.errorCode !== 0) return { kind: 'error', text: `DescribeLogDirs answered ${errorName(body.errorCode)}` }
  const logDirs = body.results.map((result): LogDir => {
    const offline = result.errorCode === ErrorCode.KAFKA_STORAGE_ERROR
    const failed = result.errorCode !== 0
    return {
      broker,
      path: result.logDir,
      state: offline ? 'offline' : failed ? 'unknown' : 'online',
      cordoned: result.isCordoned,
      error: failed ? errorName(result.errorCode) : null,
      totalBytes: knownOffsetFromWire(result.totalBytes),
      usableBytes: knownOffsetFromWire(result.usableBytes),
      replicaCount: failed ? null : result.topics.reduce((count, topic) => count + topic.partitions.length, 0),
      replicas: failed || placements === false ? null : placementsOf(result.topics, broker, placements),
    }
  })
  noteLogDirs(logDirs.map(({ path }) => path))
  const names = new Set(body.results.flatMap((result) => result.topics.map(({ name }) => name)))
  return { kind: 'read', logDirs: logDirs.sort((a, b) => (a.path < b.path ? -1 : 1)), topics: names }
}

function placementsOf(
  topics: readonly {
    name: string
    partitions: readonly { partitionIndex: number; partitionSize: bigint; isFutureKey: boolean }[]
  }[],
  broker: number,
  wanted: Exclude<WantedPlacements, false>,
): ReplicaPlacement[] {
  const placed: ReplicaPlacement[] = []
  for (const { name, partitions } of topics) {
    for (const { partitionIndex, partitionSize, isFutureKey } of partitions) {
      if (wanted !== true && !wanted(name, partitionIndex, broker)) continue
      placed.push({
        topic: name,
        partition: partitionIndex,
        sizeBytes: offsetFromWire(partitionSize),
        isFuture: isFutureKey,
      })
    }
  }
  return placed
}
