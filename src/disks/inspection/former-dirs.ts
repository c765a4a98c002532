import { dirname, join } from 'node:path'
import { type Files, nullIfUnreadable, unusable } from '../../hosts/files.js'
import type { Layout } from '../../hosts/layout.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { mapEntries } from '../log-dir/entries.js'
import { metaIn } from '../log-dir/mounted-log-dir.js'
import { measureLogDir, type NearbyLogDir } from '../log-dir/nearby-log-dirs.js'
import type { InspectedDirectory, Inspection } from './inspection.js'

/** A parent with more entries, such as /tmp, is not searched. */
const MAX_SIBLINGS = 1000

/**
 * Finds the directories beside an empty log directory in which the same broker has left records, as after a change of
 * log.dirs. Without the broker's settings, a sibling may be another of its current directories. It then counts only if
 * it has records of a partition that is empty here, because a broker keeps each partition in one directory.
 */
export async function findFormerLogDirs(
  files: Files,
  { path, logs }: InspectedDirectory,
  { broker, clusterId, directories }: Inspection,
  layout: Layout | null,
): Promise<NearbyLogDir[]> {
  const isBlank = layout?.isComplete === true && directories.every((dir) => dir.logs.length === 0)
  if ((logs.length === 0 && !isBlank) || logs.some(({ offsets }) => offsets?.logEndOffset !== 0)) return []
  const names = (await files.list(dirname(path)).catch(unusable)) ?? []
  if (names.length > MAX_SIBLINGS) return []
  const named = [...directories.map((dir) => dir.path), ...(layout?.logDirs ?? [])]
  const current = await Promise.all(named.map((dir) => files.realPath(dir).catch(unusable)))
  const empty = new Set(logs.map(({ folder }) => folder))
  const examine = async (sibling: string): Promise<NearbyLogDir | null> => {
    const meta = await metaIn(files, sibling)
    if (meta?.broker !== broker || (clusterId !== null && meta.clusterId !== clusterId)) return null
    if (current.includes(await files.realPath(sibling)) || (await isInUse(files, sibling))) return null
    const measured = await measureLogDir(files, sibling)
    return measured.folders.some((folder) => isBlank || empty.has(folder)) ? measured : null
  }
  const found = await mapEntries(path, names.sort(), (name) =>
    examine(join(dirname(path), name)).catch(nullIfUnreadable),
  )
  return found.filter((dir) => dir !== null)
}
