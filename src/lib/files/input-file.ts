import { createReadStream } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { InputFileError } from '../input-file-error.js'
import { LIMITS } from '../limits.js'
import { readLimited, TooLargeError } from '../read-limited.js'
import { standardInput } from '../standard-input.js'
import { codeOf } from '../text/error-text.js'

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'is a directory, a file is expected',
  EACCES: 'may not be read by this user',
  EPERM: 'may not be read by this user',
}

/**
 * Reads a file that the operator named, or stdin for `-`.
 * @throws InputFileError if it is missing, unreadable, too large or a directory
 */
export async function readInputFile(path: string): Promise<Uint8Array> {
  return standardInput(path) ?? readUpTo(path, LIMITS.documentBytes)
}

/**
 * Like `readInputFile`, but accepts only a regular file of at most `limit` bytes. A long-running process needs that: a
 * named pipe without a writer would block one of Node's threads forever, and keep the process from exiting.
 */
export async function readRegularFile(path: string, limit: number = LIMITS.documentBytes): Promise<Uint8Array> {
  const found = await stat(path).catch(() => null)
  // `readUpTo` reports a missing file or a directory.
  if (found !== null && !found.isFile() && !found.isDirectory()) {
    throw new InputFileError(`${path}: is no regular file, one is expected`)
  }
  return readUpTo(path, limit)
}

async function readUpTo(path: string, limit: number): Promise<Uint8Array> {
  try {
    const found = await stat(path)
    const fits = found.isFile() && found.size <= limit
    return await (fits ? readFile(path) : readLimited(createReadStream(path), found, limit))
  } catch (error) {
    const code = codeOf(error) ?? 'unknown error'
    const cause = error instanceof TooLargeError ? error.message : (CAUSES[code] ?? `cannot be read (${code})`)
    throw new InputFileError(`${path}: ${cause}`)
  }
}
