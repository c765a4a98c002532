import { createHash } from 'node:crypto'
import { z } from 'zod'
import { startFaultSchema } from '../../incident/start-faults.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { tooLargeText } from '../../lib/limits.js'
import { isJsonObject, pathText, readStrictJson } from '../../lib/strict-json.js'
import { FOLDER_ROLES } from '../log-dir/folder-names.js'
import { segmentFlawSchema } from '../log-dir/segment-flaws.js'

/** Maximum logs of one broker. */
export const MOST_LOGS = 200_000

const whole = z.int().min(0)
const id = z.string().min(1).max(255)
const lines = z.array(z.string().max(20_000))

export const offsetsSchema = z
  .strictObject({
    logStartOffset: whole,
    /** Exclusive: after the last intact batch. With damage and without `loaded`, it may be that of a checkpoint. */
    logEndOffset: whole,
    /** Above the log start, the older segments are in remote storage or missing. */
    firstSegmentOffset: whole,
    /** Of the last checkpoint, at most the log end. Null: there is none. */
    highWatermark: whole.nullable(),
    /** The leader epochs that have records, ascending. */
    epochs: z.array(z.strictObject({ epoch: whole, startOffset: whole })),
    /** The last epoch that the broker knew of, also if it led without writing. Null: none is kept. */
    latestEpoch: whole.nullable(),
    sizeBytes: whole,
  })
  .refine(
    ({ logStartOffset, logEndOffset, epochs }) =>
      logStartOffset <= logEndOffset &&
      epochs.every(({ epoch, startOffset }, index) => {
        const before = epochs[index - 1] ?? { epoch: -1, startOffset: logStartOffset - 1 }
        return before.epoch < epoch && before.startOffset < startOffset && startOffset < logEndOffset
      }),
    'offsets and epochs do not ascend',
  )

const log = z.strictObject({
  folder: z.string().regex(/^[^/]{1,255}$/),
  role: z.enum(FOLDER_ROLES),
  topic: id,
  partition: whole,
  topicId: id.nullable(),
  /** Null: the folder cannot be read. */
  offsets: offsetsSchema.nullable(),
  /** One line each. With any, the log end is in doubt. */
  damage: lines,
  /** With damage: the log end with which a broker starts, and whether all that is wrong is that the log went further. */
  loaded: z.strictObject({ endOffset: whole, isIntact: z.boolean() }).exactOptional(),
  /** One line each: what a crash leaves and Kafka repairs. */
  warnings: lines,
  /** Whether Kafka will serve it after a start. Absent: that is not known. */
  served: z.boolean().exactOptional(),
  /** Its segments that are neither as Kafka closes one nor as a crash leaves one. Absent: none was found. */
  flaws: z.array(segmentFlawSchema).exactOptional(),
  /** What was not read of its segments. Absent: all was. */
  unreadBytes: whole.exactOptional(),
})

const directory = z.strictObject({
  /** Absolute, on the host that read it. */
  path: z.string().min(1).max(4096),
  directoryId: id.nullable(),
  /** Its `.kafka_cleanshutdown`. Null: it has none. `brokerEpoch` null: the file is empty or damaged, or says -1. */
  cleanShutdown: z.strictObject({ brokerEpoch: whole.nullable() }).nullable(),
  /** The end of the broker's copy of the metadata log, which dates the directory without a clock. Null: not here. */
  metadataEndOffset: whole.nullable(),
  /** It is a metadata.log.dir outside log.dirs. Absent: it is not, or an earlier release wrote this. */
  isMetadataOnly: z.literal(true).exactOptional(),
  warnings: lines,
  /** The logs that its checkpoint lists, and that have no folder. Absent: none. */
  missingLogs: lines.exactOptional(),
  logs: z.array(log).max(MOST_LOGS),
  /** Whether Kafka will use it after a start. Absent: that is not known. */
  online: z.boolean().exactOptional(),
})

/** What the log directories of one stopped broker hold. */
const inspectionSchema = z.strictObject({
  /** Null: no directory notes one. */
  clusterId: id.nullable(),
  broker: whole,
  /** The host that read the directories, and the time by its clock. */
  host: z.string().max(255),
  inspectedAt: z.iso.datetime(),
  directories: z.array(directory).min(1).max(1_000),
  /** What Kafka will meet at its start, worst first. Absent: it was not checked. */
  faults: z.array(startFaultSchema).exactOptional(),
  /** The error of the broker's last start, from server.log. Absent: none was read. */
  lastStart: z.string().max(20_000).exactOptional(),
  /** Whether the broker starts on these directories. Absent: it was not checked. */
  start: z.enum(['starts', 'exits', 'unknown']).exactOptional(),
})

export type Inspection = z.output<typeof inspectionSchema>
export type InspectedDirectory = z.output<typeof directory>
export type InspectedLog = z.output<typeof log>

/** The logs of all directories. */
export function logsOf({ directories }: Inspection): InspectedLog[] {
  return directories.flatMap(({ logs }) => logs)
}

/** The directories of log.dirs. */
export function logDirsOf({ directories }: Inspection): InspectedDirectory[] {
  return directories.filter(({ isMetadataOnly }) => isMetadataOnly !== true)
}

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
