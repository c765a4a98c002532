/**
 * What a recovery can cost, the heaviest first. Logs that were compared count in offsets. A log that was not read
 * counts as one partition, or as half of one where the risk is smaller or depends on the kind of a stop.
 */
const HARMS = [
  /** Partitions: an empty log leads, and an unread log is truncated unsaved. */
  'wiped',
  /** Committed offsets that are truncated unsaved. */
  'lost',
  /** Partitions: a log that is or may be empty leads, and a whole log has to be saved first. */
  'replaced',
  /** Partitions: an unread log that probably has more committed records is truncated unsaved. */
  'passedOver',
  /** Committed offsets that leave the log of an internal topic, whose records cannot be replayed. */
  'internalMoved',
  /** Committed offsets that leave the log, and return at new offsets if they are saved. */
  'moved',
  /** Partitions: the same, with a leader whose log is not read yet. */
  'mayMove',
  /** Partitions: the leader may have lost unflushed records, and a log that may have them is truncated unsaved. */
  'unflushed',
  /** Uncommitted offsets that are truncated unsaved. */
  'tailLost',
  /** Partitions: the last leader's uncommitted records, if it has any, are truncated unsaved. */
  'tailUnread',
  /** Uncommitted offsets that leave the log. */
  'tailMoved',
  /** Partitions: a log that should hold nothing more is not compared, superseded records move, or a mishap could wipe. */
  'remote',
  'elections',
] as const

export type Harm = (typeof HARMS)[number]

/** One amount for each harm, in their order. */
export type Cost = readonly number[]

export const FREE: Cost = HARMS.map(() => 0)

export function costOf(amounts: Partial<Record<Harm, number>>): Cost {
  return HARMS.map((harm) => amounts[harm] ?? 0)
}

/** The heaviest harm of a cost. Null: it is free. */
export function worstOf(cost: Cost): { readonly harm: Harm; readonly amount: number } | null {
  const index = cost.findIndex((amount) => amount !== 0)
  const [harm, amount] = [HARMS[index], cost[index]]
  return harm === undefined || amount === undefined ? null : { harm, amount }
}

const MOVED = (['internalMoved', 'moved', 'tailMoved'] as const).map((harm) => HARMS.indexOf(harm))

/** The offsets that are known to leave the log. */
export function movedIn(cost: Cost): number {
  return Math.ceil(MOVED.reduce((sum, index) => sum + (cost[index] ?? 0), 0))
}

export function plus(cost: Cost, other: Cost, times = 1): Cost {
  return cost.map((amount, index) => amount + times * (other[index] ?? 0))
}

/** Whether `cost` is less than `other`, by the harms down to `lightest`. */
export function isCheaper(cost: Cost, other: Cost, lightest: Harm = 'elections'): boolean {
  const first = cost.findIndex((amount, index) => amount !== other[index])
  return first >= 0 && first <= HARMS.indexOf(lightest) && (cost[first] ?? 0) < (other[first] ?? 0)
}
