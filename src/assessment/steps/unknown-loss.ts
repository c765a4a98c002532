import type { ReplicaLog, UnknownLoss, UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { hasRole, lastLeader } from '../../kafka/cluster/snapshot.js'
import { lacksEpochs } from '../../kafka/replication/loss.js'
import { hasAllCommitted, mayBeAheadOfLeader } from '../../kafka/replication/role-trust.js'
import { type Partition, type Replica, replicaOnBroker } from './partition.js'

/**
 * The brokers whose loss is unknown if an offline partition gets this leader, because their logs may hold, or have
 * held, more records than were seen. The dry run calls this, and plans and comparisons get it through
 * `assessedEvidence`.
 *
 * A log need not be readable now. Example: a step has read the log of broker 1, and then stopped that broker. Its loss
 * is still known.
 */
export function brokersWithUnknownLoss({ state, replicas }: Partition, leader: Replica | null): number[] {
  const log = leader?.log ?? null
  const last = lastLeader(state)
  // Only its start shows whether a killed leader has lost the end of its log, which any other disk may then have.
  const mayStartShorter = leader !== null && !hasAllCommitted(leader, state, leader.isFlushed)
  const mayBeAhead = ({ broker, fate }: Replica): boolean =>
    leader === null ||
    mayBeAheadOfLeader(broker, state, leader) ||
    // A lost disk without a role is left out, since no later reading could settle that doubt.
    (mayStartShorter && (fate !== 'lost' || hasRole(broker, state)))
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
  return replicas
    .filter((replica) => (replica.tear === null ? isUnknown(replica) : replica.tear === 'unknownLoss'))
    .map(({ broker }) => broker)
}

/** Says why the loss on a broker from `brokersWithUnknownLoss` is unknown. */
export function unknownLossOn({ replicas }: Partition, broker: number, leaderLog: ReplicaLog | null): UnknownLoss {
  return { broker, cause: causeOf(replicaOnBroker(replicas, broker), leaderLog) }
}

/** `replica` is null if the broker no longer has one. */
function causeOf(replica: Replica | null, leaderLog: ReplicaLog | null): UnknownLossCause {
  if (replica === null) return 'unread'
  if (replica.doubt === 'diskLost') return 'diskLost'
  if (replica.tear === 'unknownLoss') return 'damaged'
  if (lacksEpochs(leaderLog, replica.held)) return 'uncompared'
  return (replica.source === 'broker' ? replica.doubt : null) ?? 'unread'
}
