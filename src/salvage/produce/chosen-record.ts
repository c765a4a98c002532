import type { Compression, KafkaRecord } from '../../kafka/records/batch.js'
import type { Place } from '../reading/places.js'

/** A record to produce. */
export interface ChosenRecord {
  readonly record: KafkaRecord
  /** Where it was first written. */
  readonly origin: Place
  readonly compression: Compression
}
