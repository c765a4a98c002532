import { allInMark } from '../assessment/plan/loss-summary.js'
import { bytesText } from '../lib/text/bytes.js'
import { count, counted, lostOffsetsText, recordTimeText } from '../lib/text/wording.js'
import type { SalvagedPartition, SalvageReport } from './events.js'

/** Totals over all partitions of a salvage. */
export interface SalvageTotals
  extends Pick<SalvagedPartition, 'lost' | 'saved' | 'records' | 'bytes' | 'firstTimestamp' | 'lastTimestamp'> {
  /** Whether some replica was not read for the plan, which makes `lost` a lower bound. */
  readonly someNotRead: boolean
  /** The number of partitions that lose all their records. Absent instead of 0. */
  readonly allIn?: number
}

export function salvageTotals({ partitions }: Pick<SalvageReport, 'partitions'>): SalvageTotals {
  const sum = (of: (one: SalvagedPartition) => number) => partitions.reduce((total, one) => total + of(one), 0)
  const times = partitions.flatMap(({ firstTimestamp, lastTimestamp }) =>
    [firstTimestamp ?? [], lastTimestamp ?? []].flat(),
  )
  return {
    lost: sum(({ lost }) => lost),
    saved: sum(({ saved }) => saved),
    records: sum(({ records }) => records),
    bytes: sum(({ bytes }) => bytes),
    firstTimestamp: times.length === 0 ? null : times.reduce((a, b) => Math.min(a, b)),
    lastTimestamp: times.length === 0 ? null : times.reduce((a, b) => Math.max(a, b)),
    someNotRead: partitions.some(({ notRead }) => notRead.length > 0),
    ...allInMark(partitions.filter(({ all }) => all).length),
  }
}

/**
 * Such as "the plan truncates 4,461 offsets, saved 4,461 (3,912 records, 1.2 MiB, 02:11:07 to 02:14:55 UTC)". There are
 * fewer records than offsets if some offsets are transaction markers, or were compacted away.
 */
export function savedText(totals: SalvageTotals): string {
  const { lost, saved, records, bytes, someNotRead } = totals
  const what = [counted(records, 'record'), bytesText(bytes), ...timesText(totals)]
  // The plan's own figure also counts offsets that only a group's commit proves, so this one says what it counts.
  const cut =
    someNotRead && totals.allIn === undefined
      ? `${counted(lost, 'readable offset')} and perhaps others`
      : lostOffsetsText({ known: someNotRead ? null : lost, atLeast: lost, ...allInMark(totals.allIn ?? 0) })
  return `the plan truncates ${cut}, saved ${count(saved)}${saved === 0 ? '' : ` (${what.join(', ')})`}`
}

/**
 * Such as "02:11:07 to 02:14:55 UTC", with dates if the times are on different days. Empty if the records have none.
 */
export function timesText({
  firstTimestamp,
  lastTimestamp,
}: Pick<SalvageTotals, 'firstTimestamp' | 'lastTimestamp'>): string[] {
  if (firstTimestamp === null || lastTimestamp === null) return []
  const [first, last] = [recordTimeText(firstTimestamp), recordTimeText(lastTimestamp)]
  if (!first.endsWith(' UTC') || !last.endsWith(' UTC')) return [`${first} to ${last}`]
  const day = 'YYYY-MM-DD '.length
  const isSameDay = first.slice(0, day) === last.slice(0, day)
  return [
    `${isSameDay ? first.slice(day, -' UTC'.length) : first.slice(0, -' UTC'.length)} to ${isSameDay ? last.slice(day) : last}`,
  ]
}

/** The JSON of `salvage take`, which `elect` includes too (docs/reference/json.md). Times are ms since 1970. */
export function salvageToJson({ folder, otherFolders, failingBrokers, partitions, durationMs }: SalvageReport) {
  const { someNotRead: _, ...totals } = salvageTotals({ partitions })
  return { folder, ...(otherFolders && { otherFolders }), ...totals, failingBrokers, partitions, durationMs }
}
