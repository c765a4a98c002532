import { addTo } from '../../lib/groups.js'
import { ErrorCode, errorName, isNotAllowed } from '../protocol/error-codes.js'
import { EARLIEST_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import { listOffsets } from './list-offsets.js'
import type { ClusterSession } from './session.js'
import type { LogDir, PartitionState, ReadProblem, UnservedPartition } from './snapshot.js'

/** Partitions that each leader is asked for. Storage fails by the directory, so a sample finds it, at a fixed cost. */
const SAMPLE = 256
/** The sample is of runs of neighbours: Kafka fills directories in turn, and a fixed stride could meet only one. */
const RUN = 16
/** A leader answers from memory. One that takes longer must not hold up the snapshot. ms */
const ANSWER_MS = 3_000
/** A healthy broker gives these for a moment, while a partition is created, moved or deleted. */
const IN_TRANSIT: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
])

/**
 * The partitions whose leaders answer with an error, which the metadata does not show. Only brokers that have reported
 * their directories are asked: first for a sample, then for all that they lead if any of it is refused.
 */
export async function readRefusals(
  session: ClusterSession,
  partitions: readonly PartitionState[],
  logDirs: readonly LogDir[],
  problems: ReadProblem[],
): Promise<UnservedPartition[]> {
  const led = new Map<number, PartitionState[]>()
  for (const state of partitions) if (typeof state.leader === 'number') addTo(led, state.leader, state)
  const found = [...led].map(async ([leader, all]) => {
    const link = session.connections.link(leader)
    const dirs = logDirs.filter(({ broker }) => broker === leader)
    if (link === null || dirs.length === 0) return []
    const refusedOf = async (asked: readonly PartitionState[]): Promise<UnservedPartition[]> => {
      const refused: UnservedPartition[] = []
      const timeoutMs = (): number => Math.min(ANSWER_MS, session.requestTimeoutMs)
      await listOffsets(link, asked, EARLIEST_TIMESTAMP, timeoutMs, ({ partition, errorCode }) => {
        if (errorCode === 0 || IN_TRANSIT.has(errorCode) || isNotAllowed(errorCode)) return
        refused.push({ ...partition, leader, reason: errorName(errorCode) })
      })
      return refused
    }
    try {
      const sample = dirs.every(({ state }) => state === 'online') ? sampleOf(all) : all
      const refused = await refusedOf(sample)
      return refused.length > 0 && sample.length < all.length ? await refusedOf(all) : refused
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      const text = `whether broker ${leader} serves the partitions that it leads is unknown: ${error.message}`
      problems.push({ code: 'unreadable', broker: null, text })
      return []
    }
  })
  return (await Promise.all(found)).flat()
}

function sampleOf<T>(all: readonly T[]): readonly T[] {
  const stride = Math.ceil(all.length / SAMPLE) * RUN
  return all.filter((_, index) => index % stride < RUN)
}
