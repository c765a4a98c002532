import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { endOfEpoch } from '../../kafka/replication/truncation.js'
import type { Truncation } from '../state/truncation.js'

/**
 * The first offset at which a leader's log differs from the one that consumers read up to `leaderEpoch`. The leader's
 * epoch history shows it however far the log has grown since. It is lower if the leader has brought a stale tail: with
 * epoch 3 up to offset 600, while `lacked` has epoch 4 from offset 500, the logs differ from 500.
 */
export function truncationOffset(leader: ReplicaLog, leaderEpoch: number, lacked: readonly OffsetRange[]): number {
  const kept = endOfKeptEpochs(leader, leaderEpoch)
  const end = kept?.endOffset ?? leader.epochs[0]?.startOffset ?? leader.logEndOffset
  const newer = lacked.filter(({ epoch }) => epoch !== null && epoch <= leaderEpoch && epoch >= (kept?.epoch ?? epoch))
  return Math.min(end, ...newer.map(({ from }) => from))
}

/** The log's last epoch up to `leaderEpoch`, and where it ends. Null if the log has only later epochs. */
export function endOfKeptEpochs(
  { epochs, logEndOffset }: ReplicaLog,
  leaderEpoch: number,
): ReturnType<typeof endOfEpoch> | null {
  return epochs.some(({ epoch }) => epoch <= leaderEpoch)
    ? endOfEpoch(epochs, epochs.length, logEndOffset, leaderEpoch)
    : null
}

/** The offsets that the leader lacks (`cut`), and that none of these truncations accounts for. */
export function unexplained(cut: readonly OffsetRange[], truncations: readonly Truncation[]): OffsetRange[] {
  return cut.filter(
    ({ from, epoch }) =>
      !truncations.some(({ offset, leaderEpoch }) => offset !== null && offset <= from && (epoch ?? 0) <= leaderEpoch),
  )
}
