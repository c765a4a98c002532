import { counted, durationText } from '../lib/text/wording.js'
import type { DryRun } from './dry-run.js'
import { sizeOfSave } from './save-size.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from './steps/save-rate.js'
import type { Step } from './steps/step.js'

/** How long the steps take until the last partition that they bring online has a leader. It is rough. */
export interface OfflineTime {
  /** The program's own work. Answers, work by hand and waits come on top. */
  readonly seconds: number
  /** The part of `seconds` that saves take. */
  readonly savingSeconds: number
  /** The number of starts of a node, whose time nothing shows in advance. */
  readonly starts: number
}

/** Rough times on two cores, for each partition of a step and of the reading before it. */
const PARTITION_MS = { reading: 0.4, save: 1.5, saveFromDisk: 4, inspect: 2.5, elect: 2.5, copy: 50 }
const STEP_MS = 500
/** A disk behind ssh. */
const DISK_BYTES_PER_SECOND = 64_000_000
/** Where the size of a log is not known. */
const RECORD_BYTES = 1_000

/** Null: the path brings no partition online. @param maxBytesPerSecond the limit for each broker; null: the default */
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
    // Brokers are read side by side, so the one with the most to give decides.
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

/** From this long on, the operator may prefer a shorter outage to the records. s */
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
