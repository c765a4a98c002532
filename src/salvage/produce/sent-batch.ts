import { z } from 'zod'
import type { RecordBatch } from '../../kafka/records/batch.js'
import type { Place, Span } from '../reading/places.js'

/**
 * The producer epoch of every batch that this program sends. An idempotent producer chooses its own epoch (KIP-360), so
 * the value marks a batch as replayed without changing a record, even where its journal is out of reach.
 */
export const COPY_EPOCH = 32_348

export interface ProducerId {
  readonly id: bigint
  readonly epoch: number
}

/** A replayed batch, as a journal announced it. */
export interface SentBatch {
  readonly producer: ProducerId
  /** Sequence number of the first record (KIP-98). */
  readonly sequence: number
  /** The leader epochs and offsets at which the records were first written, in the order of the batch. */
  readonly origins: Iterable<Span>
  /** The log end before the batch was sent. */
  readonly since: Place
  /** Whether the topic held the batch at the last check. */
  readonly isStored: boolean
  /** A record at or after the batch in the same log. While the leader holds it, the batch has not been truncated. */
  readonly witness: Place | null
}

export const placeSchema = z.object({ epoch: z.int(), offset: z.int() })
export const producerIdSchema = z.string().regex(/^\d+$/)
/** The saved partition (`from`), and the cluster and partition that receive its records. */
export const routeSchema = z.object({ clusterId: z.string(), from: z.string(), to: z.string() })
export type Route = z.output<typeof routeSchema>

export function routeKey({ clusterId, from, to }: Route): string {
  return JSON.stringify([clusterId, from, to])
}

export function sentKey({ producer, sequence }: Pick<SentBatch, 'producer' | 'sequence'>): string {
  return `${producer.id}/${producer.epoch}/${sequence}`
}

/** The `sentKey` of a batch in a log. Compaction preserves it. */
export function storedKey({ producer }: Pick<RecordBatch, 'producer'>): string {
  return producer === null ? '' : sentKey({ producer, sequence: producer.baseSequence })
}
