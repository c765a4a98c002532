import type { AssignmentOrder, PendingMove } from '../../kafka/cluster/cluster.js'
import {
  mayElectUncleanly,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { brokerList } from '../../lib/text/wording.js'
import type { JournalledOrder } from '../journal/entry.js'

export type RestoreVerdict =
  /** The original order stands. */
  | { readonly kind: 'original' }
  /** Ours stands, and nothing speaks against putting the original one back. */
  | { readonly kind: 'ours' }
  /** No order of ours can stand any more: its topic is another one by now. */
  | { readonly kind: 'gone'; readonly reason: string }
  /**
   * Not ours to change now, or too dangerous. `standing`: ours, or an order of the same members that someone else made, who may restore ours after it.
   * `byHand`: the reassignment file may be used later without undoing what someone else is changing.
   */
  | {
      readonly kind: 'left'
      readonly reason: string
      readonly standing: 'ours' | 'othersOrder' | 'othersMembers'
      readonly byHand: boolean
    }

/**
 * Whether an order may be restored, by the state read just now (docs/safety.md): same topic, exactly our order, no
 * reassignment to other members than the journalled ones, and a leader, or no replica that would become leader by role at the mere touch (docs/contributing/kafka.md, an emptied leader).
 *
 * @param hasLeader the controller says that it has one, whatever `state` shows: then no touch elects
 */
export function judgeRestore(
  order: JournalledOrder,
  state: PartitionState,
  context: Pick<PlanningContext, 'brokers' | 'topicConfigs'>,
  pending: PendingMove | undefined,
  hasLeader = false,
): RestoreVerdict {
  if (!sameTopic(order, state.topicId)) return { kind: 'gone', reason: 'the topic was deleted and created again' }
  const leads = hasLeader || state.leader !== null
  const ours = showsElectionOrder(order, state.replicas)
  const members = sameMembers(state.replicas, order.original)
  const standing = ours ? 'ours' : members ? 'othersOrder' : 'othersMembers'
  // The same members may be in progress to others, or to fewer: nothing may cancel that.
  if (pending !== undefined && !keepsTarget(order, pending)) {
    const reason = `a reassignment by another client is in progress (now [${state.replicas.join(', ')}]); wait until it is done`
    return { kind: 'left', reason, standing, byHand: false }
  }
  if (showsOriginal(order, state.replicas, pending)) return { kind: 'original' }
  if (!ours) {
    const reason = `someone else has changed its assignment to [${state.replicas.join(', ')}]`
    // Without a leader it may be the order of someone's election: nothing may come between the two.
    return { kind: 'left', reason, standing, byHand: members && leads }
  }
  if (leads) return { kind: 'ours' }
  const unclean = mayElectUncleanly(context.topicConfigs.get(state.topic))
  const acceptable = acceptableAsLeader(state, context.brokers)
  const winner = predictedWinner(
    state,
    [...new Set([...order.original, ...state.replicas])],
    acceptable,
    unclean ? 'unclean' : 'touch',
  )
  if (winner.kind === 'none') return { kind: 'ours' }
  const elected = winner.kind === 'broker' ? `broker ${winner.broker}` : `one of ${brokerList(winner.among)}`
  return {
    kind: 'left',
    reason: `it has no leader, and changing it might make ${elected} leader, whatever its log holds: restore it when it has a leader`,
    standing: 'ours',
    byHand: true,
  }
}

/**
 * Whether a pending reassignment is the one that was journalled. A list of all replicas only re-orders it in KRaft mode,
 * and becomes its target in ZooKeeper mode (docs/contributing/kafka.md).
 */
export function keepsTarget({ original, election }: JournalledOrder, { target }: PendingMove): boolean {
  return sameMembers(target, original) || sameOrder(target, election)
}

/** Our order stands: whole, or without the replicas that a reassignment has removed since. */
export function showsElectionOrder({ original, election }: JournalledOrder, replicas: readonly number[]): boolean {
  const remaining = election.filter((id) => original.includes(id))
  return sameOrder(replicas, election) || sameOrder(replicas, remaining)
}

/** The original order stands. Replicas that are being removed may follow it, in the order that Kafka gives them. */
function showsOriginal(order: JournalledOrder, replicas: readonly number[], pending: PendingMove | undefined): boolean {
  const { original, election } = order
  if (!sameOrder(replicas.slice(0, original.length), original)) return false
  if (pending !== undefined) return sameOrder(pending.target, original)
  // A broker may still show the removed replicas after the controller has completed the reassignment.
  return replicas.length === original.length || (sameMembers(replicas, election) && !sameOrder(replicas, election))
}

/** The request that sets one of the two orders. */
export function requestFor(order: JournalledOrder, which: 'election' | 'original'): AssignmentOrder {
  const { topic, partition, original, election } = order
  return { topic, partition, replicas: order[which], ...(original.length < election.length ? { resizes: true } : {}) }
}

export function sameOrder(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((broker, index) => broker === b[index])
}

/** As sets; a list that names a broker twice is the same as none. */
export function sameMembers(a: readonly number[], b: readonly number[]): boolean {
  const members = new Set(a)
  return (
    members.size === a.length &&
    a.length === b.length &&
    new Set(b).size === b.length &&
    b.every((id) => members.has(id))
  )
}

/** The file for `kafka-reassign-partitions --execute --reassignment-json-file` that puts this order back. */
export function reassignmentJson(
  orders: readonly (TopicPartition & { readonly original: readonly number[] })[],
): string {
  return JSON.stringify({
    version: 1,
    partitions: orders.map(({ topic, partition, original }) => ({ topic, partition, replicas: original })),
  })
}

/** Kafka's tool refuses an assignment with a broker that is down: "Unknown broker id" (measured on 4.4.0; the request itself is accepted). */
export function restoredByToolText(json: string): string {
  return `once all its brokers are up, kafka-reassign-partitions --execute restores it with ${json}`
}

/**
 * Someone else's change that came between our last look and our write, and that is lost by it: Kafka cannot refuse such a write
 * (KIP-455), so it is named together with what sets it again.
 */
export function replacedText(partition: TopicPartition, replicas: readonly number[]): string {
  const { topic, partition: number } = partition
  const again = reassignmentJson([{ topic, partition: number, original: replicas }])
  return `someone else changed the assignment of ${partitionName(partition)} to [${replicas.join(', ')}] at the same time, and this run replaced that; once all its brokers are up, set it again with kafka-reassign-partitions --execute and ${again}`
}
