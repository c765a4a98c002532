/** Records of a salvage that are not produced, counted by the reason. */
export interface LeftOut {
  /** Control records: they end transactions, and hold no data. */
  markers: number
  /** Of transactions that were aborted, or whose end was not saved. */
  uncommitted: number
  /** The leader has them at their old place: no election has cut them. */
  notCut: number
  /** Their producer sent them again, to another leader. */
  sentAgain: number
  /** Saved of several replicas: the same epoch and offset. */
  savedTwice: number
  /** Compacted topics: the topic has this key now, and its value is newer. */
  keyPresent: number
  /** Compacted topics: an open transaction has written the key since. */
  keyInTransaction: number
  /** Compacted topics: the key is absent, and the log cleaner may have removed its tombstone. */
  keyMaybeDeleted: number
  /** Below the leader's log start offset: retention or DeleteRecords has removed these offsets. */
  belowLogStart: number
  /** Compacted topics take no record without a key. */
  withoutKey: number
  /** Their producer wrote what does not decode. */
  unreadable: number
}

export function nothingLeftOut(): LeftOut {
  return {
    markers: 0,
    uncommitted: 0,
    notCut: 0,
    sentAgain: 0,
    savedTwice: 0,
    keyPresent: 0,
    keyInTransaction: 0,
    keyMaybeDeleted: 0,
    belowLogStart: 0,
    withoutKey: 0,
    unreadable: 0,
  }
}

export function addLeftOut(to: LeftOut, more: Readonly<LeftOut>): void {
  for (const key of Object.keys(more) as (keyof LeftOut)[]) to[key] += more[key]
}
