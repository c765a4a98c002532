import type { Room } from '../../incident/seen-placements.js'
import { type AffectedPartition, rolesUnknown } from './affected-partitions.js'
import { onlyCopies, type RepairMethod, type StepsInput, unreadOnOldDisk } from './repair-step.js'

/**
 * Why a way is taken. operator: it was named. gone: the directory is out of log.dirs already. emptied: its log was seen empty, so there is no old
 * directory to keep. onlyCopies: no other replica has some of it. ledLast: some of it has no leader and names this broker in a role, so that others may
 * lack records. unread: others were elected without its log, which may hold more. full: it had hardly any room left when it was seen last. notSeenToFail: its broker is only away. failed: it failed, and others have
 * all of it. returned: it is back, or not reported.
 */
type MethodReason =
  | 'operator'
  | 'gone'
  | 'emptied'
  | 'onlyCopies'
  | 'ledLast'
  | 'unread'
  | 'full'
  | 'notSeenToFail'
  | 'failed'
  | 'returned'

export interface AdvisedMethod {
  readonly method: RepairMethod
  readonly reason: Exclude<MethodReason, 'operator'>
}

/** The method that a repair uses, why, and what it was before where facts have changed it. */
export interface TakenMethod {
  readonly method: RepairMethod
  readonly reason: MethodReason
  /** The method before; null: facts have not changed it. */
  readonly changedFrom: RepairMethod | null
}

export type MethodFacts = Pick<StepsInput, 'affected' | 'phase' | 'held' | 'seenEmptiedAt' | 'unreadDisks'> & {
  /** The directory is not among the broker's any more. */
  readonly gone: boolean
  /** What room it had when it was last seen as good. Null: not known. */
  readonly roomSeen: Room | null
}

/** Less than this share left counts as full: it was seen some time before it failed. */
const FULL = 0.02

/**
 * Which method to take: the old directory stays where it may hold what no other replica has, and where it was only full; else a new disk, as it keeps the
 * broker's capacity. After it has happened: the one that was used. Pure.
 */
export function adviseMethod(facts: MethodFacts): AdvisedMethod {
  const { affected, phase, held, seenEmptiedAt, gone, roomSeen } = facts
  if (gone) return { method: 'remove', reason: 'gone' }
  if (seenEmptiedAt !== null || phase === 'emptyBack') return { method: 'replace', reason: 'emptied' }
  if (phase !== 'failed' && phase !== 'away') return { method: 'replace', reason: 'returned' }
  if (onlyCopies(affected).length > 0) return { method: 'keep', reason: 'onlyCopies' }
  // A broker that is only away has its old disks until someone says otherwise.
  const failed = held.source === 'noted' || held.source === 'derived'
  if (!failed) return { method: 'keep', reason: 'notSeenToFail' }
  if (affected.some(ledLast)) return { method: 'keep', reason: 'ledLast' }
  // A start with the old directory would delete it.
  if (unreadOnOldDisk(facts).length > 0) return { method: 'replace', reason: 'unread' }
  if (roomSeen !== null && roomSeen.usableBytes < roomSeen.totalBytes * FULL) return { method: 'keep', reason: 'full' }
  return { method: 'replace', reason: 'failed' }
}

/** What was acknowledged while its broker led or was in sync may be on it alone. A role that was not reported may be its own. */
function ledLast({ kind, namedIn, state }: AffectedPartition): boolean {
  return kind === 'leaderless' && (namedIn.length > 0 || rolesUnknown(state))
}

/** The facts that may change a way that was taken for the reason named. All others leave it: they come from the repair itself. */
const CHANGES: Readonly<Record<MethodReason, ReadonlySet<MethodReason>>> = {
  operator: new Set(),
  gone: new Set(),
  emptied: new Set(['gone']),
  onlyCopies: new Set(['gone', 'emptied']),
  ledLast: new Set(['gone', 'emptied', 'onlyCopies', 'unread']),
  unread: new Set(['gone', 'emptied', 'onlyCopies', 'ledLast']),
  full: new Set(['gone', 'emptied', 'onlyCopies', 'ledLast', 'unread']),
  notSeenToFail: new Set(['gone', 'emptied', 'onlyCopies', 'ledLast', 'unread', 'full', 'failed']),
  failed: new Set(['gone', 'emptied', 'onlyCopies', 'ledLast', 'unread']),
  returned: new Set(['gone', 'emptied', 'onlyCopies', 'ledLast', 'unread', 'full', 'failed', 'notSeenToFail']),
}

/** `chosen`: named by the operator; null: it was not. `before`: as it was taken at the reading before; null: this is the first. Pure. */
export function takeMethod(chosen: RepairMethod | null, before: TakenMethod | null, facts: MethodFacts): TakenMethod {
  const advised = adviseMethod(facts)
  // A log that is empty at this moment is not the old disk, whatever was said before.
  const refused = chosen === 'keep' && facts.phase === 'emptyBack'
  if (chosen !== null && !refused) return { method: chosen, reason: 'operator', changedFrom: null }
  const last = before ?? (refused ? { method: 'keep' as const, reason: 'operator' as const, changedFrom: null } : null)
  if (last === null) return { ...advised, changedFrom: null }
  if (!refused && !CHANGES[last.reason].has(advised.reason)) return last
  return { ...advised, changedFrom: last.method === advised.method ? last.changedFrom : last.method }
}

/** Why, in words. `at`: when its log was seen empty, in words; null: it was not. */
export function methodReasonText({ reason }: TakenMethod, at: string | null): string {
  return {
    operator: 'your choice',
    gone: 'the directory is out of log.dirs already',
    emptied: `its log was seen empty${at === null ? '' : ` at ${at}`}: that is not the old disk`,
    onlyCopies: 'this disk has the only copy of some partitions',
    ledLast: 'try to fix this disk before replacing it: it may hold the newest records',
    unread: 'keep the old disk unchanged: an election left it unread, so it may hold records that no other replica has',
    full: 'the directory was nearly full when last seen, so the disk may be good',
    notSeenToFail: 'the directory was not seen to fail; its broker is down',
    failed: 'the disk failed, and is not known to hold the only copy of anything',
    returned: 'how the directory came back is unknown',
  }[reason]
}
