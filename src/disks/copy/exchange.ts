import { basename, dirname, join } from 'node:path'
import { makeFolder } from '../../lib/files/make-folder.js'
import { syncFolder } from '../../lib/files/sync-folder.js'
import { errorText } from '../../lib/text/error-text.js'
import type { HeldDirs } from './held-dirs.js'
import { entryPath, type JournalEntry, writeEntry } from './journal.js'
import { lowerCheckpoints, writeOffsets } from './offsets.js'
import { machineOf, type WriteOptions } from './owned-files.js'
import type { TargetFolder } from './replica-folder.js'

/**
 * What the copy of one partition, or its undo, works with. The target broker is kept from starting meanwhile. `folder`
 * is the copy's folder on this machine, which has the journal.
 */
export interface CopyContext extends HeldDirs {
  readonly folder: string
  readonly now: () => Date
  /** Reports progress. @throws if the run was asked to stop */
  readonly advance: (bytes: number) => void
}

/** A write failed after the journal announced an exchange. */
export class UnfinishedExchange extends Error {
  override readonly name = 'UnfinishedExchange'
}

export function stagedPath(context: CopyContext, target: TargetFolder): string {
  return join(context.scratchOf(target.dir.path), 'log')
}

/** Writes the replacement of the target's log into the scratch directory, where Kafka does not see it. */
export async function stageLog<T>(
  context: CopyContext,
  target: TargetFolder,
  fill: (writing: WriteOptions, folder: string) => Promise<T>,
): Promise<T> {
  const [path, owner] = [stagedPath(context, target), await context.disks.stat(target.path)]
  const machine = machineOf(context.disks, path)
  await machine.makeDir(path, owner)
  const filled = await fill({ ...context, owner }, path)
  await machine.sync(path)
  return filled
}

/**
 * Swaps the staged log with the target's log.
 *
 * A kill can leave either log in place, so each checkpoint is first set to the lower of its two values. Example: the
 * old log has recovery point 40, and the copy needs 0. If 40 stayed, Kafka could trust the copy's first 40 offsets
 * without recovering them.
 * @throws UnfinishedExchange
 */
export async function exchangeLogs(
  context: CopyContext,
  target: TargetFolder,
  entry: JournalEntry,
  state: 'copied' | 'undone',
): Promise<void> {
  const [dir, scratch] = [target.dir.path, context.scratchOf(target.dir.path)]
  const machine = machineOf(context.disks, dir)
  makeFolder(dirname(entryPath(context.folder, entry)))
  await syncFolder(context.folder)
  context.advance(0)
  await context.confirm(dir)
  return unfinishedOnError(async () => {
    await journalState(context, entry, state === 'copied' ? 'copying' : 'undoing')
    await writeOffsets(
      context.disks,
      dir,
      basename(target.path),
      lowerCheckpoints(entry.displaced.offsets, entry.copied.offsets),
      scratch,
    )
    await context.confirm(dir)
    await machine.exchange(target.path, stagedPath(context, target))
    await machine.sync(scratch)
    await machine.sync(dir)
    await finishExchange(context, target, entry, state)
  })
}

/** Finishes an exchange, including that of a killed run, by writing the checkpoints of the log that is in place. */
export function finishExchange(
  context: CopyContext,
  target: TargetFolder,
  entry: JournalEntry,
  state: 'copied' | 'undone',
): Promise<void> {
  return unfinishedOnError(async () => {
    const { offsets } = state === 'copied' ? entry.copied : entry.displaced
    await writeOffsets(
      context.disks,
      target.dir.path,
      basename(target.path),
      offsets,
      context.scratchOf(target.dir.path),
    )
    await journalState(context, entry, state)
  })
}

function journalState(context: CopyContext, entry: JournalEntry, state: JournalEntry['state']): Promise<void> {
  return writeEntry(context.folder, { ...entry, state, changedAt: context.now().toISOString() })
}

function unfinishedOnError(write: () => Promise<void>): Promise<void> {
  return write().catch((error: unknown) => {
    if (error instanceof UnfinishedExchange) throw error
    throw new UnfinishedExchange(`${errorText(error)}. Fix that and run this again before the broker starts`)
  })
}
