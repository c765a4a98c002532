import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { z } from 'zod'
import type { Disks } from '../../hosts/disks.js'
import { HostError, readEnd, unusable } from '../../hosts/files.js'
import { MAX_PATHS_PER_COMMAND, setPathArguments } from '../../hosts/shell.js'
import { startFaultSchema } from '../../incident/state/start-faults.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { addTo, chunks } from '../../lib/groups.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { type Held, isHeld, releaseHold, stagingFoldersIn, throughHold, withHold } from '../copy/held-dirs.js'
import { hostMachine, ownerWords, runOrThrow } from '../copy/host-machine.js'
import { ASIDE, SCRATCH, stagingName } from '../copy/machine.js'
import { copyFile } from '../copy/owned-files.js'
import { type BrokerDirs, runningRefusal } from '../copy/request.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { ownershipIn } from '../log-dir/entries.js'
import { isAsideName, METADATA_FOLDER, QUORUM_STATE_FILE } from '../log-dir/folder-names.js'
import { HELD_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { readJournal, startJournal } from '../sealed-file.js'
import { type Change, changeSchema, changeWords, draftOf } from './changes.js'
import { type HostOperation, isBulkOperation, runBatch } from './host-work.js'

const JOURNAL = 'remedy.json'

const journalSchema = z
  .strictObject({
    format: z.literal([1, 2, 3], 'is another format: use the version of this program that applied the remedy'),
    clusterId: z.string(),
    broker: z.int().min(0),
    /** Names this remedy's subfolder in each of `asides`. */
    name: z.string().regex(/^\w[\w-]*$/, 'is not the name of a folder'),
    /** Maps each log directory to its `lastBrokerRunTime` before the remedy. */
    dirs: z.record(z.string(), z.number().nullable()),
    /** Maps each log directory whose metadata or identity changes to its `lastVoteTime` before the remedy. */
    votes: z.record(z.string(), z.number().nullable()).exactOptional(),
    /**
     * Maps each log directory to the folder for its moved files. Before format 3, that was always beside the directory.
     */
    asides: z.record(z.string(), z.string().regex(/^broker-\d+:\//)).exactOptional(),
    /** Maps each log directory to its real path, in format 2 only. Format 1 moved files beside the symbolic link. */
    realDirs: z.record(z.string(), z.string().regex(/^broker-\d+:\//)).exactOptional(),
    changes: z.array(changeSchema),
    /** The faults that the changes remedy, and that an undo brings back. */
    faults: z.array(startFaultSchema),
  })
  .refine(
    ({ dirs, changes }) =>
      changes
        .flatMap((change) => [change.path, ...(change.kind === 'rename' ? [change.to] : [])])
        .every((path) => !path.split('/').includes('..') && logDirsContaining(dirs, path).length > 0),
    'has a change outside its log directories',
  )

/**
 * The journal is written once, before the first change. It needs no update, since the disk shows how far a run came.
 */
export type RemedyJournal = z.output<typeof journalSchema>

export interface Remedy extends Pick<RemedyJournal, 'clusterId' | 'broker' | 'name' | 'faults'> {
  /** Maps each log directory to the folder for its moved files. */
  readonly dirs: ReadonlyMap<string, string>
  readonly changes: readonly Change[]
}

function logDirsContaining(dirs: object, path: string): string[] {
  return Object.keys(dirs).filter((dir) => `${path}/`.startsWith(`${dir}/`))
}

/**
 * Returns the log directory that contains a path. Of nested directories it takes the inner one, or in format 1 the
 * first.
 */
function dirOf({ dirs, format }: RemedyJournal, path: string): string {
  const above = logDirsContaining(dirs, path)
  return (format === 1 ? above[0] : above.sort().at(-1)) ?? dirname(path)
}

function asideFolder({ asides, realDirs }: RemedyJournal, dir: string): string {
  return asides?.[dir] ?? `${realDirs?.[dir] ?? dir}.aside`
}

/**
 * Makes the folders inside log directories that these changes move files to, for the broker's user. A folder beside a
 * log directory needs no owner, and is made by the first move. @returns as `applyRemedy` does
 */
async function makeInnerAsides(held: Held, journal: RemedyJournal, moves: readonly Change[]): Promise<string | null> {
  const { disks } = held
  // Until a remedy has corrected the owner of the logs, they do not show the broker's user.
  const corrected = journal.changes.find((change) => change.kind === 'own')?.owner
  for (const [dir, move] of new Map(moves.map((change) => [dirOf(journal, change.path), change]))) {
    const folder = asideFolder(journal, dir)
    if (!isAsideName(basename(folder)) || (await exists(disks, folder))) continue
    try {
      await held.confirm(dir)
      const owner = corrected ?? (await ownershipIn(disks, dir))
      await hostMachine(disks, journal.broker).makeDir(folder, { ...owner, mode: 0o770 })
    } catch (error) {
      if (error instanceof HostError) throw error
      return failureText(move, errorText(error))
    }
  }
  return null
}

function asidePath(journal: RemedyJournal, path: string, part: 'moved' | 'written' = 'moved'): string {
  const dir = dirOf(journal, path)
  return join(asideFolder(journal, dir), journal.name, part, relative(pathOnHost(dir), pathOnHost(path)))
}

/**
 * The modification time of the high watermark checkpoint, which a running broker rewrites. Null if the file is missing.
 */
async function lastBrokerRunTime(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(join(dir, 'replication-offset-checkpoint')).catch(unusable))?.modifiedAt ?? null
}

/** The modification time of quorum-state, which a node of either role writes as it starts. Null if the file is missing. */
async function lastVoteTime(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(join(dir, METADATA_FOLDER, QUORUM_STATE_FILE)).catch(unusable))?.modifiedAt ?? null
}

/** A node may run as a controller while the logs of its partitions are remedied, so those changes do not count. */
async function lastVotesOf(disks: Disks, dirs: readonly string[], changes: readonly Change[]) {
  const concerns = (dir: string, { path }: Change): boolean =>
    path === join(dir, META_PROPERTIES) || `${path}/`.startsWith(`${join(dir, METADATA_FOLDER)}/`)
  const concerned = dirs.filter((dir) => changes.some((change) => concerns(dir, change)))
  return Object.fromEntries(
    await Promise.all(concerned.map(async (dir) => [dir, await lastVoteTime(disks, dir)] as const)),
  )
}

/**
 * Journals the changes in a new folder of this machine, and makes them in order. Each new file is complete before the
 * first file is moved, so a full disk changes nothing, and an interruption leaves a disk that the checks recognise.
 * @returns null if all changes were made, or else one line about the first failure, which ends the remedy
 * @throws RefusedError, with nothing changed; HostError
 */
export async function applyRemedy(
  held: Held,
  { dirs, changes, ...rest }: Remedy,
  folder: string,
  onProgress: (done: number) => void,
): Promise<string | null> {
  const { disks } = held
  await refuseRunningController(disks, rest.broker, changes)
  const runs = await Promise.all(
    [...dirs.keys()].map(async (dir) => [dir, await lastBrokerRunTime(disks, dir)] as const),
  )
  const votes = await lastVotesOf(disks, [...dirs.keys()], changes)
  const places = { dirs: Object.fromEntries(runs), votes, asides: Object.fromEntries(dirs) }
  const journal: RemedyJournal = { format: 3, ...rest, ...places, changes: [...changes] }
  await startJournal(folder, JOURNAL, journal)
  await removeStagedMetadata(disks, journal)
  const moves = changes.filter(movesOut)
  const unprepared =
    (await writeDrafts(held, journal)) ??
    (await writeFolderDrafts(held, journal)) ??
    (await makeInnerAsides(held, journal, moves))
  if (unprepared !== null) return removeDrafts(disks, journal).then(() => unprepared)
  const workOf: WorkOf<Change> = (change, path) => {
    if (change.kind === 'aside') return ['move_out', [path, asidePath(journal, change.path)]]
    if (change.kind === 'rename') return ['move_path', [path, change.to]]
    if (change.kind === 'install') {
      const { draft, waiting } = stagingOf(journal, path)
      const makeRoom: HostOperation[] = change.replaces ? [['move_out', [path, asidePath(journal, path)]]] : []
      return { inTurn: [['move_path', [draft, waiting]], ...makeRoom, ['move_path', [waiting, path]]] }
    }
    if (change.kind === 'own') return ['own_files', [path], ownerWords(change.owner)]
    return isNewFile(change) ? ['move_path', [draftOf(change.path, journal.name), path]] : [':', []]
  }
  const problem = await performChanges(held, journal, changes, workOf, onProgress)
  if (problem === null && changes.some(({ kind }) => kind === 'install')) await removeDrafts(disks, journal)
  return problem
}

/** A hold lets a node run as a controller only, whose metadata log must not be exchanged under it. @throws RefusedError */
async function refuseRunningController(disks: Disks, node: number, changes: readonly Change[]): Promise<void> {
  const folder = changes.find(({ path }) => basename(path) === METADATA_FOLDER)?.path
  if (folder !== undefined && (await disks.processOf(node)) !== 'stopped') throw runningRefusal(node, dirname(folder))
}

/** A log that a killed rebuild has left waiting would take the place of one that is moved out now, when the hold ends. */
async function removeStagedMetadata(disks: Disks, { broker, changes }: RemedyJournal): Promise<void> {
  for (const { path } of changes.filter((change) => basename(change.path) === METADATA_FOLDER))
    for (const staging of await stagingFoldersIn(disks, dirname(path))) await hostMachine(disks, broker).remove(staging)
}

/** Writes each new file under another name, gives it its owner, syncs it and reads it back. */
async function writeDrafts(held: Held, journal: RemedyJournal): Promise<string | null> {
  const files = journal.changes.filter(isNewFile)
  const draft = ({ path }: Change): string => draftOf(path, journal.name)
  const write = (file: NewFile, path: string): HostOperation => {
    if (file.kind === 'write') return ['write_draft', [draft(file)], file.text]
    if (file.kind === 'tail') return ['copy_tail', [file.from, draft(file)], String(file.skip + 1)]
    return ['copy_head', [path, draft(file)], String(file.bytes)]
  }
  const seal = (file: NewFile): HostOperation => ['seal_files', [draft(file)], ownerWords(file.owner, 0o666)]
  const problem =
    (await performChanges(held, journal, files, write)) ?? (await performChanges(held, journal, files, seal))
  if (problem !== null) return problem
  const areWhole = files.map((file) => file.kind !== 'write' || hasText(held.disks, draft(file), file.text))
  const bad = files[(await Promise.all(areWhole)).indexOf(false)]
  return bad === undefined ? null : failureText(bad, 'it does not read back as it was written: check that disk')
}

/**
 * Where a folder is prepared for its installation. A host cannot swap two folders in one step, so the new one waits at
 * the path from which the end of a hold returns a log to an empty place. After a power loss, the node stays held until
 * then, and so never starts with neither folder.
 */
function stagingOf({ name }: RemedyJournal, path: string) {
  const staging = join(dirname(path), stagingName(createHash('md5').update(name).digest('hex')))
  const [draft, waiting] = [join(staging, SCRATCH, 'draft'), join(staging, SCRATCH, ASIDE, basename(path))]
  return { staging, draft, waiting }
}

/** Copies each folder that is to be installed to the host, under another name. Each file is synced and read back. */
async function writeFolderDrafts({ disks, confirm }: Held, journal: RemedyJournal): Promise<string | null> {
  const machine = hostMachine(disks, journal.broker)
  for (const change of journal.changes.filter((one) => one.kind === 'install')) {
    const { path, from, owner } = change
    const { staging, draft, waiting } = stagingOf(journal, path)
    try {
      await confirm(dirOf(journal, path))
      for (const dir of [staging, dirname(draft), dirname(waiting), draft]) await machine.makeDir(dir, owner)
      for (const name of await disks.list(from)) await copyFile({ disks, owner }, join(from, name), join(draft, name))
      await machine.sync(draft)
    } catch (error) {
      if (error instanceof HostError) throw error
      return failureText(change, errorText(error))
    }
  }
  return null
}

function movesOut(change: Change): boolean {
  return change.kind === 'aside' || (change.kind === 'install' && change.replaces)
}

type NewFile = Extract<Change, { kind: 'write' | 'cut' | 'tail' }>

function isNewFile(change: Change): change is NewFile {
  return change.kind === 'write' || change.kind === 'cut' || change.kind === 'tail'
}

function isWritten(change: Change): boolean {
  return isNewFile(change) || change.kind === 'install'
}

async function draftsLeft(disks: Disks, journal: RemedyJournal): Promise<string[]> {
  const drafts = journal.changes.flatMap((change) => {
    if (change.kind === 'install') return stagingOf(journal, change.path).staging
    return isNewFile(change) ? draftOf(change.path, journal.name) : []
  })
  const found = await Promise.all(drafts.map((path) => exists(disks, path)))
  return drafts.filter((_, index) => found[index])
}

async function removeDrafts(disks: Disks, journal: RemedyJournal): Promise<void> {
  const batches = [...chunks((await draftsLeft(disks, journal)).map(pathOnHost), MAX_PATHS_PER_COMMAND)]
  await Promise.all(
    batches.map((paths) => runOrThrow(disks.writerOf(journal.broker), `${setPathArguments(paths)}; rm -rf "$@"`)),
  )
}

async function exists(disks: Disks, path: string): Promise<boolean> {
  return (await disks.stat(path).catch(unusable)) !== null
}

async function hasText(disks: Disks, path: string, text: string): Promise<boolean> {
  return String(await readEnd(disks, path).catch(unusable)) === text
}

function failureText(change: Change, cause: string): string {
  return `Could not ${changeWords(change).slice(0, 2).join(' ')}: ${cause}`
}

/** What a host does for a change, given the path that its file has during the hold. */
type WorkOf<One> = (change: One, path: string) => HostOperation | { readonly inTurn: readonly HostOperation[] }

/**
 * Performs the changes on the host. Consecutive changes in one directory are sent together, after one check of its
 * hold. The host repeats that check before each file, and stops at the first failure.
 */
async function performChanges<One extends Change>(
  { disks, confirm }: Held,
  journal: RemedyJournal,
  changes: readonly One[],
  workOf: WorkOf<One>,
  onProgress: (done: number) => void = () => {},
): Promise<string | null> {
  const groups = new Map<string, { change: One; dir: string; work: HostOperation }[]>()
  let [turn, last, done] = [0, '', 0]
  for (const change of changes) {
    const dir = dirOf(journal, change.path)
    const works = workOf(change, change.path === join(dir, META_PROPERTIES) ? join(dir, HELD_META) : change.path)
    for (const work of 'inTurn' in works ? works.inTurn : [works]) {
      // A log directory that returns as a whole brings its lock, and has to be confirmed again.
      const place = isBulkOperation(work) ? '' : `${dir} ${change.path === dir}`
      if (place !== last) [turn, last] = [turn + 1, place]
      addTo(groups, `${turn} ${isBulkOperation(work) && work[2]} ${dir}`, { change, dir, work })
    }
  }
  for (const group of groups.values()) {
    const [dir, before] = [group[0]?.dir ?? '', done]
    const send = async (batch: readonly { work: HostOperation }[], index: number): Promise<void> => {
      const works = batch.map(({ work }) => work)
      await runBatch(disks.writerOf(journal.broker), dir, works, index)
      done += batch.length
      onProgress(done)
    }
    try {
      await confirm(dir)
      await Promise.all([...chunks(group, MAX_PATHS_PER_COMMAND)].map(send))
    } catch (error) {
      const made = error instanceof Error && 'output' in error ? String(error.output).split('\0').length - 1 : 0
      const failed = group[done - before + made] ?? group.at(-1)
      if (error instanceof HostError || failed === undefined) throw error
      return failureText(failed.change, errorText(error))
    }
  }
  return null
}

/**
 * @internal Exported for the tests, which read single journals.
 * @throws InputFileError in one line
 */
export async function readRemedy(folder: string): Promise<RemedyJournal> {
  const journal = await readJournal(join(folder, JOURNAL), journalSchema, 'remedy')
  if (journal !== null) return journal
  throw new InputFileError(`${folder}: is not the folder of a remedy: it has no ${JOURNAL}`)
}

/**
 * Reads the journal of a remedy, or those of a rebuild, which has one subfolder for each part. They come in the order of
 * their undo: the copies that were moved out, then the installed log, and then the formats.
 * @throws InputFileError in one line
 */
export async function readRemedies(folder: string): Promise<RemedyJournal[]> {
  const parts = ((await readdir(folder).catch(unusable)) ?? [])
    .map((name) => join(folder, name))
    .filter((part) => existsSync(join(part, JOURNAL)))
  const rank = ({ changes }: RemedyJournal): number => ['aside', 'install', 'write'].indexOf(changes[0]?.kind ?? '')
  return (await Promise.all((parts.length === 0 ? [folder] : parts).map(readRemedy))).sort((a, b) => rank(a) - rank(b))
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
    const hasVoted = votes[dir] !== undefined && vote !== null && vote !== votes[dir]
    if ((run === null || run === before) && !hasVoted) continue
    const kept = asideFolder(journal, dir)
    throw new RefusedError(
      'step',
      `Broker ${broker} has run since the remedy, so an undo could lose records. What was moved is in ${kept}.`,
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
    // A file that was moved since gets its owner back after its return.
    const found = await disks.stat(path).catch(unusable)
    return (['uid', 'gid', 'mode'] as const).some((key) => found?.[key] !== change.before[key])
  }
  const made = await Promise.all(changes.map(isMade))
  const inPlace = changes.filter((_, index) => made[index])
  await refuseMissingOriginals(disks, journal, new Set(inPlace))
  return inPlace.reverse()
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

/** Undoes what `changesToUndo` gives now. A file that the remedy wrote is moved out. @returns as `applyRemedy` does */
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
