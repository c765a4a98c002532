import { createHash } from 'node:crypto'
import { InputFileError } from '../../lib/input-file-error.js'
import { tooLargeText } from '../../lib/limits.js'
import { isJsonObject, pathText, readStrictJson } from '../../lib/strict-json.js'
import { type Inspection, inspectionSchema } from './inspection.js'

const KIND = 'kafka-recovery inspection'
const FORMAT = 1

/** Maximum size of the file: about 600 bytes for each of the most logs. Bytes. */
export const INSPECTION_BYTES = 128 * 1024 * 1024

/** The contents of the file. */
export function inspectionDocument(inspection: Inspection): object {
  const checked = inspectionSchema.parse(inspection)
  return { kind: KIND, format: FORMAT, sha256: checksumOf(checked), ...checked }
}

/** Whether a file claims to be an inspection, however damaged it is otherwise. Other files name the kind only escaped. */
export function looksLikeInspection(bytes: Uint8Array): boolean {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  return text.includes(`"${KIND}"`)
}

/** @throws InputFileError in one line if the file is no inspection, has a newer format, or was changed */
export function parseInspection(bytes: Uint8Array, file: string): Inspection {
  if (bytes.length > INSPECTION_BYTES) throw new InputFileError(`${file}: ${tooLargeText(INSPECTION_BYTES, false)}`)
  const { value } = readStrictJson(bytes, file)
  if (!isJsonObject(value) || value.kind !== KIND) {
    throw new InputFileError(`${file}: is not a file of kafka-recovery inspect`)
  }
  const { kind: _, format, sha256, ...rest } = value
  if (typeof format === 'number' && format > FORMAT) {
    throw new InputFileError(`${file}: has format ${format}, which needs a newer kafka-recovery`)
  }
  const damaged = (why: string): InputFileError =>
    new InputFileError(`${file}: is damaged or was edited (${why}); run inspect again`)
  if (format !== FORMAT) throw damaged('at format')
  const parsed = inspectionSchema.safeParse(rest)
  if (!parsed.success) {
    const path = (parsed.error.issues[0]?.path ?? []).filter((key) => typeof key !== 'symbol')
    throw damaged(path.length === 0 ? 'it has an unknown key' : `at ${pathText(path)}`)
  }
  if (sha256 !== checksumOf(parsed.data)) throw damaged('its checksum does not match')
  return parsed.data
}

/** `checked`: from the schema, which puts the keys in its own order. So a reformatted file still matches. */
function checksumOf(checked: Inspection): string {
  return createHash('sha256').update(JSON.stringify(checked)).digest('hex')
}
