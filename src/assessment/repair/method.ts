import { mayHaveRole, onlyCopies } from './affected-partitions.js'
import { hasFailed } from './contents.js'
import type { RepairFacts } from './facts.js'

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

/** The method that a repair uses, why, and what it was before where facts have changed it. */
export interface TakenMethod {
  readonly method: RepairMethod
  readonly reason: MethodReason
  /** The method before; null: facts have not changed it. */
  readonly changedFrom: RepairMethod | null
}

export type MethodFacts = Pick<
  RepairFacts,
  'affected' | 'phase' | 'held' | 'seenEmptiedAt' | 'unreadOnDisk' | 'directory'
>

/** Less than this share left counts as full: it was seen some time before it failed. */
const FULL = 0.02

/**
 * Which method to take: the old directory stays where it may hold what no other replica has, and where it was only full; else a new disk, as it keeps the
 * broker's capacity. After it has happened: the one that was used. Pure.
 */
function adviseMethod(facts: MethodFacts): Omit<TakenMethod, 'changedFrom'> {
  const { affected, phase, held, seenEmptiedAt, unreadOnDisk, directory } = facts
  const roomSeen = directory.recorded?.room ?? null
  if (directory.standing.kind === 'missing') return { method: 'remove', reason: 'gone' }
  if (seenEmptiedAt !== null || phase === 'emptyBack') return { method: 'replace', reason: 'emptied' }
  if (phase !== 'failed' && phase !== 'away') return { method: 'replace', reason: 'returned' }
  if (onlyCopies(affected).length > 0) return { method: 'keep', reason: 'onlyCopies' }
  // A broker that is only away has its old disks until someone says otherwise.
  if (!hasFailed(held)) return { method: 'keep', reason: 'notSeenToFail' }
  // What was acknowledged while its broker had a role may be on it alone.
  if (affected.some(mayHaveRole)) return { method: 'keep', reason: 'ledLast' }
  // A start with the old directory would delete it.
  if (unreadOnDisk.length > 0) return { method: 'replace', reason: 'unread' }
  if (roomSeen !== null && roomSeen.usableBytes < roomSeen.totalBytes * FULL) return { method: 'keep', reason: 'full' }
  return { method: 'replace', reason: 'failed' }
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

/** keep: the cause is removed, the old directory stays as it is. replace: an empty disk in its place. remove: taken out of log.dirs. */
export type RepairMethod = 'keep' | 'replace' | 'remove'

export const REPAIR_METHODS: readonly RepairMethod[] = ['keep', 'replace', 'remove']
