import { rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { makeFolder } from '../../lib/files/make-folder.js'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { errorText } from '../../lib/text/error-text.js'
import type { ScratchOf } from './held-dirs.js'
import { type JournalEntry, writeEntry } from './journal.js'
import { lowerOf, writeOffsets } from './offsets.js'
import { createFor, type Ownership, type PlannedFile, type WrittenFile, writeVerified } from './owned-files.js'
import type { TargetFolder } from './replica-folder.js'
import { systemCalls } from './system-calls.js'

/** What the work on one partition gets from its run. */
export interface Workplace {
  readonly folder: string
  readonly scratchOf: ScratchOf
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
export async function stage(
  place: Workplace,
  target: TargetFolder,
  files: readonly PlannedFile[],
): Promise<WrittenFile[]> {
  const [path, owner] = [stagedPath(place, target), await stat(target.path)]
  await createFor(owner, 'directory', path)
  return writeAll(place, files, path, owner)
}

/** Copies the target's log whole to `path` in the folder. */
export async function keep(place: Workplace, target: TargetFolder, path: string): Promise<WrittenFile[]> {
  await rm(path, { recursive: true, force: true })
  makeFolder(path)
  const written = await writeAll(place, target.files, path, null)
  await syncFolder(dirname(path))
  await syncFolder(place.folder)
  return written
}

async function writeAll(
  place: Workplace,
  files: readonly PlannedFile[],
  folder: string,
  owner: Ownership | null,
): Promise<WrittenFile[]> {
  const written: WrittenFile[] = []
  for (const file of files) written.push(await writeVerified(file, join(folder, file.name), owner, place.advance))
  await syncFolder(folder)
  return written
}

/**
 * Puts the staged log in the place of the target's. The checkpoints suit both logs while either may be in place.
 * @throws UnfinishedExchange
 */
export function exchange(
  place: Workplace,
  target: TargetFolder,
  entry: JournalEntry,
  state: 'copied' | 'undone',
): Promise<void> {
  return unfinishedOnError(async () => {
    await journal(place, entry, state === 'copied' ? 'copying' : 'undoing')
    const [dir, scratch] = [target.dir.path, place.scratchOf(target.dir.path)]
    await writeOffsets(dir, basename(target.path), lowerOf(entry.displaced.offsets, entry.copied.offsets), scratch)
    systemCalls().exchange(target.path, stagedPath(place, target))
    await syncFolder(scratch)
    await syncFolder(dir)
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
    await writeOffsets(target.dir.path, basename(target.path), offsets, place.scratchOf(target.dir.path))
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
