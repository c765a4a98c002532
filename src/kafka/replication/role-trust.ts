import { hasRole, isInIsrOrElr, lastLeader, type PartitionState } from '../cluster/snapshot.js'

// What a role in an offline partition says about a replica's log. A role is a place in the ISR, ELR or last known ELR.

export interface RoleHolder {
  readonly broker: number
  /** Whether the log is no longer the one that earned the role, because it was emptied or has shrunk. */
  readonly isSuspect: boolean
}

/** Whether the replica is presumed to have all committed records. It may have lost the newest in a power loss. */
export function isTrusted({ broker, isSuspect }: RoleHolder, outage: PartitionState): boolean {
  return !isSuspect && hasRole(broker, outage)
}

/**
 * Whether the replica provably has all committed records. `isFlushed` means that its broker runs, or stopped cleanly.
 */
export function hasAllCommitted(
  { broker, isSuspect }: RoleHolder,
  outage: PartitionState,
  isFlushed: boolean,
): boolean {
  return isFlushed && !isSuspect && isInIsrOrElr(broker, outage)
}

/**
 * Whether an unread replica may hold more than the partition's next leader. `outage` is the partition's state while it
 * is offline. `copied` are further replicas of which the leader is known to have every record.
 *
 * If the leader has no trusted log, every replica may. Otherwise only these may:
 * - the last leader, which can have taken records without acknowledging them;
 * - a member of the ELR, if the leader is not one: a killed broker leaves the ELR, and may have lost its log's end.
 *
 * Example: broker 2 is elected from the ELR while brokers 1 and 3 are unread. Only the last leader, 1, may be ahead.
 */
export function mayBeAheadOfLeader(
  broker: number,
  outage: PartitionState,
  leader: RoleHolder,
  copied: readonly RoleHolder[] = [],
): boolean {
  if (!isTrusted(leader, outage) && !copied.some((replica) => isTrusted(replica, outage))) return true
  const { elr } = outage
  if (elr?.includes(broker) === true && !elr.includes(leader.broker)) return true
  const last = lastLeader(outage)
  return last === null ? hasRole(broker, outage) : broker === last
}
