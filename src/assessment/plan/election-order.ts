import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader, type PredictedWinner, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { isEmptyLog, type Ranking } from '../../kafka/replication/rank.js'
import type { ElectionMethod } from './plan.js'

/** How the chosen leader is to be brought about, and which broker the controller would make leader that way. */
export interface ElectionRoute {
  readonly method: ElectionMethod
  /** Same members as the assignment; its present order where nothing is re-ordered. */
  readonly order: readonly number[]
  /** With the election that is sent: must be the chosen one, else it is blocked. Null: the election names its leader. */
  readonly winner: PredictedWinner | null
}

/** The way to make `chosen`, an eligible replica, the leader. */
export function electionRoute(
  state: PartitionState,
  ranking: Ranking,
  chosen: number,
  context: Pick<PlanningContext, 'elections' | 'brokers'>,
): ElectionRoute {
  const present = state.replicas
  if (context.elections === 'designated') return { method: 'designated', order: present, winner: null }
  const acceptable = acceptableAsLeader(state, context.brokers)
  const asItStands = predictedWinner(state, present, acceptable)
  if (context.elections === 'unclean') return { method: 'unclean', order: present, winner: asItStands }
  if (electsAsItStands(asItStands, ranking, chosen, present)) {
    return { method: 'unclean', order: present, winner: asItStands }
  }
  const order = electionOrder(present, ranking, chosen)
  return { method: 'reorder', order, winner: predictedWinner(state, order, acceptable) }
}

/**
 * No re-ordering is needed: the chosen one wins by its role, or it stands first, and the other eligible ones as they should, so that
 * the next best follows should it fail in between. Before it no replica may stand, not even one that is down: returned by the time
 * of the election, that one would lead, whatever its log holds.
 */
function electsAsItStands(
  winner: PredictedWinner,
  ranking: Ranking,
  chosen: number,
  present: readonly number[],
): boolean {
  if (winner.kind !== 'broker' || winner.broker !== chosen) return false
  if (winner.by !== 'order') return true
  if (present[0] !== chosen) return false
  const wanted = chosenFirst(ranking, chosen)
  const standing = present.filter((broker) => wanted.includes(broker))
  return standing.every((broker, index) => broker === wanted[index])
}

function chosenFirst(ranking: Ranking, chosen: number): number[] {
  return [chosen, ...ranking.eligible.map(({ broker }) => broker).filter((broker) => broker !== chosen)]
}

/** The chosen one, other eligible ones by rank, those that were not read, and the empty ones last. Same members. */
function electionOrder(present: readonly number[], ranking: Ranking, chosen: number): number[] {
  const empty = new Set(ranking.eligible.filter(isEmptyLog).map(({ broker }) => broker))
  empty.delete(chosen)
  const byRank = chosenFirst(ranking, chosen)
  return [
    ...byRank.filter((broker) => !empty.has(broker)),
    ...present.filter((broker) => !byRank.includes(broker)),
    ...byRank.filter((broker) => empty.has(broker)),
  ]
}
