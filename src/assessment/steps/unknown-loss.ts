import { isRefutedByOwnStop } from '../../incident/losses/own-stops.js'
import type { ReplicaLog, UnknownLoss, UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { hasRole, lastLeader } from '../../kafka/cluster/snapshot.js'
import { lacksEpochs } from '../../kafka/replication/loss.js'
import { hasAllCommitted, mayBeAheadOfLeader } from '../../kafka/replication/role-trust.js'
import { type Partition, type Replica, replicaOnBroker } from './partition.js'
import type { World } from './world.js'

/**
 * The brokers whose loss is unknown if an offline partition gets this leader, because their logs may hold, or have
 * held, more records than were seen. `leader` is null if it is not chosen yet. The first case that applies decides:
 * - The replica's disk shows a torn or damaged log (`tear`). It counts unless a whole in-sync replica has those
 *   records.
 * - It is the new leader. It counts if its log was emptied or has shrunk (`isSuspect`), or may not be the log that it
 *   had before the outage (`mayBeAnotherLog`). An unread leader counts too, unless it is the only replica.
 * - Any other replica counts if it may be ahead of the leader and its final log was not read, or if missing leader
 *   epochs prevent a comparison of the two logs. It does not if this program has stopped a leader whose log had all of it.
 *
 * Example: broker 2 stopped cleanly, and is elected from the ELR. Brokers 1 and 3 are down and unread. Broker 1 led
 * last, and may have records that it never replicated, so it counts. Broker 3 had left the ISR long before, and does
 * not.
 *
 * A log need not be readable now. `held` is the log that a replica was last seen with, and `log` the one that it would
 * lead with. If a step has read the log of broker 1 and then stopped that broker, its loss is still known.
 */
export function brokersWithUnknownLoss(
  { incident }: World,
  { state, replicas }: Partition,
  leader: Replica | null,
): number[] {
  const log = leader?.log ?? null
  const last = lastLeader(state)
  // A new leader that was killed may have lost unflushed records, and any other replica may still have those.
  const mayStartShorter = leader !== null && !hasAllCommitted(leader, state, leader.isFlushed)
  const mayBeAhead = ({ broker, fate }: Replica): boolean =>
    leader === null ||
    mayBeAheadOfLeader(broker, state, leader) ||
    // A replica whose disk is lost counts here only if it is in the ISR, ELR or last known ELR. It can never be read,
    // so that doubt would stay for good.
    (mayStartShorter && (fate !== 'lost' || hasRole(broker, state)))
  // The log was never read, its running broker does not report it ('silent'), it may have grown since it was read, its
  // disk may have been replaced ('unsure'), or the last leader may have led with another log.
  const isUnread = (replica: Replica): boolean =>
    replica.held === null ||
    replica.access === 'silent' ||
    replica.mayHaveGrown ||
    replica.fate === 'unsure' ||
    (replica.broker === last && replica.mayBeAnotherLog)
  const isWhole = (replica: Replica): boolean =>
    replica.broker === last && !replica.isSuspect && !replica.mayBeAnotherLog && replica.log !== null
  const isUnknown = (replica: Replica): boolean =>
    replica === leader
      ? !isWhole(replica) &&
        (replica.isSuspect || replica.mayBeAnotherLog || (replica.log === null && replicas.length > 1))
      : (mayBeAhead(replica) && isUnread(replica)) || lacksEpochs(log, replica.held)
  const isAsItStopped = (broker: number): boolean =>
    replicas.some(
      (one) => one.broker === broker && one.tear === null && !one.isSuspect && !one.mayBeAnotherLog && !isUnread(one),
    )
  const isRefuted = (replica: Replica): boolean =>
    replica !== leader &&
    isRefutedByOwnStop(
      { broker: replica.broker, cause: causeOf(replica, log) },
      state,
      incident.progress,
      isAsItStopped,
    )
  return replicas
    .filter((replica) =>
      replica.tear === null ? isUnknown(replica) && !isRefuted(replica) : replica.tear === 'unknownLoss',
    )
    .map(({ broker }) => broker)
}

/** Says why the loss on a broker from `brokersWithUnknownLoss` is unknown. */
export function unknownLossOn({ replicas }: Partition, broker: number, leaderLog: ReplicaLog | null): UnknownLoss {
  return { broker, cause: causeOf(replicaOnBroker(replicas, broker), leaderLog) }
}

/** `replica` is null if the broker no longer has one. Its `doubt` says why its log may not show what it held before. */
function causeOf(replica: Replica | null, leaderLog: ReplicaLog | null): UnknownLossCause {
  if (replica === null) return 'unread'
  if (replica.doubt === 'diskLost') return 'diskLost'
  if (replica.tear === 'unknownLoss') return 'damaged'
  if (lacksEpochs(leaderLog, replica.held)) return 'uncompared'
  return (replica.source === 'broker' ? replica.doubt : null) ?? 'unread'
}
