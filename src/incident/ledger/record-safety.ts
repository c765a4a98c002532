import { type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'

/**
 * Why a log may hold more records than are known.
 * - mayHoldMore: there is a sign of that. For example, its replica led last, or an unclean election has passed it over.
 * - notCompared: there is no such sign, and no proof of the opposite. An election before the incident leaves no sign.
 */
export type UnreadCause = 'mayHoldMore' | 'notCompared'

/** The records that a truncation removes. No field has a default, so that a missing fact cannot read as "nothing". */
export interface RecordsAtStake {
  /** The offsets that were read, and that the leader lacks. */
  readonly known: readonly OffsetRange[]
  /** Null only if `known` is proven to be complete. */
  readonly unread: UnreadCause | null
  readonly saved: readonly OffsetRange[]
  /** 'all' includes the records that were never read. */
  readonly givenUp: readonly OffsetRange[] | 'all'
}

/** What becomes of the records at stake. `unsaved` records are known, and neither saved nor given up. */
export type RecordSafety =
  | { readonly kind: 'safe' | 'saved' | 'givenUp' }
  | { readonly kind: 'unsaved'; readonly ranges: readonly OffsetRange[] }
  | { readonly kind: 'notRead'; readonly cause: UnreadCause }

/**
 * Decides what becomes of the records that a truncation removes. The start check, the questions about disks, the dry
 * run, the incident summary and the exit code all rest on this rule.
 *
 * The worst part of the records decides. Example: broker 3 was seen with offsets 100-299, which its leader lacks. They
 * are 'unsaved' until a salvage holds all of them, and then 'saved'. If the broker took more writes after it was seen,
 * they are 'notRead' instead. Only a log that is known to lose no record is 'safe'.
 */
export function safetyOf({ known, unread, saved, givenUp }: RecordsAtStake): RecordSafety {
  const notSaved = withoutRanges(known, saved)
  if (notSaved.length === 0 && unread === null) return { kind: known.length === 0 ? 'safe' : 'saved' }
  if (givenUp === 'all') return { kind: 'givenUp' }
  const ranges = withoutRanges(notSaved, givenUp)
  if (ranges.length > 0) return { kind: 'unsaved', ranges }
  return unread === null ? { kind: 'givenUp' } : { kind: 'notRead', cause: unread }
}

/**
 * Whether the truncation has to wait until the records are saved or given up. A log that was merely not compared holds
 * nothing back, because every ordinary restart has such logs. The steps name it, and offer to read it.
 */
export function forbidsTruncation(safety: RecordSafety): boolean {
  switch (safety.kind) {
    case 'safe':
    case 'saved':
    case 'givenUp':
      return false
    case 'unsaved':
      return true
    case 'notRead':
      return safety.cause === 'mayHoldMore'
  }
}
