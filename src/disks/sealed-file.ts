import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { z } from 'zod'
import { replaceFile } from '../lib/files/cluster-file.js'
import { readRegularFile } from '../lib/files/input-file.js'
import { makeFolder } from '../lib/files/make-folder.js'
import { syncFolder } from '../lib/files/sync-folder.js'
import { InputFileError } from '../lib/input-file-error.js'
import { jsonChecksum } from '../lib/json-checksum.js'
import { RefusedError } from '../lib/refused.js'
import { parseOrThrow } from '../lib/schema-issue.js'
import { isJsonObject, type JsonDocument, readStrictJson } from '../lib/strict-json.js'
import { errorText } from '../lib/text/error-text.js'

/**
 * Validates a JSON file whose key `checksum` covers all other keys, and returns its contents.
 * @param of the operation that wrote the file, such as "copy", for messages
 * @throws InputFileError
 */
export function verifiedContents<T>(document: JsonDocument, schema: z.ZodType<T>, of: string, sumOf = jsonChecksum): T {
  if (!isJsonObject(document.value)) throw document.errorAt([], `is not a file of a ${of}`)
  const { checksum, ...rest } = document.value
  const contents = parseOrThrow(schema, rest, document.errorAt)
  if (checksum === sumOf(rest)) return contents
  throw new InputFileError(`${document.file}: was changed after the ${of} (its checksum does not match)`)
}

/** Reads and verifies a journal, or returns null if the file does not exist. @throws InputFileError */
export async function readJournal<T>(file: string, schema: z.ZodType<T>, of: string): Promise<T | null> {
  return existsSync(file) ? verifiedContents(readStrictJson(await readRegularFile(file), file), schema, of) : null
}

export async function writeJournal(file: string, value: object): Promise<void> {
  await replaceFile(file, `${JSON.stringify({ ...value, checksum: jsonChecksum(value) }, null, 2)}\n`)
}

/** Writes the first journal of a folder that may be new. @throws RefusedError */
export async function startJournal(folder: string, name: string, value: object): Promise<void> {
  try {
    makeFolder(folder)
    await syncFolder(dirname(resolve(folder)))
    await writeJournal(join(folder, name), value)
  } catch (error) {
    throw new RefusedError('journalUnavailable', `The journal cannot be written to ${folder}: ${errorText(error)}`)
  }
}
