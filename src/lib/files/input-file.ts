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

/** Reads a whole file that the operator named, or stdin for `-`. A missing, unreadable or too large file, and a directory: InputFileError. */
export async function readInputFile(path: string): Promise<Uint8Array> {
  return standardInput(path) ?? readUpTo(path, LIMITS.documentBytes)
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
