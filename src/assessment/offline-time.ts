import { counted, durationText } from '../lib/text/wording.js'
import type { DryRun } from './dry-run.js'
import { sizeOfSave } from './save-size.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from './steps/save-rate.js'
import type { Step } from './steps/step.js'

/** A rough estimate of the time until the steps have given a leader to the last partition that they bring online. */
export interface OfflineTime {
  /** The time for the program's own work. It leaves out the operator's answers, manual work and waits. */
  readonly seconds: number
  /** The part of `seconds` that saves take. */
  readonly savingSeconds: number
  /** The number of node starts. Their duration cannot be predicted, so `seconds` leaves it out. */
  readonly starts: number
}

/** Rough times for each partition, measured on two cores, by kind of step. `reading` precedes every step. */
const PARTITION_MS = { reading: 0.4, save: 1.5, saveFromDisk: 4, inspect: 2.5, elect: 2.5, copy: 50 }
const STEP_MS = 500
/** The assumed speed of reading a disk over ssh. */
const DISK_BYTES_PER_SECOND = 64_000_000
/** The assumed size of a record if the size of its log is unknown. */
const RECORD_BYTES = 1_000

/**
 * Estimates the rest of the outage. Returns null if the dry run brings no partition online. `maxBytesPerSecond` is the
 * limit of a save for each broker, or null for the default.
 */
export function offlineTime(
  { assessment, steps }: DryRun,
  maxBytesPerSecond: number | null = null,
): OfflineTime | null {
  const path = steps.slice(0, steps.findLastIndex(({ totals }) => totals.recovers > 0) + 1).map(({ step }) => step)
  if (path.length === 0) return null
  const { partitions } = assessment.reading.snapshot
  const readingMs = STEP_MS + PARTITION_MS.reading * partitions.filter(({ leader }) => leader === null).length
  const workMs = ({ action, partitions: own }: Step): number => {
    if (action.kind === 'elect') return PARTITION_MS.elect * own.length
    if (action.kind === 'inspect')
      return PARTITION_MS.inspect * partitions.filter(({ replicas }) => replicas.includes(action.broker)).length
    if (action.kind === 'copy')
      return action.logs.reduce(
        (sum, { source }) => sum + PARTITION_MS.copy + (1_000 * (source.sizeBytes ?? 0)) / DISK_BYTES_PER_SECOND,
        0,
      )
    if (action.kind !== 'save') return 0
    const { bytesByBroker, unsizedOffsets } = sizeOfSave(assessment, action.records)
    const [eachMs, rate] =
      action.disk === null
        ? [PARTITION_MS.save, maxBytesPerSecond ?? DEFAULT_MAX_BYTES_PER_SECOND]
        : [PARTITION_MS.saveFromDisk, DISK_BYTES_PER_SECOND]
    // Brokers are read in parallel, so the one with the most bytes to save determines the time.
    const bytes = Math.max(0, ...bytesByBroker.values()) + unsizedOffsets * RECORD_BYTES
    return eachMs * action.records.length + (1_000 * bytes) / rate
  }
  const secondsOf = (some: readonly Step[]): number =>
    Math.ceil(some.reduce((sum, step) => sum + readingMs + workMs(step), 0) / 1_000)
  return {
    seconds: secondsOf(path),
    savingSeconds: secondsOf(path.filter(({ kind }) => kind === 'save')),
    starts: path.filter(({ kind }) => kind === 'start' || kind === 'restoreQuorum').length,
  }
}

/** If saves take at least this long, the operator may prefer a shorter outage to keeping the records. */
export const LONG_SAVE_SECONDS = 30

/** "The outage lasts about 14 s more (6 s for saves), plus the time of 1 start." */
export function offlineTimeText({ seconds, savingSeconds, starts }: OfflineTime): string {
  const saving = savingSeconds === 0 ? '' : ` (${durationText(savingSeconds * 1_000)} for saves)`
  const starting = starts === 0 ? '' : `, plus the time of ${counted(starts, 'start')}`
  const skipping =
    savingSeconds < LONG_SAVE_SECONDS
      ? ''
      : ' To give up the records of a save instead, press s at that step in the console, or run "recover --step ID --skip --accept salvageIncomplete".'
  return `The outage lasts about ${durationText(seconds * 1_000)} more${saving}${starting}.${skipping}`
}
