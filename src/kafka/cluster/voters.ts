import { type ClusterSnapshot, isCaughtUpVoter, type Quorum, type QuorumVoter } from './snapshot.js'

/**
 * What the quorum's leader knows of a voter.
 * - behind: it fetches the metadata log, and has not caught up.
 * - replaced: its node runs with another metadata directory than the voter set names, so its vote does not count.
 * - down: it does not fetch. It is stopped or hangs, or cannot reach the leader.
 */
export type VoterState = 'leader' | 'follower' | 'behind' | 'replaced' | 'down'

export function voterStateOf({ id, caughtUp, isFetching }: QuorumVoter, { leader, joinable }: Quorum): VoterState {
  if (id === leader) return 'leader'
  if (caughtUp !== false) return 'follower'
  if (joinable?.has(id)) return 'replaced'
  return isFetching ? 'behind' : 'down'
}

/** The voters on which the quorum cannot count. With each, it tolerates one failure fewer. */
export function failedVotersOf({ quorum }: Pick<ClusterSnapshot, 'quorum'>): QuorumVoter[] {
  return quorum?.voters.filter(({ id, caughtUp }) => caughtUp === false && id !== quorum.leader) ?? []
}

/** Whether the quorum's leader reports the node as caught up: as a voter, or as an observer that could become one. */
export function followsQuorum(node: number, { quorum }: Pick<ClusterSnapshot, 'quorum'>): boolean {
  return (
    typeof quorum?.leader === 'number' && (isCaughtUpVoter(node, { quorum }) || quorum.joinable?.has(node) === true)
  )
}

/** How many offsets of the metadata log the voter lacks. Null if it has not fetched from the present leader. */
export function voterLagOf({ logEndOffset }: QuorumVoter, { highWatermark }: Quorum): number | null {
  return logEndOffset === null ? null : Math.max(0, highWatermark - logEndOffset)
}
