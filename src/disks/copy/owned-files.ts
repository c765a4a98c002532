import { createHash } from 'node:crypto'
import type { Disks } from '../../hosts/disks.js'
import type { Ownership } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { CHUNK_BYTES, ChunkCache } from './chunks.js'
import { hostMachine } from './host-machine.js'
import type { Machine } from './machine.js'
import { PartitionRefusal } from './request.js'
import { thisMachine } from './this-machine.js'

export function machineOf(disks: Disks, path: string): Machine {
  const remote = parseHostPath(path)
  return remote === null ? thisMachine : hostMachine(disks, remote.broker)
}

/** How files are written. */
export interface WriteOptions {
  readonly disks: Disks
  /** The owner of the new files, or null to keep them private to this user. */
  readonly owner: Ownership | null
  /** Reports progress. It may throw to stop the writing. */
  readonly advance?: (bytes: number) => void
}

const ZEROS = Buffer.alloc(CHUNK_BYTES)
/** Maximum writes in flight while the next piece is prepared. */
const MAX_PENDING_WRITES = 2
/** The share of a file's progress that is counted for reading it back. */
const READ_BACK_SHARE = 0.25

/**
 * Writes a new file, syncs it, and verifies it by reading it back.
 * @param modifiedAt seconds since 1970. Retention goes by this time where records have no timestamps.
 */
export async function writeVerified<T>(
  { disks, owner, advance }: WriteOptions,
  path: string,
  modifiedAt: number | null,
  fill: (append: (piece: Buffer) => Promise<void>) => Promise<T>,
): Promise<T> {
  const file = await machineOf(disks, path).create(path)
  const writes: Promise<void>[] = []
  let bytes = 0
  try {
    const filled = await fill(async (piece) => {
      // The indexes of a killed broker are 10 MB of holes each.
      const isHole = piece.equals(ZEROS.subarray(0, piece.length))
      const write = isHole ? file.extend(bytes + piece.length) : file.write(piece, bytes)
      write.catch(() => {})
      writes.push(write)
      file.checksum.update(piece)
      bytes += piece.length
      // A hole is made by setting the file's size, which would remove a later write that overtook it.
      await Promise.all(writes.splice(0, isHole ? writes.length : writes.length - MAX_PENDING_WRITES))
      advance?.(piece.length * (1 - READ_BACK_SHARE))
    })
    await Promise.all(writes)
    await file.finish(owner, modifiedAt)
    if ((await file.readBack((read) => advance?.(read * READ_BACK_SHARE))) === file.checksum.digest('hex'))
      return filled
    throw new PartitionRefusal(`${path} does not read back as it was written: check that disk`)
  } finally {
    await Promise.allSettled(writes)
    await file.close()
  }
}

export function writeText(writing: WriteOptions, path: string, text: string): Promise<void> {
  return writeVerified(writing, path, null, (append) => append(Buffer.from(text)))
}

/** @returns the SHA-256 of the file */
export async function copyFile(writing: WriteOptions, from: string, path: string): Promise<string> {
  const { modifiedAt } = await writing.disks.stat(from)
  return writeVerified(writing, path, modifiedAt, (append) => sha256Of(writing.disks, from, append))
}

export async function sha256Of(disks: Disks, path: string, use?: (piece: Buffer) => Promise<void>): Promise<string> {
  const [hash, file] = [createHash('sha256'), await disks.open(path)]
  try {
    const chunks = new ChunkCache(file)
    for (let at = 0; at < file.size; at += CHUNK_BYTES) {
      const piece = await chunks.take(at)
      hash.update(piece)
      await use?.(piece)
    }
    return hash.digest('hex')
  } finally {
    await file.close()
  }
}
