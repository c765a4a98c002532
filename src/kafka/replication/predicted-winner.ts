import { type BrokerState, isCountedOn, type PartitionState } from '../cluster/snapshot.js'

/** Why a replica wins an election. The first three are roles, which take precedence over the assignment's order. */
export type WinsBy = 'isr' | 'elr' | 'lastKnownLeader' | 'order'

/**
 * The broker that the controller would elect for an offline partition. It is `unknown` if the ISR is empty and the ELR
 * was not reported, since any of `among` may then have a winning role.
 */
export type PredictedWinner =
  | { readonly kind: 'broker'; readonly broker: number; readonly by: WinsBy }
  | { readonly kind: 'none' }
  | { readonly kind: 'unknown'; readonly among: readonly number[] }

/**
 * What makes the controller try to elect a leader.
 * - unclean: an unclean election, or any trigger on a topic with unclean.leader.election.enable.
 * - touch: any other trigger, such as a reordered assignment, a preferred election, a returning broker or the
 *   controller's timer (measured on 4.4.0; see the emptied leader in docs/contributing/kafka.md).
 */
export type ElectionCause = 'unclean' | 'touch'

type Roles = Pick<PartitionState, 'isr' | 'elr' | 'lastKnownElr'>

/**
 * Predicts the leader that an unmodified controller elects for an offline partition. As in Kafka's
 * PartitionChangeBuilder.electAnyLeader, it is the first acceptable broker of these:
 * 1. the members of the ISR, or of the ELR if the ISR is empty, in the assignment's `order`;
 * 2. the last known leader, if ISR and ELR are empty and it is the only one;
 * 3. any replica in `order`, but only in an unclean election.
 *
 * Without ELR (4.0 and older, and ZooKeeper mode) the last leader stays in the ISR, and brokers report empty ELR lists
 * or none. Step 1 then has the effect of step 2. ZooKeeper mode's own rule (PartitionLeaderElectionAlgorithms) is the
 * same: the first live member of the ISR, or else of the assignment (measured on 3.9.2).
 *
 * @param acceptable whether the controller sees the broker as alive and unfenced, and the replica's directory as online
 */
export function predictedWinner(
  state: Roles,
  order: readonly number[],
  acceptable: (broker: number) => boolean,
  cause: ElectionCause = 'unclean',
): PredictedWinner {
  const { isr, elr, lastKnownElr } = state
  const inIsr = order.find((broker) => isr.includes(broker) && acceptable(broker))
  if (inIsr !== undefined) return { kind: 'broker', broker: inIsr, by: 'isr' }
  if (isr.length === 0) {
    // Without ELR the ISR never becomes empty. So an empty ISR means that an ELR exists, even if it was not reported.
    if (elr === null || lastKnownElr === null) return unknownWinner(order.filter(acceptable), cause)
    const inElr = order.find((broker) => elr.includes(broker) && acceptable(broker))
    if (inElr !== undefined) return { kind: 'broker', broker: inElr, by: 'elr' }
    const last = lastKnownElr[0]
    if (elr.length === 0 && last !== undefined && lastKnownElr.length === 1 && acceptable(last)) {
      return { kind: 'broker', broker: last, by: 'lastKnownLeader' }
    }
  }
  const first = cause === 'unclean' ? order.find(acceptable) : undefined
  return first === undefined ? { kind: 'none' } : { kind: 'broker', broker: first, by: 'order' }
}

function unknownWinner(acceptable: readonly number[], cause: ElectionCause): PredictedWinner {
  const [only, ...others] = acceptable
  if (only === undefined) return { kind: 'none' }
  if (others.length === 0 && cause === 'unclean') return { kind: 'broker', broker: only, by: 'order' }
  return { kind: 'unknown', among: acceptable }
}

/** The predicted leader, or null if there is none or it is unknown. */
export function winnerOrNull(winner: PredictedWinner): number | null {
  return winner.kind === 'broker' ? winner.broker : null
}

/** Whether the controller may elect a broker: Metadata lists it, and its replica is not offline. */
export function acceptableAsLeader(
  state: Pick<PartitionState, 'offlineReplicas'>,
  brokers: ReadonlyMap<number, BrokerState>,
): (broker: number) => boolean {
  return (broker) => isCountedOn(brokers.get(broker)) && !state.offlineReplicas.includes(broker)
}
