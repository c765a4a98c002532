import { appendFileSync, existsSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const SECTOR_BYTES = 512
/** A batch's header has this many bytes, and its records follow. */
const HEADER_BYTES = 61

/** The files of a node's metadata log, with the oldest first. */
export function metadataFilesIn(metadataDir: string, suffix = ''): string[] {
  const folder = join(metadataDir, '__cluster_metadata-0')
  const names = existsSync(folder) ? readdirSync(folder) : []
  // A new voter gets a checkpoint at offset 0 from its format, which is no snapshot of the cluster.
  return names
    .filter((name) => name.endsWith(suffix) && !/^0+-0+\.checkpoint$/.test(name))
    .sort()
    .map((name) => join(folder, name))
}

/** What can happen to the newest file of a kind. README.md describes each. */
export const METADATA_DAMAGE = {
  segment: {
    suffix: '.log',
    damage(path: string) {
      const bytes = readFileSync(path)
      const from = Math.floor(bytes.length / 2)
      writeFileSync(path, bytes.fill(0, from, Math.min(from + SECTOR_BYTES, bytes.length)))
    },
  },
  snapshot: {
    suffix: '.checkpoint',
    damage: (path: string) => truncateSync(path, Math.floor(statSync(path).size / 2)),
  },
  end: {
    suffix: '.log',
    damage: (path: string) => appendFileSync(path, Buffer.alloc(HEADER_BYTES - 1)),
  },
  vote: {
    suffix: 'quorum-state',
    damage: (path: string) => writeFileSync(path, Buffer.alloc(statSync(path).size)),
  },
}
export type MetadataDamage = keyof typeof METADATA_DAMAGE
