import { createHash } from 'node:crypto'
import { readdir, readFile, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { clusterFileName, readIfThere, replaceFile } from '../../lib/files/cluster-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import type { KnownSalvages } from './history-folders.js'
import { JOURNAL_NAME } from './produce-journal.js'

/**
 * The index of a machine's salvage folders: for each cluster a directory with one file per fact, so that writers need
 * no lock. `*.path` holds a folder's path, and `*.jsonl` a backup of its journal. Neither contains records.
 */

/** Notes where a folder is, and backs up its journal. @throws the system's error */
export async function rememberSalvage(index: string, clusterId: string, folder: string): Promise<void> {
  const directory = join(index, clusterFileName(clusterId))
  const path = await realpath(folder)
  makeFolder(directory)
  await replaceFile(join(directory, `${digestOf(path)}.path`), path)
  const journal = String((await readIfThere(join(path, JOURNAL_NAME))) ?? '')
  // The first line tells this journal from that of an earlier folder at the same path.
  const name = digestOf(path + journal.slice(0, journal.indexOf('\n')))
  if (journal !== '') await replaceFile(join(directory, `${name}.jsonl`), journal)
}

/** Never rejects: copies from a folder that is missed here are still detected in the topic. */
export async function rememberedSalvages(index: string, clusterId: string): Promise<KnownSalvages> {
  const paths = await pathsIn(join(index, clusterFileName(clusterId)))
  const folders = paths.filter((path) => path.endsWith('.path')).map((path) => readFile(path, 'utf8').catch(() => []))
  return { folders: (await Promise.all(folders)).flat(), journals: paths.filter((path) => path.endsWith('.jsonl')) }
}

/** The entries of a directory; none if it cannot be read. */
export async function pathsIn(directory: string): Promise<string[]> {
  return (await readdir(directory).catch(() => [])).map((name) => join(directory, name))
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 24)
}
