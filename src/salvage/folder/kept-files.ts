import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { copyFile, readdir, rename, stat, truncate, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import type { SalvagedFile, SalvageManifest } from '../manifest.js'

/** As salvagedPath makes them. */
const SEGMENT = /^[^/]+-\d+\/broker-\d+\/\d{20}\.log$/
/** Of what an earlier take wrote and no manifest vouches for. */
const OLD = '.old'

/**
 * What an earlier take has saved for good. A file that was being written when it stopped keeps what the manifest knows of it. What is damaged, or behind
 * that, or in no manifest, is read again; until all is saved it stays as `*.old`, for its replica may have been cut meanwhile.
 * @returns with what is damaged among `missing`: this take may be of another disk, or of other partitions
 */
export async function keptFiles(
  folder: string,
  earlier: SalvageManifest | null,
): Promise<Pick<SalvageManifest, 'files' | 'missing'>> {
  const kept: SalvagedFile[] = []
  const missing = [...(earlier?.missing ?? [])]
  for (const file of earlier?.files ?? []) {
    const { topic, topicId, partition, broker, ranges, path } = file
    if (await isKept(folder, file)) kept.push(file)
    else
      missing.push({
        topic,
        topicId,
        partition,
        broker,
        ranges,
        reason: `${path} was damaged or deleted: save it again`,
      })
  }
  const known = new Set(kept.map(({ path }) => path))
  for (const path of await filesBelow(folder)) {
    if (SEGMENT.test(path) && !known.has(path)) await rename(join(folder, path), join(folder, path + OLD))
  }
  return { files: kept, missing }
}

/** Everything was saved again: what was kept aside is not needed any more. */
export async function removeOld(folder: string): Promise<void> {
  for (const path of await filesBelow(folder)) if (path.endsWith(`.log${OLD}`)) await unlink(join(folder, path))
}

async function filesBelow(folder: string): Promise<string[]> {
  const paths: string[] = []
  for (const partition of await readdir(folder, { withFileTypes: true })) {
    if (!partition.isDirectory()) continue
    const names = await readdir(join(folder, partition.name), { recursive: true })
    paths.push(...names.map((name) => `${partition.name}/${name}`))
  }
  return paths
}

async function isKept(folder: string, { path, bytes, sha256 }: SalvagedFile): Promise<boolean> {
  const whole = join(folder, path)
  const size = await stat(whole).then(
    (found) => (found.isFile() ? found.size : -1),
    () => -1,
  )
  if (size < bytes) return false
  if ((await sha256Of(whole, bytes)) !== sha256) return false
  if (size > bytes) {
    await copyFile(whole, whole + OLD)
    await truncate(whole, bytes)
  }
  return true
}

/** Of the first `bytes` of a file. */
async function sha256Of(path: string, bytes: number): Promise<string> {
  const hash = createHash('sha256')
  if (bytes > 0) for await (const piece of createReadStream(path, { end: bytes - 1 })) hash.update(piece as Buffer)
  return hash.digest('hex')
}
