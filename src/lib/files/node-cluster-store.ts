import { open, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { parseJson } from '../json.js'
import { isJsonObject } from '../strict-json.js'
import { errorText } from '../text/error-text.js'
import { clusterFileName, readIfThere, replaceFile } from './cluster-file.js'
import type { ClusterStore } from './cluster-store.js'
import { writingState } from './folder-fault.js'
import { lockFileBriefly } from './folder-lock.js'
import { makeFolder } from './make-folder.js'
import { systemProcesses } from './process-table.js'

/** A larger file is not read into memory. Files that this program stores are far smaller. */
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
  /** Parses a file. Returns null if some part of it cannot be understood. */
  parse(bytes: Uint8Array, path: string): Stored<T> | null | Promise<Stored<T> | null>
  /** The file's text, whole or as lazily made pieces. Null if the value needs no file. */
  text(clusterId: string, value: T): string | Iterable<string> | null | Promise<string>
  /** Runs under the lock, before the file at `path` changes. */
  beforeWrite?(path: string, kept: T, next: T): Promise<void>
}

/**
 * A store with one file for each cluster, for its owner alone (folder 0700, file 0600). Files are replaced whole, so
 * readers take no lock. A file that cannot be understood is reported and never replaced: it may hold safety facts.
 */
export function nodeClusterStore<T>(folder: string, format: StoredFormat<T>): ClusterStore<T> {
  // The console reads every few seconds, and parsing a large file takes far longer than comparing its bytes.
  let last: { readonly path: string; readonly pieces: readonly Buffer[]; readonly value: T } | null = null

  async function load(clusterId: string): Promise<T> {
    const path = join(folder, fileName(format, clusterId))
    const known = last
    if (known?.path === path && (await fileHolds(path, known.pieces))) return known.value
    const bytes = await readStored(path)
    if (bytes === null) return format.nothing
    const stored = await format.parse(bytes, path)
    if (stored?.clusterId !== clusterId) throw new Error(`${path} ${whyUnreadable(bytes, format.version)}`)
    last = { path, pieces: [bytes], value: stored.value }
    return stored.value
  }

  async function write(clusterId: string, kept: T, next: T): Promise<void> {
    const path = join(folder, fileName(format, clusterId))
    const text = await format.text(clusterId, next)
    await format.beforeWrite?.(path, kept, next)
    if (text === null) return rm(path, { force: true })
    const pieces: Buffer[] = []
    await replaceFile(path, collected(typeof text === 'string' ? [text] : text, pieces))
    last = { path, pieces, value: next }
  }

  async function update(clusterId: string, change: (kept: T) => T): Promise<T> {
    // Most updates change nothing. Checking that before taking the lock leaves the folder untouched.
    const before = await load(clusterId)
    const proposed = change(before)
    if (proposed === before) return before
    return writingState(folder, async () => {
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
    })
  }

  return { load, update }
}

/** The values of the clusters that were reached at one of these servers, by file name. Unreadable files are left out. */
export async function storedAt<T extends { readonly servers: readonly string[] }>(
  folder: string,
  format: StoredFormat<T>,
  servers: readonly string[],
): Promise<Stored<T>[]> {
  const names = await readdir(folder).catch(() => [])
  const found: Stored<T>[] = []
  for (const name of names.filter((name) => name.startsWith(format.prefix) && name.endsWith('.json')).sort()) {
    const path = join(folder, name)
    const bytes = await readStored(path).catch(() => null)
    const stored = bytes === null ? null : await format.parse(bytes, path)
    // A copy under another name is not what `load` would return.
    if (stored !== null && fileName(format, stored.clusterId) === name) found.push(stored)
  }
  return found.filter(({ value }) => value.servers.some((at) => servers.includes(at)))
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

/** Each write takes a turn of the thread pool, which costs as much as encoding many lines. */
const WRITTEN_AT_ONCE = 64 * 1024

/** Joins the texts into pieces for writing, and adds each piece to `pieces`. */
function* collected(texts: Iterable<string>, pieces: Buffer[]): Generator<Buffer> {
  let unwritten = ''
  const nextPiece = (): Buffer => {
    const bytes = Buffer.from(unwritten)
    unwritten = ''
    pieces.push(bytes)
    return bytes
  }
  for (const text of texts) {
    unwritten += text
    if (unwritten.length >= WRITTEN_AT_ONCE) yield nextPiece()
  }
  yield nextPiece()
}

const COMPARED_AT_ONCE = 1024 * 1024

/** Whether the file has exactly these bytes. False if it cannot be read; `readStored` says why. */
async function fileHolds(path: string, pieces: readonly Buffer[]): Promise<boolean> {
  const found = await stat(path).catch(() => null)
  const file = found?.isFile() === true ? await open(path).catch(() => null) : null
  if (found === null || file === null) return false
  const buffer = Buffer.allocUnsafe(Math.min(found.size + 1, COMPARED_AT_ONCE))
  const next = async (): Promise<Buffer> => buffer.subarray(0, (await file.read(buffer)).bytesRead)
  try {
    let read = await next()
    for (let piece of pieces) {
      while (piece.length > 0) {
        const length = Math.min(piece.length, read.length)
        if (length === 0 || piece.compare(read, 0, length, 0, length) !== 0) return false
        piece = piece.subarray(length)
        read = length < read.length ? read.subarray(length) : await next()
      }
    }
    return read.length === 0
  } catch {
    return false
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
  const value = parseJson(bytes.toString())
  return isJsonObject(value) ? value[key] : undefined
}
