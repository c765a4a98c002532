import { metadataLagOf } from '../../kafka/cluster/metadata-lag.js'
import type { Quorum } from '../../kafka/cluster/snapshot.js'
import type { Measurement } from './wait-meter.js'

/** A healthy restart can interrupt the fetches twice: when the old process exits, and in a long garbage collection. */
const MAX_INTERRUPTIONS = 2

/**
 * Watches a start without access to its host. A KRaft broker fetches the metadata log while it loads its own logs, and
 * the controller appends to that log twice a second. A broker in a crash loop fetches too, but with interruptions.
 */
export class MetadataFetches {
  #highWatermark: number | null = null
  #isFetching = false
  #interruptions = 0

  measure(broker: number, quorum: Quorum | null): Measurement {
    const [lag, before] = [metadataLagOf(broker, quorum), this.#highWatermark]
    if (quorum === null || lag === null) return {}
    this.#highWatermark = quorum.highWatermark
    const offset = quorum.highWatermark - lag
    if (before !== null && before < quorum.highWatermark) {
      if (this.#isFetching && offset < before) this.#interruptions += 1
      this.#isFetching = offset >= before
    }
    // The fetches of a crash loop are not reported as `activity`, so that they do not extend the wait.
    if (this.#interruptions > MAX_INTERRUPTIONS)
      return {
        text: `Node ${broker} keeps losing contact with the controller, as in a crash loop. Read its log.`,
      }
    const otherwise = this.#interruptions > 0 ? `Node ${broker} no longer fetches metadata, and may have exited.` : ''
    const text = this.#isFetching ? `Node ${broker} runs, and fetches metadata from the controller.` : otherwise
    return { text, activity: { offset } }
  }
}
