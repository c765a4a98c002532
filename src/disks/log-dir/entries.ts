import { join } from 'node:path'
import { type FileInfo, type Files, type Ownership, unusable } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { isAsideName, withoutSuffix } from './folder-names.js'

/** Maximum concurrent reads on this machine. It keeps a disk's queue busy, and is far below any limit on open files. */
const LOCAL_CONCURRENCY = 16
/** Maximum concurrent reads on a host. It is high because concurrent reads share commands and round trips. */
const HOST_CONCURRENCY = 1024
export const CHECKPOINT = /^(replication|recovery-point|cleaner|log-start)-offset-checkpoint$/

export interface Entry {
  readonly path: string
  readonly name: string
  readonly info: FileInfo
}

export function readConcurrencyOf(dir: string): number {
  return parseHostPath(dir) === null ? LOCAL_CONCURRENCY : HOST_CONCURRENCY
}

/** Maps the entries of a directory with `read`, at the concurrency that suits the directory's machine. */
export async function mapEntries<Entry, Result>(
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
  await Promise.all(Array.from({ length: Math.min(entries.length, readConcurrencyOf(dir)) }, work))
  return results
}

/**
 * The owner and mode for new entries of a log directory. The owner is that of most logs, because the directory itself
 * may belong to root, and be writable by the broker's group.
 */
export async function ownershipIn(files: Files, logDir: string): Promise<Ownership> {
  const dir = await files.stat(logDir)
  const { uid, gid } = mostCommonOwner(await entriesIn(files, logDir)) ?? dir
  return { uid, gid, mode: dir.mode }
}

/** Lists a directory's entries. One that cannot be examined is left out, since the inspection of its log reports it. */
export async function entriesIn(files: Files, dir: string): Promise<Entry[]> {
  const names = (await files.list(dir).catch(unusable)) ?? []
  const entries = await mapEntries(dir, names.sort(), async (name) => {
    const info = await files.stat(join(dir, name)).catch(unusable)
    return info === null ? [] : [{ path: join(dir, name), name, info }]
  })
  return entries.flat()
}

export function mostCommonOwner(entries: readonly Entry[]): FileInfo | undefined {
  const own = entries.filter((entry) => isLogFolder(entry) || CHECKPOINT.test(entry.name))
  return [...Map.groupBy(own, ({ info }) => info.uid).values()].sort((a, b) => b.length - a.length)[0]?.[0]?.info
}

/** Whether Kafka treats the entry as a log. Like UnifiedLog.parseTopicPartitionName, this accepts any topic name. */
export function isLogFolder({ name, info }: Entry): boolean {
  return info.kind === 'directory' && /^.+-\d{1,9}$/s.test(withoutSuffix(name)) && !isAsideName(name)
}
