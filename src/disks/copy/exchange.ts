import { basename, dirname, join } from 'node:path'
import { makeFolder } from '../../lib/files/make-folder.js'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { errorText } from '../../lib/text/error-text.js'
import type { HeldDirs } from './held-dirs.js'
import { entryPath, type JournalEntry, writeEntry } from './journal.js'
import { lowerOf, writeOffsets } from './offsets.js'
import { machineOf, type Writing } from './owned-files.js'
import type { TargetFolder } from './replica-folder.js'

/** What the work on one partition gets from its run. */
export interface Workplace extends HeldDirs {
  readonly folder: string
  readonly now: () => Date
  /** Reports progress. @throws if the run was asked to stop */
  readonly advance: (bytes: number) => void
}

/** A write failed after the journal announced an exchange. */
export class UnfinishedExchange extends Error {
  override readonly name = 'UnfinishedExchange'
}

export function stagedPath(place: Workplace, target: TargetFolder): string {
  return join(place.scratchOf(target.dir.path), 'log')
}

/** Writes the log that is to replace the target's, where Kafka does not see it. */
export async function stage<T>(
  place: Workplace,
  target: TargetFolder,
  fill: (writing: Writing, folder: string) => Promise<T>,
): Promise<T> {
  const [path, owner] = [stagedPath(place, target), await place.disks.stat(target.path)]
  const machine = machineOf(place.disks, path)
  await machine.makeDir(path, owner)
  const filled = await fill({ ...place, owner }, path)
  await machine.sync(path)
  return filled
}

/**
 * Puts the staged log in the place of the target's. The checkpoints suit both logs while either may be in place.
 * @throws UnfinishedExchange
 */
export async function exchange(
  place: Workplace,
  target: TargetFolder,
  entry: JournalEntry,
  state: 'copied' | 'undone',
): Promise<void> {
  const [dir, scratch] = [target.dir.path, place.scratchOf(target.dir.path)]
  const machine = machineOf(place.disks, dir)
  makeFolder(dirname(entryPath(place.folder, entry)))
  await syncFolder(place.folder)
  place.advance(0)
  await place.confirm(dir)
  return unfinishedOnError(async () => {
    await journal(place, entry, state === 'copied' ? 'copying' : 'undoing')
    await writeOffsets(
      place.disks,
      dir,
      basename(target.path),
      lowerOf(entry.displaced.offsets, entry.copied.offsets),
      scratch,
    )
    await place.confirm(dir)
    await machine.exchange(target.path, stagedPath(place, target))
    await machine.sync(scratch)
    await machine.sync(dir)
    await settle(place, target, entry, state)
  })
}

/** Ends an exchange, also that of a killed run: writes the checkpoints of the log that is in place. */
export function settle(
  place: Workplace,
  target: TargetFolder,
  entry: JournalEntry,
  state: 'copied' | 'undone',
): Promise<void> {
  return unfinishedOnError(async () => {
    const { offsets } = state === 'copied' ? entry.copied : entry.displaced
    await writeOffsets(place.disks, target.dir.path, basename(target.path), offsets, place.scratchOf(target.dir.path))
    await journal(place, entry, state)
  })
}

function journal(place: Workplace, entry: JournalEntry, state: JournalEntry['state']): Promise<void> {
  return writeEntry(place.folder, { ...entry, state, changedAt: place.now().toISOString() })
}

function unfinishedOnError(write: () => Promise<void>): Promise<void> {
  return write().catch((error: unknown) => {
    if (error instanceof UnfinishedExchange) throw error
    throw new UnfinishedExchange(`${errorText(error)}. Fix that and run this again before the broker starts`)
  })
}
