import { SharedLists } from '../../lib/shared-lists.js'
import { UNKNOWN_LOSS_CAUSES, type UnknownLoss } from '../cluster/replica-log.js'

// An unknown loss names a replica that may hold, or have held, more records than were counted, and says why.

export function isDiskLost({ cause }: UnknownLoss): boolean {
  return cause === 'diskLost'
}

/** Whether the log still exists, so that a later step may find more records in it. */
export function mayYieldRecords(loss: UnknownLoss): boolean {
  return !isDiskLost(loss)
}

/** Whether reading the log would make its loss known. That does not help if it is lost, damaged or without epochs. */
export function canReadingSettle({ cause }: UnknownLoss): boolean {
  return cause === 'unread' || cause === 'maybeEmptied' || cause === 'maybeShortened'
}

/** Each broker once, ascending. */
export function brokersOf(losses: readonly UnknownLoss[]): number[] {
  return [...new Set(losses.map(({ broker }) => broker))].sort((a, b) => a - b)
}

const lists = new SharedLists<UnknownLoss>(
  ({ broker, cause }) => broker * UNKNOWN_LOSS_CAUSES.length + UNKNOWN_LOSS_CAUSES.indexOf(cause),
)

/** The one object for all lists of these losses, since most partitions of an outage have the same. */
export function sharedLosses(losses: readonly UnknownLoss[]): readonly UnknownLoss[] {
  return lists.of(losses)
}
