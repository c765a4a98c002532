import type { Compression } from '../../kafka/records/batch.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import type { Place } from '../reading/places.js'

/** A saved record that was chosen for the replay. */
export interface ChosenRecord {
  readonly record: StoredRecord
  /** The leader epoch and offset at which the record was first written. */
  readonly origin: Place
  /**
   * Set if an earlier replay wrote this record, and it was then saved again: the epoch and offset that it got there.
   */
  readonly copy?: Place | undefined
  /**
   * Whether a new batch must begin here. A batch's producer id claims a range of saved offsets (batch-label.ts), and an
   * offset since the last chosen record must not be claimed, because it was skipped or never saved.
   */
  readonly followsHole?: boolean
  readonly compression: Compression
}
