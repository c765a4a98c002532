import { createHash, randomBytes } from 'node:crypto'
import { open, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { codeOf } from '../text/error-text.js'
import { syncFolder } from './sync-folder.js'

/** Helpers for the files that are kept for each cluster, such as drafts and earlier observations. */

/** A cluster id as part of a file name. Kafka's own are 22 characters of base64url; others may be anything. */
export function clusterFileName(clusterId: string): string {
  return /^[\w-]{1,100}$/.test(clusterId) ? clusterId : createHash('sha256').update(clusterId).digest('hex')
}

/** Reads a file, or returns null if it does not exist. */
export async function readIfThere(path: string): Promise<Buffer | null> {
  return readFile(path).catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return null
    throw error
  })
}

/**
 * Replaces a file atomically, with mode 0600. Resolves once the new file would survive a power loss.
 * @param flag `wx` rejects with EEXIST, instead of replacing a file
 */
export async function replaceFile(
  path: string,
  text: string | Iterable<string | Uint8Array> | AsyncIterable<Uint8Array>,
  flag: 'w' | 'wx' = 'w',
): Promise<void> {
  const written = `${path}.${randomBytes(6).toString('hex')}`
  try {
    const file = await open(written, 'wx', 0o600)
    try {
      await writeFile(file, text)
      await file.sync()
    } finally {
      await file.close()
    }
    // An empty file takes the name first. A hard link would do both at once, but FAT and some network disks have none.
    if (flag === 'wx') await writeFile(path, '', { flag, mode: 0o600 })
    await rename(written, path)
    await syncFolder(dirname(path))
  } catch (error) {
    await rm(written, { force: true })
    throw error
  }
}
