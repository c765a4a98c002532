import type { RecordBatch } from '../../records/batch.js'

/** When each leader epoch of a metadata log began, in ms since 1970. Null if the epoch's first batch was not read. */
export type QuorumEpochs = ReadonlyMap<number, number | null>

/** Adds the epoch of a metadata log's next batch. Returns `epochs` itself if that epoch is already known. */
export function withEpochOf(
  { leaderEpoch, baseOffset, maxTimestamp }: Pick<RecordBatch, 'leaderEpoch' | 'baseOffset' | 'maxTimestamp'>,
  epochs: QuorumEpochs,
): QuorumEpochs {
  if (epochs.has(leaderEpoch)) return epochs
  const isFirstOfEpoch = epochs.size > 0 || baseOffset === 0
  return new Map(epochs).set(leaderEpoch, isFirstOfEpoch ? maxTimestamp : null)
}

/**
 * Whether a broker's copy of the metadata log is from a history that the running controllers do not have.
 *
 * KRaft compares logs by epoch and offset, and trusts that each epoch has one leader. Controllers that are restored from
 * a backup use epochs a second time. Example: the backup ends in epoch 1, and broker 2 has copied an epoch 2 that began
 * at 09:00. The restored controller begins another epoch 2 at 11:00. Kafka takes the two for one, so the broker keeps
 * leaders that the controller never chose.
 *
 * A copy is also from another history if it has an epoch that the controllers have not reached.
 */
export function isOfOtherHistory(copy: QuorumEpochs, controllers: QuorumEpochs): boolean {
  const newest = [...controllers.keys()].at(-1) ?? Number.POSITIVE_INFINITY
  return [...copy.keys()].some((epoch) => epoch > newest || reusesEpoch(epoch, copy, controllers))
}

/** Whether two logs are known to have begun this epoch at different times. */
export function reusesEpoch(epoch: number, a: QuorumEpochs, b: QuorumEpochs): boolean {
  const at = a.get(epoch) ?? null
  return at !== null && at !== (b.get(epoch) ?? at)
}
