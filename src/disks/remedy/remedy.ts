import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { HostError } from '../../hosts/files.js'
import { errorText } from '../../lib/text/error-text.js'
import { type Held, stagingFoldersIn } from '../copy/held-dirs.js'
import { hostMachine, ownerWords } from '../copy/host-machine.js'
import { copyFile } from '../copy/owned-files.js'
import { METADATA_FOLDER } from '../log-dir/folder-names.js'
import { META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { startJournal } from '../sealed-file.js'
import { type Change, draftOf } from './changes.js'
import {
  failureText,
  hasText,
  isNewFile,
  makeInnerAsides,
  type NewFile,
  performChanges,
  refuseRunningController,
  removeDrafts,
  type WorkOf,
} from './disk-changes.js'
import type { HostOperation } from './host-work.js'
import { asidePath, dirOf, JOURNAL, lastBrokerRunTime, lastVoteTime, type RemedyJournal, stagingOf } from './journal.js'

/** The changes that fix the faults on one stopped broker's disks. Old files are moved out, and never deleted. */
export interface Remedy extends Pick<RemedyJournal, 'clusterId' | 'broker' | 'name' | 'faults'> {
  /** Maps each log directory to the folder for its moved files. */
  readonly dirs: ReadonlyMap<string, string>
  readonly changes: readonly Change[]
}

/**
 * Reads when quorum-state was last written, in each directory whose meta.properties or metadata log will change. An
 * undo is refused if the node has written it since. Other directories are left out, because a node may run as a
 * controller while the logs of its partitions are remedied.
 */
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

/**
 * Removes any new metadata log that a killed run had prepared but not installed. The release of the broker moves such a
 * log into an empty place, so it would replace the one that this remedy moves out.
 */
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
