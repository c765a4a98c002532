import { createHash } from 'node:crypto'
import { readdir, readFile, realpath, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { clusterFileName, replaceFile } from '../../lib/files/cluster-file.js'
import { linesIfThere } from '../../lib/files/file-lines.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { errorText } from '../../lib/text/error-text.js'
import { MANIFEST_NAME } from '../manifest-file.js'
import { type OpenedSalvage, openSalvage } from '../reading/open-salvage.js'
import { damageOf, type SavedPartition, type SavedSelection, savedPartitions } from '../reading/saved-partition.js'
import { JOURNAL_NAME, ProducedBefore, withoutRecords } from './produce-journal.js'

/**
 * A folder of saved records (a salvage), with the journal of its replays. `isNamed` is true if the command names it.
 * The others are read only to complete the picture, for example with a COMMIT marker or an earlier replay.
 */
export interface HistoryFolder {
  readonly salvage: OpenedSalvage
  readonly isNamed: boolean
  /** The partitions that matter to this run, by partitionName. */
  readonly partitions: ReadonlyMap<string, SavedPartition>
  readonly journal: ProducedBefore
}

/** The salvages of a cluster that this machine remembers. */
export interface KnownSalvages {
  readonly folders: readonly string[]
  /** Paths of journal backups, which outlive their folders. */
  readonly journals: readonly string[]
}

/** The folders and journals that were not named, but concern the same partitions. */
export interface RelatedSalvages {
  readonly folders: readonly HistoryFolder[]
  readonly backups: readonly ProducedBefore[]
  /** One line for each part that cannot be read. */
  readonly problems: readonly string[]
}

/** Opens each folder once, however often it is named. @throws InputFileError */
export async function openNamed(paths: readonly string[], selection: SavedSelection): Promise<HistoryFolder[]> {
  const folders = new Map<string, HistoryFolder>()
  for (const path of paths) {
    const salvage = await openSalvage(path)
    const partitions = new Map(
      savedPartitions(salvage.manifest, selection).map((saved) => [partitionName(saved), saved]),
    )
    folders.set(await realpath(path), { salvage, isNamed: true, partitions, journal: await ProducedBefore.read(path) })
  }
  return [...folders.values()]
}

/** Finds other salvages of the same partitions: those that this machine knows, and those beside a named folder. */
export async function openRelated(named: readonly HistoryFolder[], known: KnownSalvages): Promise<RelatedSalvages> {
  const own = await Promise.all(named.map(({ salvage }) => realpath(salvage.folder)))
  const candidates = [...known.folders, ...(await Promise.all(own.map(salvagesBeside))).flat()]
  const paths = new Set((await Promise.all(candidates.map((path) => realpath(path).catch(() => [])))).flat())
  const problems: string[] = []
  const readJournal = (folder: string, name?: string): Promise<ProducedBefore | null> =>
    ProducedBefore.read(folder, name).catch((error: unknown) => {
      problems.push(errorText(error))
      return null
    })
  const folders: HistoryFolder[] = []
  for (const path of paths) {
    const salvage = own.includes(path) ? null : await openSalvage(path).catch(() => null)
    if (salvage === null || salvage.manifest.clusterId !== named[0]?.salvage.manifest.clusterId) continue
    const partitions = new Map<string, SavedPartition>()
    for (const saved of savedPartitions(salvage.manifest, {})) {
      const wanted = named.flatMap((folder) => folder.partitions.get(partitionName(saved)) ?? [])
      if (!wanted.some(({ topicId }) => sameTopic(saved, topicId))) continue
      const damage = await damageOf(path, saved)
      if (damage !== null) problems.push(damage)
      // The files are damaged, but the journal still shows which of their records were replayed.
      partitions.set(partitionName(saved), damage === null ? saved : { ...saved, files: [] })
    }
    const journal = partitions.size === 0 ? null : await readJournal(path)
    if (journal !== null) folders.push({ salvage, isNamed: false, partitions, journal })
  }
  const backups = await Promise.all(known.journals.map((path) => readJournal(dirname(path), basename(path))))
  return { folders, backups: backups.filter((journal) => journal !== null), problems }
}

/**
 * Finds the salvages next to a folder. They must have its owner, since anyone could plant one in a shared directory.
 */
async function salvagesBeside(folder: string): Promise<string[]> {
  const ownerOf = async (path: string): Promise<number | undefined> =>
    (await stat(join(path, MANIFEST_NAME)).catch(() => null))?.uid
  const owner = await ownerOf(folder)
  const found: string[] = []
  for (const entry of await readdir(dirname(folder), { withFileTypes: true }).catch(() => [])) {
    const path = join(dirname(folder), entry.name)
    if (entry.isDirectory() && (await ownerOf(path)) === owner) found.push(path)
  }
  return found
}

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
  const journal = join(path, JOURNAL_NAME)
  for await (const first of linesIfThere(journal)) {
    // The first line distinguishes this journal from that of an earlier folder at the same path.
    return replaceFile(join(directory, `${digestOf(`${path}${first}`)}.jsonl`), withoutRecords(journal))
  }
}

/**
 * Reads the index. It never rejects, since the replay of a folder that is missed here is still detected in the topic.
 */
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
