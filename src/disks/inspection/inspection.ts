import { z } from 'zod'
import { startFaultSchema } from '../../incident/state/start-faults.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { isoTime } from '../../lib/iso-time.js'
import { orderedJsonChecksum } from '../../lib/json-checksum.js'
import { tooLargeText } from '../../lib/limits.js'
import { isJsonObject, pathText, readStrictJson } from '../../lib/strict-json.js'
import { decodeText } from '../../lib/text/decode.js'
import { FOLDER_ROLES } from '../log-dir/folder-names.js'
import { segmentFlawSchema } from '../log-dir/segment-flaws.js'

/** Maximum logs in one inspected directory. */
export const MAX_INSPECTED_LOGS = 200_000

const whole = z.int().min(0)
const id = z.string().min(1).max(255)
const lines = z.array(z.string().max(20_000))

export const logOffsetsSchema = z
  .strictObject({
    logStartOffset: whole,
    /**
     * The offset after the last intact batch. In an inspection file from an earlier release, a damaged log lacks
     * `loaded`, and this offset may come from a checkpoint and be too high.
     */
    logEndOffset: whole,
    /**
     * The first segment's base offset. If it is above the log start, older segments are in remote storage or missing.
     */
    firstSegmentOffset: whole,
    /** The checkpointed high watermark, clamped to the log. Null without an entry, or if the folder has a suffix. */
    highWatermark: whole.nullable(),
    /** The leader epochs that have records, ascending. */
    epochs: z.array(z.strictObject({ epoch: whole, startOffset: whole })),
    /** The start of the epoch checkpoint, if batches lie below it, as after DeleteRecords and a kill. */
    historyStart: whole.exactOptional(),
    /** The last epoch that the broker knew of, even if it has no records. Null if the log has no epochs. */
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
  /** Null if the folder cannot be read, or if its offsets and epochs do not ascend. */
  offsets: logOffsetsSchema.nullable(),
  /** One message for each damage that was found. If there is any, the log end is uncertain unless `isEndIntact`. */
  damage: lines,
  /** For a damaged log: its end after Kafka's recovery, and whether the batches that remain are undamaged. */
  loaded: z.strictObject({ endOffset: whole, isIntact: z.boolean() }).exactOptional(),
  /** Set for a damaged log whose damage lies before its last batch, so that its end offset is certain. */
  isEndIntact: z.literal(true).exactOptional(),
  /** For a log that is damaged or ends inside a batch: the end offset that it had at least reached. */
  formerEndOffset: whole.exactOptional(),
  /** Set if Kafka has removed the leader epoch of the newest batches from leader-epoch-checkpoint. */
  hasDroppedEpoch: z.literal(true).exactOptional(),
  /** One message for each normal effect of a crash that was found. Kafka repairs these by itself. */
  warnings: lines,
  /** Whether Kafka will serve the log after a start. Absent if that is unknown. */
  served: z.boolean().exactOptional(),
  /** The segments in a state that neither a clean shutdown nor a crash explains, if any were found. */
  flaws: z.array(segmentFlawSchema).exactOptional(),
  /** How many bytes of the segments were not read. Absent if all were read. */
  unreadBytes: whole.exactOptional(),
  /** Set if a starting broker reads none of those bytes either, so that they cannot make it truncate the log. */
  isRecoveryChecked: z.literal(true).exactOptional(),
})

const directory = z.strictObject({
  /** The absolute path on the host that read the directory. */
  path: z.string().min(1).max(4096),
  directoryId: id.nullable(),
  /** The `.kafka_cleanshutdown` marker, if any. `brokerEpoch` is null if the file is empty or damaged, or says -1. */
  cleanShutdown: z.strictObject({ brokerEpoch: whole.nullable() }).nullable(),
  /**
   * The end offset of the metadata log, or null unless this directory holds it undamaged. A broker epoch is an offset
   * in that log, so comparing the two shows, without a clock, whether the broker has run since the inspection.
   */
  metadataEndOffset: whole.nullable(),
  /** Set if this is a metadata.log.dir outside log.dirs. A directory without this key counts as one of log.dirs. */
  isMetadataOnly: z.literal(true).exactOptional(),
  warnings: lines,
  /** The logs that the directory's checkpoint lists but that have no folder, if there are any. */
  missingLogs: lines.exactOptional(),
  logs: z.array(log).max(MAX_INSPECTED_LOGS),
  /** Whether Kafka will use the directory after a start. Absent if that is unknown. */
  online: z.boolean().exactOptional(),
})

/** What the log directories of one stopped broker hold. */
const inspectionSchema = z.strictObject({
  /** Null if no directory has a cluster id. */
  clusterId: id.nullable(),
  broker: whole,
  /** The host that read the directories, and the time by its clock. */
  host: z.string().max(255),
  inspectedAt: isoTime,
  directories: z.array(directory).min(1).max(1_000),
  /** The faults that Kafka will meet when it starts, worst first. Absent if the start checks were not run. */
  faults: z.array(startFaultSchema).exactOptional(),
  /** The error of the broker's last start according to server.log, or the reason why that log could not be read. */
  lastStart: z.string().max(20_000).exactOptional(),
  /** Whether the broker starts on these directories. Absent if the start checks were not run. */
  start: z.enum(['starts', 'exits', 'unknown']).exactOptional(),
})

export type Inspection = z.output<typeof inspectionSchema>
export type InspectedDirectory = z.output<typeof directory>
export type InspectedLog = z.output<typeof log>

export function inspectedLogsOf({ directories }: Inspection): InspectedLog[] {
  return directories.flatMap(({ logs }) => logs)
}

/** The inspected directories that are in log.dirs, which excludes a separate metadata.log.dir. */
export function inspectedLogDirsOf({ directories }: Inspection): InspectedDirectory[] {
  return directories.filter(({ isMetadataOnly }) => isMetadataOnly !== true)
}

const KIND = 'kafka-recovery inspection'
const FORMAT = 1

/** Maximum size of an inspection file in bytes, which allows about 600 bytes for each of 200,000 logs. */
export const MAX_INSPECTION_FILE_BYTES = 128 * 1024 * 1024

/** Builds the JSON contents of an inspection file, with its format number and checksum. */
export function inspectionFileJson(inspection: Inspection): object {
  const checked = inspectionSchema.parse(inspection)
  // The schema puts the keys in a fixed order, so a reformatted file has the same checksum.
  return { kind: KIND, format: FORMAT, sha256: orderedJsonChecksum(checked), ...checked }
}

/**
 * Whether a file claims to be an inspection, however damaged it is. It searches for `KIND` together with the quotes
 * around it. A JSON file that only quotes this text inside a string does not match, as its quotes are escaped.
 */
export function looksLikeInspection(bytes: Uint8Array): boolean {
  return decodeText(bytes).includes(`"${KIND}"`)
}

/** @throws InputFileError if the file is not an inspection, has a newer format, or was edited */
export function parseInspection(bytes: Uint8Array, file: string): Inspection {
  if (bytes.length > MAX_INSPECTION_FILE_BYTES)
    throw new InputFileError(`${file}: ${tooLargeText(MAX_INSPECTION_FILE_BYTES, false)}`)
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
  if (sha256 !== orderedJsonChecksum(parsed.data)) throw damaged('its checksum does not match')
  return parsed.data
}

/** Whether the log may once have had records after its last readable batch. */
export function isTorn({ offsets, damage, formerEndOffset }: InspectedLog): boolean {
  return offsets === null || damage.length > 0 || formerEndOffset !== undefined
}
