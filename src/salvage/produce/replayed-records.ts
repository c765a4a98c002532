import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { PlaceBits } from '../reading/packed-places.js'
import type { Place } from '../reading/places.js'

/**
 * The saved records of one partition that are in the topic again, by the leader epoch and offset from which they were
 * saved. Offset ranges cannot count them, since a range also contains markers, aborted records and the gaps of
 * compaction.
 */
export class ReplayedRecords {
  /** The records that this replay was asked for, whichever run has sent them. */
  readonly requested = new PlaceBits()
  /** The records that earlier runs have sent from other folders. */
  readonly ofOtherFolders = new PlaceBits()

  within(ranges: readonly OffsetRange[]): number {
    const isWithin = (place: Place): boolean => cover(ranges, place)
    return this.requested.count(isWithin) + this.ofOtherFolders.count(isWithin)
  }

  requestedOutside(ranges: readonly OffsetRange[]): number {
    return this.requested.count((place) => !cover(ranges, place))
  }
}

function cover(ranges: readonly OffsetRange[], place: Place): boolean {
  return ranges.some(
    ({ epoch, from, to }) => (epoch === null || epoch === place.epoch) && from <= place.offset && place.offset <= to,
  )
}
