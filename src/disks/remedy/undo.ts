import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { RefusedError } from '../../lib/refused.js'
import { isHeld, releaseHold, throughHold, withHold } from '../copy/held-dirs.js'
import { ownerWords } from '../copy/host-machine.js'
import { type BrokerDirs, runningRefusal } from '../copy/request.js'
import { isInUse } from '../log-dir/broker-lock.js'
import type { Change } from './changes.js'
import {
  draftsLeft,
  exists,
  hasText,
  isNewFile,
  makeInnerAsides,
  performChanges,
  refuseRunningController,
  removeDrafts,
  type WorkOf,
} from './disk-changes.js'
import {
  asideFolder,
  asidePath,
  lastBrokerRunTime,
  lastVoteTime,
  type RemedyJournal,
  stagingOf,
  voteFileOf,
} from './journal.js'

// Undoes a remedy, which is a journalled list of changes to a stopped broker's files. The journal does not say how far
// the remedy came, so each change is looked for on the disk. A hold keeps the broker from starting meanwhile, by
// replacing its meta.properties, and `throughHold` shows the broker's own file under that name.

function isWritten(change: Change): boolean {
  return isNewFile(change) || change.kind === 'install'
}

/**
 * Lists the changes that are still in effect on the disk, last first. It only reads.
 * @throws RefusedError if the broker runs or has run since, so that its logs may have grown, or if an original is
 * missing
 */
export async function changesToUndo(onHost: Disks, journal: RemedyJournal): Promise<Change[]> {
  const disks = throughHold(onHost)
  const { broker, dirs, votes = {}, changes } = journal
  await refuseRunningController(disks, broker, changes)
  for (const [dir, before] of Object.entries(dirs)) {
    if (await isInUse(disks, dir)) throw runningRefusal(broker, dir)
    const [run, vote] = [await lastBrokerRunTime(disks, dir), await lastVoteTime(disks, dir)]
    const isVoteNew = votes[dir] !== undefined && vote !== null && vote !== votes[dir]
    const hasVoted = isVoteNew && !(await isAsWritten(disks, changes, voteFileOf(dir)))
    if ((run === null || run === before) && !hasVoted) continue
    const kept = asideFolder(journal, dir)
    throw new RefusedError(
      'step',
      `Node ${broker} has run since the remedy, so an undo could lose records. What was moved is in ${kept}.`,
    )
  }
  // The folders of moved files are not under a hold, so `throughHold` would misread a meta.properties in them.
  const isMovedOut = (path: string): Promise<boolean> => exists(onHost, asidePath(journal, path))
  const isMade = async (change: Change): Promise<boolean> => {
    const { path } = change
    if (change.kind === 'aside') return isMovedOut(path)
    if (change.kind === 'install') return change.replaces ? isMovedOut(path) : exists(disks, path)
    if (change.kind === 'rename') return !(await exists(disks, path)) && exists(disks, change.to)
    if (change.kind === 'write') return hasText(disks, path, change.text)
    if (change.kind === 'cut') return (await disks.stat(path).catch(unusable))?.size === change.bytes
    if (change.kind === 'tail') return exists(disks, path)
    if (change.kind === 'release') return false
    // What remains is a change of owner. It also counts if the file is missing, because the undo moves it back first.
    const found = await disks.stat(path).catch(unusable)
    return (['uid', 'gid', 'mode'] as const).some((key) => found?.[key] !== change.before[key])
  }
  const made = await Promise.all(changes.map(isMade))
  const inPlace = changes.filter((_, index) => made[index])
  await refuseMissingOriginals(disks, journal, new Set(inPlace))
  return inPlace.reverse()
}

/** Whether the remedy has written this file, and it still has that text. */
async function isAsWritten(disks: Disks, changes: readonly Change[], path: string): Promise<boolean> {
  const written = changes.find((change) => change.kind === 'write' && change.path === path)
  return written?.kind === 'write' && hasText(disks, path, written.text)
}

/**
 * An original that is not among the moved files must be in its own place, as after an interrupted remedy or undo. If
 * that place is empty or has the replacement, the original is missing. Example: a remedy of format 2 moved it beside
 * the root of a volume, into a helper container that no longer exists.
 */
async function refuseMissingOriginals(disks: Disks, journal: RemedyJournal, made: ReadonlySet<Change>): Promise<void> {
  const replaced = new Set(
    [...made].flatMap((one) => (one.kind === 'rename' ? one.to : isNewFile(one) ? one.path : [])),
  )
  const unmoved = journal.changes.filter((change) => change.kind === 'aside' && !made.has(change))
  const areKept = await Promise.all(unmoved.map(({ path }) => !replaced.has(path) && exists(disks, path)))
  const missing = unmoved[areKept.indexOf(false)]?.path
  if (missing === undefined) return
  throw new RefusedError(
    'step',
    `The original of ${missing} is missing, so nothing was changed. Restore ${pathOnHost(asidePath(journal, missing))}, or run the undo in the container that made the remedy.`,
  )
}

/** Whether an interrupted remedy or undo has left its hold, or a file that it was writing. It only reads. */
export async function isInterrupted(disks: Disks, journal: RemedyJournal): Promise<boolean> {
  return (await isHeld(disks, Object.keys(journal.dirs))) || (await draftsLeft(disks, journal)).length > 0
}

/**
 * Reverses the changes that are still in effect. A file that the remedy wrote is moved out, not deleted.
 * @returns null, or one line about the first failure
 */
export async function undoRemedy(disks: Disks, journal: RemedyJournal): Promise<string | null> {
  const undo: WorkOf<Change> = (change, path) => {
    if (change.kind === 'own') return ['own_files', [path], ownerWords(change.before)]
    if (change.kind === 'rename') return ['move_path', [change.to, path]]
    const written = asidePath(journal, change.path, 'written')
    if (change.kind === 'install' && change.replaces) {
      const { waiting } = stagingOf(journal, path)
      return {
        inTurn: [
          ['move_out', [path, waiting]],
          ['move_path', [asidePath(journal, path), path]],
          ['move_out', [waiting, written]],
        ],
      }
    }
    return isWritten(change)
      ? ['move_out', [path, written]]
      : ['move_back', [asidePath(journal, change.path), path, written]]
  }
  const target = async (): Promise<BrokerDirs> => {
    const dirs = Object.keys(journal.dirs)
    const found = await Promise.all(dirs.map((dir) => exists(disks, dir)))
    return { broker: journal.broker, dirs: dirs.filter((_, index) => found[index]) }
  }
  // A remedy of format 1 could move a whole directory out, with its hold. That hold can end only after its return.
  const before = await target()
  const problem = await withHold(disks, before, async (held) => {
    const made = await changesToUndo(disks, journal)
    const failed =
      (await makeInnerAsides(held, journal, made.filter(isWritten))) ??
      (await performChanges(held, journal, made, undo))
    if (failed === null) await removeDrafts(disks, journal)
    return failed
  })
  const after = await target()
  if (after.dirs.length > before.dirs.length) await releaseHold(disks, after)
  return problem
}
