import { PlaceSet, type Span } from '../reading/places.js'
import type { ChosenRecord } from './record-choice.js'
import { decodable } from './saved-history.js'
import type { LeaderLog, Target } from './target.js'

/**
 * How often overwritten values are written again before a run gives up. A round can fail only for a key that the
 * application writes within that very round, so each leaves a fraction of the one before.
 */
export const REWRITE_ROUNDS = 20

/**
 * Fetches the application's records that a replay has overwritten, so that they can be written again.
 *
 * Kafka has no conditional write, so a replay into a compacted topic races with its producers. Say that key k is
 * absent up to offset 99, and its saved value is chosen. The application writes k at 100, and the copy lands at 101.
 * Compaction would keep the older value. Record 100 is therefore sent again, and lands at 102. That record is a copy
 * like any other: it has the age of offset 100, and if the application has written k in between, the next round finds it.
 * @throws ReplicaReadError
 */
export async function* overwrittenValues(
  target: Target,
  log: LeaderLog,
  overwritten: readonly Span[],
): AsyncGenerator<readonly ChosenRecord[], void, undefined> {
  const wanted = new PlaceSet(overwritten)
  const first = overwritten.reduce((least, { from }) => Math.min(least, from), log.logEndOffset)
  const end = overwritten.reduce((most, { to }) => Math.max(most, to + 1), 0)
  const range = [Math.max(first, log.logStartOffset), Math.min(end, log.logEndOffset)] as const
  for await (const batches of target.batches(log, ...range)) {
    for (const batch of batches.filter(({ isControl }) => !isControl)) {
      const { leaderEpoch: epoch, compression } = batch
      yield [...decodable(batch)]
        .map((record) => ({ record, origin: { epoch, offset: record.offset }, compression }))
        .filter(({ origin }) => wanted.has(origin))
    }
  }
}
