import { lastLeader, partitionNamed } from '../../kafka/cluster/snapshot.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { withUnknownLosses } from '../state/change-watched.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { causeOn } from '../state/unknown-loss-list.js'

/**
 * The broker that has returned with a partition's only replica, if its disk was not read first. Such a log is
 * "unwitnessed": no other replica can show what it held. `before` and `after` are the partition during and after its
 * outage.
 */
export function unwitnessedBrokerOf(before: WatchedPartition, after: WatchedPartition): number | undefined {
  const [broker, other] = after.state?.replicas ?? []
  const isSettled = after.isUnwritten === true || before.logs.some(({ source }) => source === 'disk')
  return other === undefined && !isSettled ? broker : undefined
}

/** The last leader, if it leads again without records that a follower had fetched from it. */
export function leaderThatLostItsTail(before: WatchedPartition, after: WatchedPartition): number | undefined {
  const outage = before.state
  if (outage === null || after.cut.length === 0) return undefined
  const broker = lastLeader(outage)
  if (broker === null || after.state?.leader !== broker || causeOn(after, broker) === 'diskLost') return undefined
  return withoutRanges(after.cut, before.cut).some(({ epoch }) => epoch === outage.leaderEpoch - 1) ? broker : undefined
}

/**
 * Marks the loss as unknown in the unwitnessed logs of these brokers, which have lost the end of some other log.
 *
 * A kill alone loses nothing, since the operating system still writes its cache, so it is no reason for doubt. A power
 * loss looks the same to Kafka, and shortens every log that was being written. Example: broker 2 returns with 89 of the
 * 110 records of orders-0 that its follower has. Then audit-0, of which it has the only replica, may be shorter too.
 */
export function withUnwitnessedLogsDoubted(progress: Progress, brokers: ReadonlySet<number>): Progress {
  if (brokers.size === 0) return progress
  const logs = (progress.ledAgain ?? []).flatMap(({ unwitnessedOn: broker, partitions }) =>
    broker !== undefined && brokers.has(broker) ? partitions.map((name) => ({ ...partitionNamed(name), broker })) : [],
  )
  return withUnknownLosses(progress, logs, 'maybeShortened')
}
