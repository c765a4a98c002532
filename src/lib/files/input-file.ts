import { open, stat } from 'node:fs/promises'
import { InputFileError } from '../input-file-error.js'
import { LIMITS, tooLargeText } from '../limits.js'
import { standardInput } from '../standard-input.js'

/** Room for what does not tell its size. Bytes. */
const FIRST_BYTES = 64 * 1024
/** Factor by which that room grows. */
const GROWTH = 8

/** Reads a whole file that the operator named, or stdin for `-`. A missing, unreadable or too large file, and a directory: InputFileError. */
export async function readInputFile(path: string): Promise<Uint8Array> {
  return standardInput(path) ?? readUpTo(path, null)
}

/**
 * The same, of a file that has to be a regular one: for a program that lives on. A named pipe that no one writes to would hold a thread of Node's
 * for ever, and the end of the process with it. `limit`: bytes.
 */
export async function readRegularFile(path: string, limit: number = LIMITS.documentBytes): Promise<Uint8Array> {
  const found = await stat(path).catch(() => null)
  // What is missing or a directory is reported by the reading.
  if (found !== null && !found.isFile() && !found.isDirectory()) {
    throw new InputFileError(`${path}: is no regular file, one is expected`)
  }
  return readUpTo(path, limit)
}

/** `most`: bytes; null: as it is usual for files and streams. */
async function readUpTo(path: string, most: number | null): Promise<Uint8Array> {
  try {
    const file = await open(path, 'r')
    try {
      const found = await file.stat()
      const limit = most ?? (found.isFile() ? LIMITS.documentBytes : LIMITS.streamBytes)
      const tooLarge = (): InputFileError => new InputFileError(`${path}: ${tooLargeText(limit, !found.isFile())}`)
      if (found.isFile() && found.size > limit) throw tooLarge()
      // One more than there is: so the end is seen, and pieces of a large file are not kept beside the whole.
      let bytes = Buffer.allocUnsafe(Math.min(limit, Math.max(found.size, FIRST_BYTES)) + 1)
      for (let size = 0; ; ) {
        const { bytesRead } = await file.read(bytes, size, bytes.length - size, null)
        if (bytesRead === 0) return bytes.subarray(0, size)
        size += bytesRead
        if (size > limit) throw tooLarge()
        if (size === bytes.length) {
          // Not Buffer.concat, which would fill the rest with zeros and so occupy it.
          const larger = Buffer.allocUnsafe(Math.min(GROWTH * size, limit + 1))
          bytes.copy(larger)
          bytes = larger
        }
      }
    } finally {
      await file.close()
    }
  } catch (error) {
    throw error instanceof InputFileError ? error : new InputFileError(`${path}: ${causeText(error)}`)
  }
}

function causeText(error: unknown): string {
  const code = (error as NodeJS.ErrnoException).code
  switch (code) {
    case 'ENOENT':
      return 'no such file'
    case 'EISDIR':
      return 'is a directory, a file is expected'
    case 'EACCES':
    case 'EPERM':
      return 'may not be read by this user'
    default:
      return `cannot be read (${code ?? 'unknown error'})`
  }
}
