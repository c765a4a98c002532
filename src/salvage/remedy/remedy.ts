import { dirname, join, relative } from 'node:path'
import { z } from 'zod'
import { startFaultSchema } from '../../incident/start-faults.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { type Held, isHeld, releaseHold, throughHold, withHold } from '../copy/held-dirs.js'
import { type HostMachine, hostMachine } from '../copy/host-machine.js'
import { writeText } from '../copy/owned-files.js'
import { type BrokerDirs, runningRefusal } from '../copy/request.js'
import { HostError, readEnd, unusable } from '../files/files.js'
import type { Disks } from '../files/hosts.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { HELD_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { readJournal, startJournal } from '../sealed-file.js'
import { type Change, changeSchema, changeWords, draftOf } from './changes.js'

const JOURNAL = 'remedy.json'

const journalSchema = z
  .strictObject({
    format: z.literal([1, 2], 'is another format: use the version of this program that applied the remedy'),
    clusterId: z.string(),
    broker: z.int().min(0),
    /** Names the folders beside the log directories that take what is moved out. */
    name: z.string().regex(/^\w[\w-]*$/, 'is not the name of a folder'),
    /** By log directory: `lastRunOf` before the remedy. */
    dirs: z.record(z.string(), z.number().nullable()),
    /** By log directory: its path without links. Format 1 moved files beside the link. */
    realDirs: z.record(z.string(), z.string().regex(/^broker-\d+:\//)).exactOptional(),
    changes: z.array(changeSchema),
    /** What they remedy, and an undo brings back. */
    faults: z.array(startFaultSchema),
  })
  .refine(
    ({ dirs, changes }) =>
      changes
        .flatMap((change) => [change.path, ...(change.kind === 'rename' ? [change.to] : [])])
        .every((path) => !path.split('/').includes('..') && dirsAbove(dirs, path).length > 0),
    'has a change outside its log directories',
  )

/** Written whole before the first change. The disk itself shows how far a run came, so it is never updated. */
export type RemedyJournal = z.output<typeof journalSchema>

export interface Remedy extends Pick<RemedyJournal, 'clusterId' | 'broker' | 'name' | 'faults'> {
  /** By log directory: its path without links. */
  readonly dirs: ReadonlyMap<string, string>
  readonly changes: readonly Change[]
}

function dirsAbove(dirs: object, path: string): string[] {
  return Object.keys(dirs).filter((dir) => `${path}/`.startsWith(`${dir}/`))
}

/** Of two nested directories the inner one has the file. Format 1 took the first. */
function dirOf({ dirs, format }: RemedyJournal, path: string): string {
  const above = dirsAbove(dirs, path)
  return (format === 1 ? above[0] : above.sort().at(-1)) ?? dirname(path)
}

/** The folder that takes what remedies move out of a log directory. `realDir` has no links, so a move is a rename. */
export function asideOf(realDir: string): string {
  return `${realDir}.aside`
}

function asidePath(journal: RemedyJournal, path: string, part: 'moved' | 'written' = 'moved'): string {
  const dir = dirOf(journal, path)
  return join(asideOf(journal.realDirs?.[dir] ?? dir), journal.name, part, relative(pathOnHost(dir), pathOnHost(path)))
}

/** Changes when a broker has run on the directory, which rewrites this checkpoint. Null: there is none. */
async function lastRunOf(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(join(dir, 'replication-offset-checkpoint')).catch(unusable))?.modifiedAt ?? null
}

/**
 * Journals the changes in a new folder of this machine, and makes them in order. Each new file is complete before the
 * first file is moved, so a full disk changes nothing, and a cut at any point leaves a disk that the checks recognise.
 * @returns one line about the change that failed, after which none was tried. Null: all were made.
 * @throws RefusedError, with nothing changed; HostError
 */
export async function applyRemedy(
  held: Held,
  { dirs, changes, ...rest }: Remedy,
  folder: string,
  onProgress: (done: number) => void,
): Promise<string | null> {
  const { disks } = held
  const runs = await Promise.all([...dirs.keys()].map(async (dir) => [dir, await lastRunOf(disks, dir)] as const))
  const places = { dirs: Object.fromEntries(runs), realDirs: Object.fromEntries(dirs) }
  const journal: RemedyJournal = { format: 2, ...rest, ...places, changes: [...changes] }
  await startJournal(folder, JOURNAL, journal)
  const unprepared = await eachChange(held, journal, changes.filter(isNewFile), async (change, path, machine) => {
    const draft = draftOf(change.path, journal.name)
    if (change.kind === 'write') await writeText({ disks, owner: change.owner }, draft, change.text)
    if (change.kind === 'cut') await machine.copyHead(path, draft, change.bytes, change.owner)
  })
  const problem =
    unprepared ??
    (await eachChange(held, journal, changes, async (change, path, machine, index) => {
      if (change.kind === 'aside') await moveOut(machine, path, asidePath(journal, change.path))
      else if (change.kind === 'rename') await machine.move(path, change.to)
      else if (change.kind === 'own') await machine.own(path, change.owner)
      else if (isNewFile(change)) await machine.move(draftOf(change.path, journal.name), path)
      onProgress(index + 1)
    }))
  if (unprepared !== null) await removeDrafts(disks, journal)
  return problem
}

function isNewFile({ kind }: Change): boolean {
  return kind === 'write' || kind === 'cut'
}

async function draftsLeft(disks: Disks, { changes, name }: RemedyJournal): Promise<string[]> {
  const drafts = changes.filter(isNewFile).map(({ path }) => draftOf(path, name))
  const found = await Promise.all(drafts.map((path) => exists(disks, path)))
  return drafts.filter((_, index) => found[index])
}

async function removeDrafts(disks: Disks, journal: RemedyJournal): Promise<void> {
  for (const path of await draftsLeft(disks, journal)) await hostMachine(disks, journal.broker).remove(path)
}

async function exists(disks: Disks, path: string): Promise<boolean> {
  return (await disks.stat(path).catch(unusable)) !== null
}

async function moveOut(machine: HostMachine, path: string, to: string): Promise<void> {
  await machine.makeDir(dirname(to), null)
  await machine.move(path, to)
}

/** `make` gets the path that the file has during the hold. */
async function eachChange(
  { disks, confirm }: Held,
  journal: RemedyJournal,
  changes: readonly Change[],
  make: (change: Change, path: string, machine: HostMachine, index: number) => Promise<void>,
): Promise<string | null> {
  for (const [index, change] of changes.entries()) {
    const dir = dirOf(journal, change.path)
    const path = change.path === join(dir, META_PROPERTIES) ? join(dir, HELD_META) : change.path
    try {
      // A chown does a running broker no harm, and there may be one for each file.
      if (change.kind !== 'own') await confirm(dir)
      await make(change, path, hostMachine(disks, journal.broker), index)
    } catch (error) {
      if (error instanceof HostError) throw error
      return `Could not ${changeWords(change).slice(0, 2).join(' ')}: ${errorText(error)}`
    }
  }
  return null
}

/** @throws InputFileError in one line */
export async function readRemedy(folder: string): Promise<RemedyJournal> {
  const journal = await readJournal(join(folder, JOURNAL), journalSchema, 'remedy')
  if (journal !== null) return journal
  throw new InputFileError(`${folder}: is not the folder of a remedy: it has no ${JOURNAL}`)
}

/**
 * The changes that the disk still shows, last first. It only reads.
 * @throws RefusedError if the broker runs, or has run since: its logs may have grown
 */
export async function changesToUndo(onHost: Disks, journal: RemedyJournal): Promise<Change[]> {
  const disks = throughHold(onHost)
  const { broker, dirs, changes } = journal
  for (const [dir, before] of Object.entries(dirs)) {
    if (await isInUse(disks, dir)) throw runningRefusal(broker, dir)
    const now = await lastRunOf(disks, dir)
    if (now === null || now === before) continue
    const kept = asideOf(journal.realDirs?.[dir] ?? dir)
    throw new RefusedError(
      'step',
      `Broker ${broker} has run since the remedy, so an undo could lose records. What was moved is in ${kept}.`,
    )
  }
  // The folders of moved files hold nothing, so `throughHold` would misread a meta.properties in them.
  const isMovedOut = (path: string): Promise<boolean> => exists(onHost, asidePath(journal, path))
  const isMade = async (change: Change): Promise<boolean> => {
    const { path } = change
    if (change.kind === 'aside') return isMovedOut(path)
    if (change.kind === 'rename') return !(await exists(disks, path)) && exists(disks, change.to)
    if (change.kind === 'write') return String(await readEnd(disks, path).catch(unusable)) === change.text
    if (change.kind === 'cut') return (await isMovedOut(path)) && exists(disks, path)
    if (change.kind === 'release') return false
    // A file that was moved since gets its owner back after its return.
    const found = await disks.stat(path).catch(unusable)
    return (['uid', 'gid', 'mode'] as const).some((key) => found?.[key] !== change.before[key])
  }
  const made = await Promise.all(changes.map(isMade))
  return changes.filter((_, index) => made[index]).reverse()
}

/** Whether an interrupted remedy or undo has left its hold, or a file that it was writing. It only reads. */
export async function isInterrupted(disks: Disks, journal: RemedyJournal): Promise<boolean> {
  return (await isHeld(disks, Object.keys(journal.dirs))) || (await draftsLeft(disks, journal)).length > 0
}

/** Undoes what `changesToUndo` gives now. A file that the remedy wrote is moved out. @returns as `applyRemedy` does */
export async function undoRemedy(disks: Disks, journal: RemedyJournal): Promise<string | null> {
  const undo = async (change: Change, path: string, machine: HostMachine): Promise<void> => {
    if (change.kind === 'own') return machine.own(path, change.before)
    if (change.kind === 'rename') return machine.move(change.to, path)
    // A move between file systems that was cut leaves the file in both places, and a later start may write an index.
    const isInTheWay = isNewFile(change) || (await disks.stat(path).catch(unusable))?.kind === 'file'
    if (isInTheWay) await moveOut(machine, path, asidePath(journal, change.path, 'written'))
    if (change.kind === 'aside') await machine.move(asidePath(journal, change.path), path)
  }
  const target = async (): Promise<BrokerDirs> => {
    const dirs = Object.keys(journal.dirs)
    const found = await Promise.all(dirs.map((dir) => exists(disks, dir)))
    return { broker: journal.broker, dirs: dirs.filter((_, index) => found[index]) }
  }
  // A remedy of format 1 could move a whole directory out, with its hold. That hold can end only after its return.
  const before = await target()
  const problem = await withHold(disks, before, async (held) => {
    const failed = await eachChange(held, journal, await changesToUndo(disks, journal), undo)
    if (failed === null) await removeDrafts(disks, journal)
    return failed
  })
  const after = await target()
  if (after.dirs.length > before.dirs.length) await releaseHold(disks, after)
  return problem
}
