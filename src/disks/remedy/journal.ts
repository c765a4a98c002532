import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import { z } from 'zod'
import type { Disks } from '../../hosts/disks.js'
import { unusable } from '../../hosts/files.js'
import { startFaultSchema } from '../../incident/state/start-faults.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { ASIDE, SCRATCH, stagingName } from '../copy/machine.js'
import { METADATA_FOLDER, QUORUM_STATE_FILE } from '../log-dir/folder-names.js'
import { readJournal } from '../sealed-file.js'
import { changeSchema } from './changes.js'

export const JOURNAL = 'remedy.json'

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
 * The journal of a remedy, which is a list of changes that fix a stopped broker's files. An undo reverses them from
 * this journal. It is written once, before the first change, and needs no update, since the disk shows how far a run
 * came.
 */
export type RemedyJournal = z.output<typeof journalSchema>

function logDirsContaining(dirs: object, path: string): string[] {
  return Object.keys(dirs).filter((dir) => `${path}/`.startsWith(`${dir}/`))
}

/**
 * Returns the log directory that contains a path. Of nested directories it takes the inner one, or in format 1 the
 * first.
 */
export function dirOf({ dirs, format }: RemedyJournal, path: string): string {
  const above = logDirsContaining(dirs, path)
  return (format === 1 ? above[0] : above.sort().at(-1)) ?? dirname(path)
}

export function asideFolder({ asides, realDirs }: RemedyJournal, dir: string): string {
  return asides?.[dir] ?? `${realDirs?.[dir] ?? dir}.aside`
}

/**
 * The path at which a file is kept outside Kafka's sight. `moved` is for an original that the remedy has moved out, and
 * `written` for a newer file that the undo has moved out.
 */
export function asidePath(journal: RemedyJournal, path: string, part: 'moved' | 'written' = 'moved'): string {
  const dir = dirOf(journal, path)
  return join(asideFolder(journal, dir), journal.name, part, relative(pathOnHost(dir), pathOnHost(path)))
}

/**
 * The modification time of the high watermark checkpoint, which a running broker rewrites. Null if the file is missing.
 */
export async function lastBrokerRunTime(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(join(dir, 'replication-offset-checkpoint')).catch(unusable))?.modifiedAt ?? null
}

export function voteFileOf(dir: string): string {
  return join(dir, METADATA_FOLDER, QUORUM_STATE_FILE)
}

/** The modification time of quorum-state, which a node of either role writes as it starts. Null if the file is missing. */
export async function lastVoteTime(disks: Disks, dir: string): Promise<number | null> {
  return (await disks.stat(voteFileOf(dir)).catch(unusable))?.modifiedAt ?? null
}

/**
 * The paths through which a new metadata log is installed at `path`. It is written as `draft`, and renamed to `waiting`
 * before the old log is moved out.
 *
 * A host cannot swap two folders in one step, so a power loss can leave `path` empty. The node cannot start then,
 * because its meta.properties is still replaced (the hold). The release of that hold first moves a `waiting` folder to
 * an empty `path`, so the node never starts without a metadata log.
 */
export function stagingOf({ name }: RemedyJournal, path: string) {
  const staging = join(dirname(path), stagingName(createHash('md5').update(name).digest('hex')))
  const [draft, waiting] = [join(staging, SCRATCH, 'draft'), join(staging, SCRATCH, ASIDE, basename(path))]
  return { staging, draft, waiting }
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
 * Reads the journal of a remedy, or those of a rebuild of the KRaft quorum, which has one subfolder for each part. A
 * rebuild's journals are sorted for their undo: first those that moved a voter's metadata log out, then the one that
 * installed the rebuilt log, and last those that wrote a meta.properties.
 * @throws InputFileError in one line
 */
export async function readRemedies(folder: string): Promise<RemedyJournal[]> {
  const parts = ((await readdir(folder).catch(unusable)) ?? [])
    .map((name) => join(folder, name))
    .filter((part) => existsSync(join(part, JOURNAL)))
  const rank = ({ changes }: RemedyJournal): number => ['aside', 'install', 'write'].indexOf(changes.at(-1)?.kind ?? '')
  return (await Promise.all((parts.length === 0 ? [folder] : parts).map(readRemedy))).sort((a, b) => rank(a) - rank(b))
}
