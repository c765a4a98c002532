import type { Quorum } from './snapshot.js'

/** How many offsets of the metadata log a node lacks. Null if the quorum does not list it. */
export function metadataLagOf(node: number, quorum: Quorum | null): number | null {
  const offset = quorum?.voters.find(({ id }) => id === node)?.logEndOffset ?? quorum?.observers.get(node)
  return quorum === null || offset === undefined ? null : Math.max(0, quorum.highWatermark - offset)
}
