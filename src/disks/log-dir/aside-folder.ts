import { createHash } from 'node:crypto'
import { basename, dirname, join } from 'node:path'
import { type Files, unusable } from '../../hosts/files.js'
import { METADATA_TOPIC } from './folder-names.js'

/**
 * Whether the parent of a log directory can keep files permanently.
 * - otherMount: the directory is the root of a volume. Its parent may belong to a container, and vanish with it.
 * - denied: this user may not write there.
 */
export type ParentState = 'usable' | 'otherMount' | 'denied'

export async function parentStateOf(files: Files, logDir: string): Promise<ParentState> {
  const read = (path: string) => Promise.all([files.stat(path).catch(unusable), files.space(path).catch(unusable)])
  const [[dir, dirSpace], [parent, parentSpace]] = await Promise.all([read(logDir), read(`${dirname(logDir)}/`)])
  // Comparing devices misses a bind mount, such as a local volume inside an emptyDir on the same disk.
  if (dir?.device !== parent?.device || dirSpace?.mountId !== parentSpace?.mountId) return 'otherMount'
  return parentSpace?.isDenied === true ? 'denied' : 'usable'
}

/**
 * Chooses the folder into which remedies move files, so that Kafka ignores them. It is on the log directory's own
 * mount, so a move is only a rename, and the moved files last as long as the logs.
 * @param taken the names in the broker's other directories
 */
export function asideFolderOf(realDir: string, parent: ParentState, taken: ReadonlySet<string>): string {
  return parent === 'usable' ? `${realDir}.aside` : join(realDir, asideName(realDir, taken))
}

/** The `asideFolderOf` each of a node's directories, for changes that no inspection has planned. */
export async function asideFoldersOf(files: Files, dirs: readonly string[]): Promise<Map<string, string>> {
  const asides = dirs.map(async (dir) => {
    const real = await files.realPath(dir)
    return [dir, asideFolderOf(real, await parentStateOf(files, real), new Set())] as const
  })
  return new Map(await Promise.all(asides))
}

/** Whether a result of `asideFolderOf` lies inside its log directory. */
export function isInsideLogDir(asideFolder: string): boolean {
  return basename(asideFolder).startsWith(`${METADATA_TOPIC}-`)
}

/**
 * Names a folder that can stay inside a log directory, such as `__cluster_metadata-482913`.
 *
 * Kafka exits if a folder there is not named like a partition, and renames or deletes the folder of a partition that it
 * does not know. But Kafka 3 and 4 skip every folder of the metadata topic, whose only real partition is 0. Kafka 2 loads
 * it as an empty log, which it never deletes and whose subfolders it ignores. For Kafka 2, the broker's user must
 * therefore own the folder, and no two directories of a broker may have the same name.
 */
export function asideName(seed: string, taken: ReadonlySet<string>): string {
  const name = `${METADATA_TOPIC}-${100_000 + (createHash('sha256').update(seed).digest().readUInt32BE() % 900_000)}`
  return taken.has(name) ? asideName(`${seed}/`, taken) : name
}
