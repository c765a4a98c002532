import { clockText } from '../../../views/layout/amounts.js'
import type { ConsoleData } from '../../model/console-data.js'

/** How long the header names a directory that failed while this console is open, and of one that is there again. ms */
const FAILED_SHOWN_MS = 120_000
const RETURNED_SHOWN_MS = 10_000

/** What happened to log directories lately, the newest first, one line each; only the last event of each counts. */
export function dirNotices({ notices, now }: Pick<ConsoleData, 'notices' | 'now'>): string[] {
  const reported = new Set<string>()
  const lines: string[] = []
  for (let index = notices.length - 1; index >= 0; index -= 1) {
    const notice = notices[index]
    if (notice === undefined || now.getTime() - notice.at.getTime() > FAILED_SHOWN_MS) break
    if (notice.kind !== 'logDir') continue
    const { broker, path, at } = notice
    if (reported.has(`${broker} ${path}`)) continue
    reported.add(`${broker} ${path}`)
    if (notice.now === 'failed') {
      lines.push(`${clockText(at, true)} Log directory ${path} on broker ${broker} FAILED: press ! for the steps`)
    } else if (now.getTime() - at.getTime() <= RETURNED_SHOWN_MS) {
      lines.push(`${clockText(at, true)} Log directory ${path} on broker ${broker} is online again.`)
    }
  }
  return lines
}
