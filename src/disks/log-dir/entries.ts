import { join } from 'node:path'
import { type FileInfo, type Files, type Ownership, unusable } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { groupBy } from '../../lib/groups.js'
import { isAsideName, withoutSuffix } from './folder-names.js'

/** Logs that are read at once: enough to keep a disk's queue busy, and far below any limit on open files. */
const AT_ONCE = 16
/** The same on a host, where what is read at once shares its commands and its round trips. */
const AT_ONCE_ON_HOST = 1024
export const CHECKPOINT = /^(replication|recovery-point|cleaner|log-start)-offset-checkpoint$/

export interface Entry {
  readonly path: string
  readonly name: string
  readonly info: FileInfo
}

export function readAtOnce(dir: string): number {
  return parseHostPath(dir) === null ? AT_ONCE : AT_ONCE_ON_HOST
}

/** Reads something of each entry of a directory, as many at once as suits its place. */
export async function forEachIn<Entry, Result>(
  dir: string,
  entries: readonly Entry[],
  read: (entry: Entry) => Promise<Result>,
  stop?: AbortSignal,
): Promise<Result[]> {
  const results: Result[] = []
  const queue = entries.entries()
  const work = async (): Promise<void> => {
    for (const [index, entry] of queue) {
      stop?.throwIfAborted()
      results[index] = await read(entry)
    }
  }
  await Promise.all(Array.from({ length: Math.min(entries.length, readAtOnce(dir)) }, work))
  return results
}

/** For new entries of a log directory. The directory itself may belong to root, and be writable by the broker's group. */
export async function ownershipIn(files: Files, logDir: string): Promise<Ownership> {
  const dir = await files.stat(logDir)
  const { uid, gid } = mostCommonOwner(await entriesIn(files, logDir)) ?? dir
  return { uid, gid, mode: dir.mode }
}

/** An entry that cannot be examined is left out: the inspection of its log reports it. */
export async function entriesIn(files: Files, dir: string): Promise<Entry[]> {
  const names = (await files.list(dir).catch(unusable)) ?? []
  const entries = await forEachIn(dir, names.sort(), async (name) => {
    const info = await files.stat(join(dir, name)).catch(unusable)
    return info === null ? [] : [{ path: join(dir, name), name, info }]
  })
  return entries.flat()
}

export function mostCommonOwner(entries: readonly Entry[]): FileInfo | undefined {
  const own = entries.filter((entry) => isLogFolder(entry) || CHECKPOINT.test(entry.name))
  return [...groupBy(own, ({ info }) => info.uid).values()].sort((a, b) => b.length - a.length)[0]?.[0]?.info
}

/** As UnifiedLog.parseTopicPartitionName decides it, which accepts any topic. */
export function isLogFolder({ name, info }: Entry): boolean {
  return info.kind === 'directory' && /^.+-\d{1,9}$/s.test(withoutSuffix(name)) && !isAsideName(name)
}
