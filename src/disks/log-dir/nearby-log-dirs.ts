import type { Files } from '../../hosts/files.js'
import { bytesText } from '../../lib/text/bytes.js'
import { count, counted } from '../../lib/text/wording.js'
import { entriesIn, isLogFolder, mapEntries } from './entries.js'
import { METADATA_TOPIC, parseFolder } from './folder-names.js'

/** A log directory below or beside the one that was named. */
export interface NearbyLogDir {
  readonly path: string
  /** The partitions' folders whose segments are not empty. */
  readonly folders: readonly string[]
  readonly bytes: number
}

const DIRS_SHOWN = 5

/** Measures a directory's segments without opening them. */
export async function measureLogDir(files: Files, path: string): Promise<NearbyLogDir> {
  const logs = (await entriesIn(files, path)).filter(
    (entry) => isLogFolder(entry) && parseFolder(entry.name)?.topic !== METADATA_TOPIC,
  )
  const sizes = await mapEntries(path, logs, async (log) =>
    (await entriesIn(files, log.path)).reduce(
      (sum, { name, info }) => sum + (name.endsWith('.log') ? info.size : 0),
      0,
    ),
  )
  return {
    path,
    folders: logs.filter((_, index) => sizes[index] !== 0).map(({ name }) => name),
    bytes: sizes.reduce((sum, size) => sum + size, 0),
  }
}

/** Lists the directories with what they hold, the largest first. */
export function nearbyLogDirsText(dirs: readonly NearbyLogDir[]): string {
  const texts = dirs
    .toSorted((a, b) => b.bytes - a.bytes)
    .map(({ path, folders, bytes }) =>
      bytes === 0 ? `${path} (no records)` : `${path} (${bytesText(bytes)} in ${counted(folders.length, 'log')})`,
    )
  const more = dirs.length > DIRS_SHOWN ? ` and ${count(dirs.length - DIRS_SHOWN)} more` : ''
  return texts.slice(0, DIRS_SHOWN).join(', ') + more
}
