import { z } from 'zod'
import { InputFileError } from '../../lib/input-file-error.js'
import { isoTime } from '../../lib/iso-time.js'
import { jsonChecksum } from '../../lib/json-checksum.js'
import { isJsonObject, readStrictJson } from '../../lib/strict-json.js'

// The file that `incident export` writes, with which a colleague continues the incident on another machine.

const KIND = 'kafka-recovery incident'
const EXPORT_FORMAT = 1

const part = z.record(z.string(), z.unknown())
/** The parts are the stored files as they are. Each has its own format number and its own reader. */
const contents = z.object({
  clusterId: z.string(),
  exportedAt: isoTime,
  by: z.object({ user: z.string().nullable(), host: z.string(), version: z.string() }),
  seenEmpty: part,
  placements: part,
  incident: part,
  repairRuns: z.array(z.unknown()),
  reports: z.array(z.object({ path: z.string(), contents: part })),
})

export type IncidentExport = z.output<typeof contents>

export function exportText(exported: IncidentExport): string {
  return `${JSON.stringify({ kind: KIND, format: EXPORT_FORMAT, sha256: jsonChecksum(exported), ...exported })}\n`
}

/** @throws InputFileError if the file is no export, has a newer format, or was changed */
export function parseExport(bytes: Uint8Array, file: string): IncidentExport {
  const { value } = readStrictJson(bytes, file)
  if (!isJsonObject(value) || value.kind !== KIND) {
    throw new InputFileError(`${file}: is not a file of kafka-recovery incident export`)
  }
  const { kind: _, format, sha256, ...rest } = value
  if (typeof format === 'number' && format > EXPORT_FORMAT) {
    throw new InputFileError(`${file}: has format ${format}, which needs a newer kafka-recovery`)
  }
  const parsed = contents.safeParse(rest)
  if (format !== EXPORT_FORMAT || !parsed.success || sha256 !== jsonChecksum(rest)) {
    throw new InputFileError(`${file}: is damaged or was edited; export it again`)
  }
  return parsed.data
}
