import { z } from 'zod'
import { FOLDER_ROLES } from '../log-dir/folder-names.js'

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
})

const directory = z.strictObject({
  /** Absolute, on the host that read it. */
  path: z.string().min(1).max(4096),
  directoryId: id.nullable(),
  /** Null: the broker did not shut down cleanly. */
  cleanShutdown: z.strictObject({ brokerEpoch: whole.nullable() }).nullable(),
  /** The end of the broker's copy of the metadata log, which dates the directory without a clock. Null: not here. */
  metadataEndOffset: whole.nullable(),
  warnings: lines,
  /** The logs that its checkpoint lists, and that have no folder. Absent: none. */
  missingLogs: lines.exactOptional(),
  logs: z.array(log).max(MOST_LOGS),
})

/** What the log directories of one stopped broker hold. */
export const inspectionSchema = z.strictObject({
  /** Null: no directory notes one. */
  clusterId: id.nullable(),
  broker: whole,
  /** The host that read the directories, and the time by its clock. */
  host: z.string().max(255),
  inspectedAt: z.iso.datetime(),
  directories: z.array(directory).min(1).max(1_000),
})

export type Inspection = z.output<typeof inspectionSchema>
export type InspectedDirectory = z.output<typeof directory>
export type InspectedLog = z.output<typeof log>

/** The logs of all directories. */
export function logsOf({ directories }: Inspection): InspectedLog[] {
  return directories.flatMap(({ logs }) => logs)
}
