import { dirname, join, relative } from 'node:path'
import { z } from 'zod'
import { startFaultSchema } from '../../incident/start-faults.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { type Held, throughHold, withHold } from '../copy/held-dirs.js'
import { type HostMachine, hostMachine } from '../copy/host-machine.js'
import { writeText } from '../copy/owned-files.js'
import { runningRefusal } from '../copy/request.js'
import { HostError, readEnd, unusable } from '../files/files.js'
import type { Disks } from '../files/hosts.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { HELD_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { readJournal, startJournal } from '../sealed-file.js'
import { type Change, changeSchema, changeWords } from './changes.js'

const JOURNAL = 'remedy.json'

const journalSchema = z
  .strictObject({
    format: z.literal(1, 'is another format: use the version of this program that applied the remedy'),
    clusterId: z.string(),
    broker: z.int().min(0),
    /** Names the folders beside the log directories that take what is moved out. */
    name: z.string().regex(/^\w[\w-]*$/, 'is not the name of a folder'),
    /** By log directory: `lastRunOf` before the remedy. */
    dirs: z.record(z.string(), z.number().nullable()),
    changes: z.array(changeSchema),
    /** What they remedy, and an undo brings back. */
    faults: z.array(startFaultSchema),
  })
  .refine(
    ({ dirs, changes }) =>
      changes
        .flatMap((change) => [change.path, ...(change.kind === 'rename' ? [change.to] : [])])
        .every((path) => !path.split('/').includes('..') && dirOf(Object.keys(dirs), path) !== undefined),
    'has a change outside its log directories',
  )

/** Written whole before the first change. The disk itself shows how far a run came, so it is never updated. */
export type RemedyJournal = z.output<typeof journalSchema>

export interface Remedy extends Pick<RemedyJournal, 'clusterId' | 'broker' | 'name' | 'faults'> {
  readonly dirs: readonly string[]
  readonly changes: readonly Change[]
}

function dirOf(dirs: readonly string[], path: string): string | undefined {
  return dirs.find((dir) => path === dir || path.startsWith(`${dir}/`))
}

/** The folder beside a log directory that takes what remedies move out of it. */
export function asideOf(dir: string): string {
  return `${dir}.aside`
}

function asidePath({ dirs, name }: RemedyJournal, path: string, part: 'moved' | 'written' = 'moved'): string {
  const dir = dirOf(Object.keys(dirs), path) ?? dirname(path)
  return join(asideOf(dir), name, part, relative(pathOnHost(dir), pathOnHost(path)))
}

/** Changes when a broker has run on the directory, which rewrites this checkpoint. Null: there is none. */
async function lastRunOf(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(join(dir, 'replication-offset-checkpoint')).catch(unusable))?.modifiedAt ?? null
}

/**
 * Journals the changes in a new folder of this machine, and makes them in order.
 * @returns one line about the change that failed, after which none was tried. Null: all were made.
 * @throws RefusedError, with nothing changed; HostError
 */
export async function applyRemedy(
  held: Held,
  { dirs, changes, ...rest }: Remedy,
  folder: string,
  onProgress: (done: number) => void,
): Promise<string | null> {
  const runs = await Promise.all(dirs.map(async (dir) => [dir, await lastRunOf(held.disks, dir)] as const))
  const journal: RemedyJournal = { format: 1, ...rest, dirs: Object.fromEntries(runs), changes: [...changes] }
  await startJournal(folder, JOURNAL, journal)
  return eachChange(held, journal, changes, async (change, path, machine, index) => {
    if (change.kind === 'aside') await moveOut(machine, path, asidePath(journal, change.path))
    else if (change.kind === 'rename') await machine.move(path, change.to)
    else if (change.kind === 'own') await machine.own(path, change.owner)
    else {
      // Kafka ignores a plain file, so one that a kill leaves does no harm.
      const draft = `${change.path}.${journal.name}`
      await writeText({ disks: held.disks, owner: change.owner }, draft, change.text)
      await machine.move(draft, path)
    }
    onProgress(index + 1)
  })
}

async function moveOut(machine: HostMachine, path: string, to: string): Promise<void> {
  await machine.makeDir(dirname(to), null)
  await machine.move(path, to)
}

/** `make` gets the path that the file has during the hold. */
async function eachChange(
  { disks, confirm }: Held,
  { broker, dirs }: RemedyJournal,
  changes: readonly Change[],
  make: (change: Change, path: string, machine: HostMachine, index: number) => Promise<void>,
): Promise<string | null> {
  for (const [index, change] of changes.entries()) {
    const dir = dirOf(Object.keys(dirs), change.path) ?? ''
    const path = change.path === join(dir, META_PROPERTIES) ? join(dir, HELD_META) : change.path
    try {
      // A chown does a running broker no harm, and there may be one for each file.
      if (change.kind !== 'own') await confirm(dir)
      await make(change, path, hostMachine(disks, broker), index)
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
    throw new RefusedError(
      'step',
      `Broker ${broker} has run since the remedy, so an undo could lose records. What was moved is in ${asideOf(dir)}.`,
    )
  }
  const exists = async (path: string): Promise<boolean> => (await disks.stat(path).catch(unusable)) !== null
  const isMade = async (change: Change): Promise<boolean> => {
    if (change.kind === 'aside') return exists(asidePath(journal, change.path))
    if (change.kind === 'rename') return !(await exists(change.path))
    if (change.kind === 'write') return String(await readEnd(disks, change.path).catch(unusable)) === change.text
    // A file that was moved since gets its owner back after its return.
    const found = await disks.stat(change.path).catch(unusable)
    return found === null || found.uid !== change.before.uid || found.mode !== change.before.mode
  }
  const made = await Promise.all(changes.map(isMade))
  return changes.filter((_, index) => made[index]).reverse()
}

/** Undoes what `changesToUndo` gives now. A file that the remedy wrote is moved out. @returns as `applyRemedy` does */
export function undoRemedy(disks: Disks, journal: RemedyJournal): Promise<string | null> {
  return withHold(disks, { broker: journal.broker, dirs: Object.keys(journal.dirs) }, async (held) =>
    eachChange(held, journal, await changesToUndo(disks, journal), (change, path, machine) => {
      if (change.kind === 'own') return machine.own(path, change.before)
      if (change.kind === 'write') return moveOut(machine, path, asidePath(journal, change.path, 'written'))
      return machine.move(change.kind === 'rename' ? change.to : asidePath(journal, change.path), path)
    }),
  )
}
