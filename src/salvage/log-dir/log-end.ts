import { basename } from 'node:path'
import { count } from '../../lib/text/wording.js'
import type { LogFiles } from './log-files.js'
import type { LogCheckpoints } from './mounted-log-dir.js'
import type { SegmentScan } from './stored-segment.js'

export interface LogEnd {
  /** Exclusive. The log reached at least this offset. */
  readonly offset: number
  /** One line: why the log may have reached further. */
  readonly doubt: string | null
  /** One line about bytes after the end that were taken for the remains of a crash. */
  readonly warning: string | null
}

/** The offset after the last intact batch. A starting broker lowers its checkpoints to it. @param scan of the last segment */
export function intactEndOf(files: LogFiles, scan: SegmentScan | undefined): number {
  const lastRun = scan?.runs.at(-1)
  return lastRun === undefined ? (files.segments.at(-1)?.baseOffset ?? 0) : lastRun.to + 1
}

/**
 * Where a log ended before any damage. Zeros or half a batch after the last intact batch are normal after a crash.
 * They are damage if the broker shut down cleanly, or if another file shows that the log went further.
 * @param scan of the last segment
 */
export function logEndOf(files: LogFiles, scan: SegmentScan | undefined, checkpoints: LogCheckpoints): LogEnd {
  const segment = files.segments.at(-1)
  const lastRun = scan?.runs.at(-1)
  const intactEnd = intactEndOf(files, scan)
  const [further] = [...checkpoints.ends, ...files.ends, ...(scan?.indexed ?? [])]
    .filter(({ endOffset }) => endOffset > intactEnd)
    .sort((a, b) => b.endOffset - a.endOffset)
  const end = { offset: further?.endOffset ?? intactEnd, doubt: null, warning: null }
  const unknown = (cause: string) => ({
    ...end,
    doubt: `offsets from ${count(end.offset)} on may be missing: ${cause}`,
  })
  if (segment === undefined || scan === undefined) return unknown(`${files.folder} has no segment`)
  const { isCleanShutdown, recoveryPoint } = checkpoints
  // A clean shutdown flushes the log and writes its end as the recovery point.
  if (isCleanShutdown && recoveryPoint === end.offset && (further !== undefined || scan.tail !== 'damaged')) return end
  const at = lastRun?.end ?? 0
  if (further !== undefined) {
    return unknown(
      `${segment.path} has no batch from byte ${at} on. ${basename(further.file)} shows that the log reached offset ${count(end.offset - 1)}; whether it went further is unknown`,
    )
  }
  if (scan.tail === 'none') return end
  if (scan.tail === 'damaged' || isCleanShutdown) return unknown(scan.damageText(at))
  const remains = scan.tail === 'zeros' ? 'zeros, as after a crash or preallocation' : 'half a batch, as after a crash'
  return {
    ...end,
    warning: `${segment.path} ends at byte ${at} with ${remains}. No checkpoint or index shows offsets from ${count(intactEnd)} on`,
  }
}
