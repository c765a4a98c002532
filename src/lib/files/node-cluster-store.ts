import { createHash, type Hash } from 'node:crypto'
import { open, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { isJsonObject } from '../strict-json.js'
import { errorText } from '../text/error-text.js'
import { clusterFileName, readIfThere, replaceFile } from './cluster-file.js'
import type { ClusterStore } from './cluster-store.js'
import { lockFileBriefly } from './folder-lock.js'
import { makeFolder } from './make-folder.js'
import { systemProcesses } from './process-table.js'

/** Stored files are far smaller: a larger one is not read into memory. */
const MAX_FILE_BYTES = 256 * 1024 * 1024

export interface Stored<T> {
  readonly clusterId: string
  readonly value: T
}

/** How one kind of value is stored in files named `<prefix><cluster>.json`. */
export interface StoredFormat<T> {
  readonly prefix: string
  /** The key that holds the format number, and the newest number that `parse` understands. */
  readonly version: { readonly key: string; readonly newest: number }
  /** The value of a cluster that has no file. */
  readonly nothing: T
  /** Null: some part of the file cannot be understood. */
  parse(bytes: Uint8Array, path: string): Stored<T> | null | Promise<Stored<T> | null>
  /** Whole, or in pieces that are made as they are written. Null: the value needs no file. */
  text(clusterId: string, value: T): string | Iterable<string> | null | Promise<string>
  /** Runs under the lock, before the file at `path` changes. */
  beforeWrite?(path: string, kept: T, next: T): Promise<void>
}

/**
 * A store with one file for each cluster, for its owner alone (folder 0700, file 0600). Files are replaced whole, so
 * readers take no lock. A file that cannot be understood is reported and never replaced: it may hold safety facts.
 */
export function nodeClusterStore<T>(folder: string, format: StoredFormat<T>): ClusterStore<T> {
  // The console reads every few seconds, and parsing a large file takes far longer than hashing it.
  let last: { readonly path: string; readonly digest: string; readonly value: T } | null = null

  async function load(clusterId: string): Promise<T> {
    const path = join(folder, fileName(format, clusterId))
    const known = last
    if (known?.path === path && known.digest === (await digestOfFile(path))) return known.value
    const bytes = await readStored(path)
    if (bytes === null) return format.nothing
    const stored = await format.parse(bytes, path)
    if (stored?.clusterId !== clusterId) throw new Error(`${path} ${whyUnreadable(bytes, format.version)}`)
    last = { path, digest: createHash('sha256').update(bytes).digest('hex'), value: stored.value }
    return stored.value
  }

  async function write(clusterId: string, kept: T, next: T): Promise<void> {
    const path = join(folder, fileName(format, clusterId))
    const text = await format.text(clusterId, next)
    await format.beforeWrite?.(path, kept, next)
    if (text === null) return rm(path, { force: true })
    const hash = createHash('sha256')
    await replaceFile(path, hashed(typeof text === 'string' ? [text] : text, hash))
    last = { path, digest: hash.digest('hex'), value: next }
  }

  async function update(clusterId: string, change: (kept: T) => T): Promise<T> {
    // Most updates change nothing. Finding that out without the lock leaves the folder untouched.
    const before = await load(clusterId)
    const proposed = change(before)
    if (proposed === before) return before
    makeFolder(folder)
    const release = await lockFileBriefly(folder, fileName(format, clusterId), systemProcesses)
    try {
      const kept = await load(clusterId)
      const next = kept === before ? proposed : change(kept)
      if (next !== kept) await write(clusterId, kept, next)
      return next
    } finally {
      await release()
    }
  }

  return { load, update }
}

/** The values of all clusters in the folder, by file name. Files that cannot be read are left out. */
async function allStored<T>(folder: string, format: StoredFormat<T>): Promise<Stored<T>[]> {
  const names = await readdir(folder).catch(() => [])
  const found: Stored<T>[] = []
  for (const name of names.filter((name) => name.startsWith(format.prefix) && name.endsWith('.json')).sort()) {
    const path = join(folder, name)
    const bytes = await readStored(path).catch(() => null)
    const stored = bytes === null ? null : await format.parse(bytes, path)
    // A copy under another name is not what `load` would return.
    if (stored !== null && fileName(format, stored.clusterId) === name) found.push(stored)
  }
  return found
}

/** As `allStored`, of the clusters that were reached at one of these servers. */
export async function storedAt<T extends { readonly servers: readonly string[] }>(
  folder: string,
  format: StoredFormat<T>,
  servers: readonly string[],
): Promise<Stored<T>[]> {
  return (await allStored(folder, format)).filter(({ value }) => value.servers.some((at) => servers.includes(at)))
}

/** The clusters of which the folder holds a file of any kind, ascending. A damaged file counts by its name. */
export async function storedClusterIds(folder: string): Promise<string[]> {
  const ids = new Set<string>()
  for (const name of await readdir(folder).catch(() => [])) {
    const inName = /^(?:incident|seen-empty|seen-placements)-([\w-]+)\.json$/.exec(name)?.[1]
    if (inName === undefined) continue
    // The name of an unusual id is its digest, so the id has to be read from the file.
    const bytes = /^[0-9a-f]{64}$/.test(inName) ? await readStored(join(folder, name)).catch(() => null) : null
    const inFile = bytes === null ? undefined : valueAt(bytes, 'clusterId')
    ids.add(typeof inFile === 'string' ? inFile : inName)
  }
  return [...ids].sort()
}

function fileName({ prefix }: { readonly prefix: string }, clusterId: string): string {
  return `${prefix}${clusterFileName(clusterId)}.json`
}

async function readStored(path: string): Promise<Buffer | null> {
  const found = await stat(path).catch(() => null)
  if (found !== null && !found.isFile()) throw new Error(`${path}: is not a regular file`)
  if (found !== null && found.size > MAX_FILE_BYTES) throw new Error(`${path}: is larger than ${MAX_FILE_BYTES} bytes`)
  return readIfThere(path).catch((error: unknown) => {
    throw new Error(`${path}: ${errorText(error)}`)
  })
}

function* hashed(pieces: Iterable<string>, hash: Hash): Generator<Buffer> {
  for (const piece of pieces) {
    const bytes = Buffer.from(piece)
    hash.update(bytes)
    yield bytes
  }
}

const HASHED_AT_ONCE = 1024 * 1024

/** Null: the file cannot be read; `readStored` says why. */
async function digestOfFile(path: string): Promise<string | null> {
  const found = await stat(path).catch(() => null)
  if (found === null || !found.isFile() || found.size > MAX_FILE_BYTES) return null
  const file = await open(path).catch(() => null)
  if (file === null) return null
  try {
    const hash = createHash('sha256')
    const buffer = Buffer.allocUnsafe(Math.min(found.size + 1, HASHED_AT_ONCE))
    for (;;) {
      const { bytesRead } = await file.read(buffer)
      if (bytesRead === 0) return hash.digest('hex')
      hash.update(buffer.subarray(0, bytesRead))
    }
  } catch {
    return null
  } finally {
    await file.close()
  }
}

function whyUnreadable(bytes: Buffer, { key, newest }: StoredFormat<unknown>['version']): string {
  const version = valueAt(bytes, key)
  return typeof version === 'number' && version > newest
    ? `has format ${version}, which needs a newer kafka-recovery`
    : 'is damaged, or not a file of this program'
}

function valueAt(bytes: Buffer, key: string): unknown {
  try {
    const value: unknown = JSON.parse(bytes.toString())
    return isJsonObject(value) ? value[key] : undefined
  } catch {
    return undefined
  }
}
