import { dirname, join } from 'node:path'
import { AT } from '../../kafka/records/layout.js'
import { type Files, type Ownership, readEnd, type Space, unusable } from '../files/files.js'
import { EPOCH_ENTRY, entriesOf, OFFSET_ENTRY } from '../log-dir/checkpoints.js'
import { DiskFile, PAGE_BYTES } from '../log-dir/disk-file.js'
import { CHECKPOINT, type Entry, entriesIn, forEachIn, isLogFolder, mostCommonOwner } from '../log-dir/entries.js'
import { TOPIC_ID_FILE, topicIdText } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { type Identity, metaIn } from '../log-dir/mounted-log-dir.js'
import type { InspectedDirectory, InspectedLog, Inspection } from './inspection.js'

export const METADATA_FOLDER = '__cluster_metadata-0'
/** The one folder of a log directory that Kafka does not take for a log. */
const REMOTE_INDEX_CACHE = 'remote-log-index-cache'

export interface LogFacts extends InspectedLog {
  readonly path: string
  /** Of partition.metadata. Null: it is missing. Undefined: it cannot be read. */
  readonly idText: string | null | undefined
  readonly epochsFile: 'damaged' | 'empty' | 'other'
  readonly hasSegment: boolean
}

/** What decides whether Kafka starts on a log directory. */
export interface DirFacts {
  readonly path: string
  readonly names: readonly string[]
  /** Null: meta.properties is missing, or names no broker. */
  readonly meta: Identity | null
  readonly logs: readonly LogFacts[]
  /** Folders that Kafka cannot take for a log. */
  readonly foreign: readonly (Entry & { readonly isEmpty: boolean })[]
  readonly damagedCheckpoints: readonly Entry[]
  /** The entries that the broker's user may not use, each with the permissions that it needs. */
  readonly denied: readonly (Entry & { readonly needs: number })[]
  readonly metadata: { readonly isQuorumStateDamaged: boolean; readonly damagedSnapshot: string | null } | null
  readonly space: Space
  /** Whether its parent is on another file system, as that of a volume's root is. */
  readonly isMountPoint: boolean
}

export interface StartFacts {
  readonly dirs: readonly DirFacts[]
  /** The broker's user, as the owners of the logs show it, with the mode of a new file. */
  readonly owner: Ownership
}

/** Reads what an inspection of the logs leaves out. It writes nothing. */
export async function readStartFacts(files: Files, inspection: Inspection, stop?: AbortSignal): Promise<StartFacts> {
  const tops = await Promise.all(inspection.directories.map(({ path }) => entriesIn(files, path)))
  const users = tops.flatMap((entries) => mostCommonOwner(entries) ?? [])
  // A restore by root leaves a whole directory to root, and a broker that runs as root may use anything.
  const { uid = 0, gid = 0 } = users.find((user) => user.uid !== 0) ?? {}
  const owner = { uid, gid, mode: 0o644 }
  const dirs: DirFacts[] = []
  for (const [index, dir] of inspection.directories.entries()) {
    dirs.push(await readDir(files, dir, tops[index] ?? [], owner, stop))
  }
  return { dirs, owner }
}

/** Kafka opens these files for writing. It only reads the others, and replaces them by a rename. */
function neededBits({ name, info }: Entry): number {
  return info.kind === 'directory' ? 7 : /\.(log|index|timeindex|txnindex|lock)$/.test(name) ? 6 : 4
}

function deniedTo({ uid, gid }: Ownership, entries: readonly Entry[]): DirFacts['denied'] {
  return entries.flatMap((entry) => {
    const { info } = entry
    // The user's other groups are not known, so any group but root's counts.
    const shift = info.uid === uid ? 6 : info.gid === gid || info.gid !== 0 ? 3 : 0
    const needs = neededBits(entry)
    return uid === 0 || ((info.mode >> shift) & needs) === needs ? [] : [{ ...entry, needs }]
  })
}

/** Null: it is missing. Undefined: it cannot be read. */
async function textIn(files: Files, entries: readonly Entry[], name: string): Promise<string | null | undefined> {
  const entry = entries.find((one) => one.name === name)
  return entry === undefined ? null : (await readEnd(files, entry.path).catch(unusable))?.toString()
}

async function readDir(
  files: Files,
  { path, logs }: InspectedDirectory,
  entries: readonly Entry[],
  owner: Ownership,
  stop?: AbortSignal,
): Promise<DirFacts> {
  const info = await files.stat(path)
  const parent = await files.stat(dirname(await files.realPath(path))).catch(unusable)
  const used = entries.filter(
    (entry) => isLogFolder(entry) || /-checkpoint$|^meta\.properties$|^\.lock$/.test(entry.name),
  )
  const denied = [deniedTo(owner, [{ path, name: '', info }, ...used])]
  const inside = async (folder: string): Promise<Entry[]> => {
    const found = await entriesIn(files, join(path, folder))
    denied.push(deniedTo(owner, found))
    return found
  }
  const readLog = async (log: InspectedLog): Promise<LogFacts> => {
    const found = await inside(log.folder)
    // The inspection has read both files, and only one that it found fault with is read again.
    const idText = log.topicId?.length === 22 ? topicIdText(log.topicId) : await textIn(files, found, TOPIC_ID_FILE)
    const isSound = log.offsets !== null && log.warnings.length === 0
    const isDamaged = !isSound && entriesOf((await textIn(files, found, EPOCH_CHECKPOINT)) ?? '', EPOCH_ENTRY) === null
    const isEmpty = found.some(({ name, info }) => name === EPOCH_CHECKPOINT && info.size === 0)
    const epochsFile = isEmpty ? 'empty' : isDamaged ? 'damaged' : 'other'
    const hasSegment = found.some(({ name }) => name.endsWith('.log'))
    return { ...log, path: join(path, log.folder), idText, epochsFile, hasSegment }
  }
  const damagedCheckpoints: Entry[] = []
  for (const entry of entries.filter(({ name }) => CHECKPOINT.test(name))) {
    const text = await textIn(files, entries, entry.name)
    if (entriesOf(text ?? '', OFFSET_ENTRY) === null) damagedCheckpoints.push(entry)
  }
  const foreign = entries.filter(
    (entry) => entry.info.kind === 'directory' && !isLogFolder(entry) && entry.name !== REMOTE_INDEX_CACHE,
  )
  const names = entries.map(({ name }) => name)
  return {
    path,
    names,
    meta: await metaIn(files, path),
    logs: await forEachIn(path, logs, readLog, stop),
    foreign: await forEachIn(path, foreign, async (entry) => ({
      ...entry,
      isEmpty: (await files.list(entry.path).catch(unusable))?.length === 0,
    })),
    damagedCheckpoints,
    metadata: names.includes(METADATA_FOLDER) ? await readMetadata(files, await inside(METADATA_FOLDER)) : null,
    denied: denied.flat().sort((a, b) => (a.path < b.path ? -1 : 1)),
    space: await files.space(path),
    isMountPoint: parent?.device !== info.device,
  }
}

async function readMetadata(files: Files, entries: readonly Entry[]): Promise<DirFacts['metadata']> {
  const state = await textIn(files, entries, 'quorum-state')
  // Kafka loads the newest snapshot, whose first batch has magic 2.
  const newest = entries.findLast(({ name }) => /^\d{20}-\d{10}\.checkpoint$/.test(name))?.path
  const magicOf = async (file: DiskFile): Promise<number | undefined> => (await file.bytes(0, AT.records))[AT.magic]
  const magic = newest === undefined ? null : await DiskFile.use(files, newest, magicOf, PAGE_BYTES).catch(unusable)
  return {
    isQuorumStateDamaged: typeof state === 'string' && !/^\s*\{.*\}\s*$/s.test(state),
    damagedSnapshot: magic === null || magic === 2 ? null : (newest ?? null),
  }
}
