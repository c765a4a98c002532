import { byPlace, countBefore, type Place, placeOf, toPlaces, toSpans } from '../reading/places.js'
import type { Copies } from './copies.js'
import { type SavedSource, savedHistory } from './saved-history.js'
import type { SentBatch } from './sent-batch.js'

/** A batch of copies that a later election cut and saved. */
interface SavedCopy {
  readonly place: Place
  readonly sent: SentBatch
}

/**
 * A run that did not know the first folder has journalled saved copies as originals.
 * @returns a function that traces the origins of a batch back to the real originals
 */
export async function originResolver(
  sources: readonly SavedSource[],
  copies: Copies,
): Promise<(batch: SentBatch) => SentBatch> {
  const saved: SavedCopy[] = []
  const resolve = (batch: SentBatch): SentBatch => {
    if (saved.length === 0) return batch
    const expanded = new Map<SavedCopy, Place[]>()
    const origins = toPlaces(batch.origins).map((origin) => {
      const copy = saved[countBefore(saved, ({ place }) => byPlace(place, origin) <= 0) - 1]
      if (copy?.place.epoch !== origin.epoch) return origin
      if (!expanded.has(copy)) expanded.set(copy, toPlaces(copy.sent.origins))
      return expanded.get(copy)?.[origin.offset - copy.place.offset] ?? origin
    })
    return { ...batch, origins: toSpans(origins) }
  }
  for await (const { batch } of copies.batches.length === 0 ? [] : savedHistory(sources)) {
    const sent = copies.find(batch)
    if (sent !== undefined) saved.push({ place: placeOf(batch), sent: resolve(sent) })
  }
  return resolve
}
