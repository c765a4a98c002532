import { addTo } from '../../lib/groups.js'
import { EARLIEST_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import { listOffsets } from './list-offsets.js'
import { BEYOND_EVERY_LOG } from './log-reading.js'
import { offsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import type { LogStart } from './replica-log.js'
import type { ClusterSession } from './session.js'
import type { PartitionState } from './snapshot.js'

/**
 * Reads the log start of each partition's leader, or with `since` its first offset from that time on. All leaders are
 * asked in parallel, with 2,000 partitions per request. A partition that could not be read is missing from the result.
 *
 * A new leader starts its epoch at its log end. So a log that was empty at the election begins with that epoch, whether
 * or not anything was written since (UnifiedLog.assignEpochStartOffset; measured on 4.4.0 in
 * test/real-brokers/emptied-leader.test.ts).
 */
export function readLeaderStarts(
  session: ClusterSession,
  partitions: readonly PartitionState[],
  durationMs: number,
  since?: Date,
): Promise<PartitionMap<LogStart>> {
  return readLeaderOffsets(session, partitions, since ? BigInt(since.getTime()) : EARLIEST_TIMESTAMP, durationMs)
}

/** Reads one offset from each partition's leader. @param timestamp EARLIEST_TIMESTAMP, LATEST_TIMESTAMP or a time */
export async function readLeaderOffsets(
  session: ClusterSession,
  partitions: readonly PartitionState[],
  timestamp: bigint,
  durationMs: number,
): Promise<PartitionMap<LogStart>> {
  const offsets = new PartitionMap<LogStart>()
  const byLeader = new Map<number, PartitionState[]>()
  for (const state of partitions) {
    if (typeof state.leader === 'number') addTo(byLeader, state.leader, state)
  }
  const timeLeft = session.countdown(durationMs)
  await Promise.all(
    [...byLeader].map(async ([broker, group]) => {
      const link = session.connections.link(broker)
      if (link === null) return
      try {
        if ((await session.identity(broker, link)).kind === 'wrong') return
        await listOffsets(link, group, timestamp, timeLeft, ({ partition, errorCode, offset, leaderEpoch }) => {
          // No record is as new as this time.
          if (errorCode === 0 && offset < 0n && timestamp >= 0n)
            offsets.set(partition, { offset: Number.POSITIVE_INFINITY, epoch: null })
          if (errorCode !== 0 || offset < 0n || offset > BEYOND_EVERY_LOG) return
          offsets.set(partition, { offset: offsetFromWire(offset), epoch: leaderEpoch < 0 ? null : leaderEpoch })
        })
      } catch (error) {
        if (!(error instanceof TransportError)) throw error
      }
    }),
  )
  return offsets
}
