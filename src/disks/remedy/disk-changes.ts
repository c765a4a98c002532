import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { HostError, readEnd, unusable } from '../../hosts/files.js'
import { MAX_PATHS_PER_COMMAND, setPathArguments } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { addTo, chunks } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Held } from '../copy/held-dirs.js'
import { hostMachine, runOrThrow } from '../copy/host-machine.js'
import { runningRefusal } from '../copy/request.js'
import { ownershipIn } from '../log-dir/entries.js'
import { isAsideName, METADATA_FOLDER } from '../log-dir/folder-names.js'
import { HELD_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { type Change, changeWords, draftOf } from './changes.js'
import { type HostOperation, isBulkOperation, runBatch } from './host-work.js'
import { asideFolder, dirOf, type RemedyJournal, stagingOf } from './journal.js'

// What a remedy and its undo share. A remedy is a list of changes that fix a stopped broker's files. It writes each new
// file under a temporary name first (a draft), and moves old files into an aside folder instead of deleting them.
// Meanwhile a hold keeps the broker from starting, and its own meta.properties has the name `HELD_META`.

/**
 * Creates the aside folders for these moves that lie inside a log directory, and gives them to the broker's user. An
 * aside folder beside a log directory needs no owner, and is made by the first move.
 * @returns null, or one line about the first failure
 */
export async function makeInnerAsides(
  held: Held,
  journal: RemedyJournal,
  moves: readonly Change[],
): Promise<string | null> {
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

/**
 * Refuses to move or replace the metadata log of a running node. The hold on its log directories is not enough, because
 * a held node may still run as a controller only.
 * @throws RefusedError
 */
export async function refuseRunningController(disks: Disks, node: number, changes: readonly Change[]): Promise<void> {
  const folder = changes.find(({ path }) => basename(path) === METADATA_FOLDER)?.path
  if (folder !== undefined && (await disks.processOf(node)) !== 'stopped') throw runningRefusal(node, dirname(folder))
}

export type NewFile = Extract<Change, { kind: 'write' | 'cut' | 'tail' }>

export function isNewFile(change: Change): change is NewFile {
  return change.kind === 'write' || change.kind === 'cut' || change.kind === 'tail'
}

export async function draftsLeft(disks: Disks, journal: RemedyJournal): Promise<string[]> {
  const drafts = journal.changes.flatMap((change) => {
    if (change.kind === 'install') return stagingOf(journal, change.path).staging
    return isNewFile(change) ? draftOf(change.path, journal.name) : []
  })
  const found = await Promise.all(drafts.map((path) => exists(disks, path)))
  return drafts.filter((_, index) => found[index])
}

export async function removeDrafts(disks: Disks, journal: RemedyJournal): Promise<void> {
  const batches = [...chunks((await draftsLeft(disks, journal)).map(pathOnHost), MAX_PATHS_PER_COMMAND)]
  await Promise.all(
    batches.map((paths) => runOrThrow(disks.writerOf(journal.broker), `${setPathArguments(paths)}; rm -rf "$@"`)),
  )
}

export async function exists(disks: Disks, path: string): Promise<boolean> {
  return (await disks.stat(path).catch(unusable)) !== null
}

export async function hasText(disks: Disks, path: string, text: string): Promise<boolean> {
  return String(await readEnd(disks, path).catch(unusable)) === text
}

export function failureText(change: Change, cause: string): string {
  return `Could not ${changeWords(change).slice(0, 2).join(' ')}: ${cause}`
}

/** What a host does for a change, given the path that its file has during the hold. */
export type WorkOf<One> = (change: One, path: string) => HostOperation | { readonly inTurn: readonly HostOperation[] }

/**
 * Performs the changes on the host. Consecutive changes in one directory are sent together, after one check of its
 * hold. The host repeats that check before each file, and stops at the first failure.
 * @returns null, or one line about the first failure
 */
export async function performChanges<One extends Change>(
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
      // A move of the log directory itself gets a group of its own. The directory brings its .lock file along, so the
      // hold has to be checked again afterwards.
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
      // The host prints a zero byte for each change that it has made, so their number identifies the one that failed.
      const made = error instanceof Error && 'output' in error ? String(error.output).split('\0').length - 1 : 0
      const failed = group[done - before + made] ?? group.at(-1)
      if (error instanceof HostError || failed === undefined) throw error
      return failureText(failed.change, errorText(error))
    }
  }
  return null
}
