import type { Compression } from '../../kafka/records/batch.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import type { Place } from '../reading/places.js'

/** A saved record that was chosen for the replay. */
export interface ChosenRecord {
  readonly record: StoredRecord
  /** Where the record was first written. */
  readonly origin: Place
  /** Where the record was saved from, if what was saved is itself a copy from an earlier replay. */
  readonly copy?: Place | undefined
  /** Whether a new batch must begin here, because no label may cover an offset since the last chosen record. */
  readonly followsHole?: boolean
  readonly compression: Compression
}
