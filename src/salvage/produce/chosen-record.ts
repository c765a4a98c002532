import type { Compression } from '../../kafka/records/batch.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import type { Place } from '../reading/places.js'

/** A record to produce. */
export interface ChosenRecord {
  readonly record: StoredRecord
  /** Where it was first written. */
  readonly origin: Place
  /** Where it was saved from, if that is a copy by an earlier replay. */
  readonly copy?: Place | undefined
  /** Whether an offset since the last chosen record must stay outside every label, so that a new batch begins here. */
  readonly followsHole?: boolean
  readonly compression: Compression
}
