import { createHash } from 'node:crypto'
import { createReadStream, mkdirSync, type Stats, writeFileSync } from 'node:fs'
import { chmod, chown, open, stat, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { WINDOW_BYTES } from '../log-dir/disk-file.js'
import { PartitionRefusal } from './request.js'
import { systemCalls } from './system-calls.js'

/** The owner and mode of a directory. Its files get the same, without the execute bits. */
export type Ownership = Pick<Stats, 'uid' | 'gid' | 'mode'>

/**
 * For new entries of a log directory. The directory itself may belong to root and be writable by the broker's group,
 * so the owner is that of a checkpoint, which the broker replaces all the time.
 */
export async function ownershipIn(logDir: string): Promise<Ownership> {
  const dir = await stat(logDir)
  const { uid, gid } = await stat(join(logDir, 'replication-offset-checkpoint')).catch(() => dir)
  return { uid, gid, mode: dir.mode }
}

/** A file to write: given text, or the first `bytes` of another file. */
export type PlannedFile = { readonly name: string; readonly bytes: number } & (
  | { readonly text: string }
  | { readonly from: string }
)

export interface WrittenFile {
  readonly name: string
  readonly bytes: number
  readonly sha256: string
}

const ZEROS = Buffer.alloc(WINDOW_BYTES)

export function textFile(name: string, text: string): PlannedFile {
  return { name, text, bytes: Buffer.byteLength(text) }
}

/**
 * Makes a directory or an empty file in a log directory. It is open to all until it has its owner: Kafka takes a log
 * directory offline for an entry that it may not write, and a kill can come between the two steps.
 */
export async function createFor(owner: Ownership, kind: 'directory' | 'file', path: string): Promise<void> {
  const mask = process.umask(0)
  try {
    if (kind === 'directory') mkdirSync(path)
    else writeFileSync(path, '', { flag: 'wx' })
  } finally {
    process.umask(mask)
  }
  await chown(path, owner.uid, owner.gid)
  await chmod(path, owner.mode & (kind === 'directory' ? 0o7777 : 0o666))
}

/**
 * Writes a new file, syncs it, and verifies it by reading it back from the disk.
 * @param owner null: for this user alone
 * @param onBytes may throw to stop the writing
 */
export async function writeVerified(
  file: PlannedFile,
  path: string,
  owner: Ownership | null,
  onBytes: (bytes: number) => void = () => {},
): Promise<WrittenFile> {
  const hash = createHash('sha256')
  const handle = await open(path, 'wx', 0o600)
  try {
    let at = 0
    for await (const piece of 'text' in file ? [Buffer.from(file.text)] : piecesOf(file.from, file.bytes)) {
      hash.update(piece)
      // The indexes of a killed broker are 10 MB of holes each.
      let done = piece.equals(ZEROS.subarray(0, piece.length)) ? piece.length : 0
      while (done < piece.length) done += (await handle.write(piece, done, piece.length - done, at + done)).bytesWritten
      at += piece.length
      onBytes(piece.length)
    }
    await handle.truncate(file.bytes)
    if (owner !== null) {
      await handle.chown(owner.uid, owner.gid)
      await handle.chmod(owner.mode & 0o666)
    }
    if ('from' in file) {
      // Retention goes by this time where records have no timestamps.
      const { atime, mtime } = await stat(file.from)
      await utimes(path, atime, mtime)
    }
    await handle.sync()
    systemCalls().dropCache(handle.fd)
  } finally {
    await handle.close()
  }
  const sha256 = hash.digest('hex')
  if ((await sha256Of(path, file.bytes)) !== sha256) {
    throw new PartitionRefusal(`${path} does not read back as it was written: check that disk`)
  }
  return { name: file.name, bytes: file.bytes, sha256 }
}

/** Of the first `bytes` of a file. */
export async function sha256Of(path: string, bytes: number): Promise<string> {
  const hash = createHash('sha256')
  for await (const piece of piecesOf(path, bytes)) hash.update(piece)
  return hash.digest('hex')
}

function piecesOf(path: string, bytes: number): AsyncIterable<Buffer> | Buffer[] {
  return bytes === 0 ? [] : createReadStream(path, { end: bytes - 1, highWaterMark: WINDOW_BYTES })
}
