import { bytesText } from '../lib/text/bytes.js'
import { counted } from '../lib/text/wording.js'
import type { SalvageEvent } from './events.js'

/** The progress of a save, for a progress bar and its text. */
export interface SalvageProgress {
  readonly partitions: number
  /** An estimate of the bytes to save, or null if it is unknown. */
  readonly totalBytes: number | null
  readonly bytes: number
}

export const NO_SALVAGE: SalvageProgress = { partitions: 0, totalBytes: null, bytes: 0 }

export function salvageAfter(progress: SalvageProgress, event: SalvageEvent): SalvageProgress {
  switch (event.type) {
    case 'started':
      return { partitions: event.partitions, totalBytes: event.bytes, bytes: 0 }
    case 'progress':
      return { ...progress, bytes: event.bytes }
    default:
      return progress
  }
}

/** The fraction of the bytes that is saved, at most 0.99 since the total is an estimate. 0 if the total is unknown. */
export function shareSaved({ totalBytes, bytes }: SalvageProgress): number {
  return totalBytes === null || totalBytes === 0 ? 0 : Math.min(0.99, bytes / totalBytes)
}

/** Estimates the remaining time from the speed so far. Returns null if it is too early, or the total is unknown. */
export function remainingSalvageMs(progress: SalvageProgress, elapsedMs: number): number | null {
  const share = shareSaved(progress)
  return share === 0 || elapsedMs < 1000 ? null : (elapsedMs * (1 - share)) / share
}

/** "1.2 GiB of about 3 GiB, 31 MiB/s". */
export function amountSaved({ totalBytes, bytes }: SalvageProgress, elapsedMs: number): string {
  const total = totalBytes === null ? '' : ` of about ${bytesText(Math.max(totalBytes, bytes))}`
  const speed = elapsedMs < 1000 ? '' : `, ${bytesText(Math.round((bytes * 1000) / elapsedMs))}/s`
  return `${bytesText(bytes)}${total}${speed}`
}

/** "saving what 12 partitions lose, about 1.2 GiB". */
export function salvageStartText({ partitions, totalBytes }: SalvageProgress): string {
  return `saving what ${counted(partitions, 'partition')} ${partitions === 1 ? 'loses' : 'lose'}${totalBytes === null ? '' : `, about ${bytesText(totalBytes)}`}`
}
