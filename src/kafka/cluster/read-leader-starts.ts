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
 * Where the logs of these partitions' leaders begin: one request to each leader for 2,000 partitions, all leaders at once. What is not in the answer
 * was not read. Never fails as a whole.
 *
 * A leader notes its epoch at its log end when it takes over, so that a log that was empty then begins with that epoch, whether or not anything was written
 * since (UnifiedLog.assignEpochStartOffset; measured on 4.4.0: test/real-brokers/emptied-leader.test.ts).
 * @param durationMs for each leader. ms
 */
export function readLeaderStarts(
  session: ClusterSession,
  partitions: readonly PartitionState[],
  durationMs: number,
  since?: Date,
): Promise<PartitionMap<LogStart>> {
  return readLeaderOffsets(session, partitions, since ? BigInt(since.getTime()) : EARLIEST_TIMESTAMP, durationMs)
}

/** The same for either end of the logs. @param timestamp EARLIEST_TIMESTAMP, LATEST_TIMESTAMP or a time */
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
