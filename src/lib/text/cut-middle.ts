import { displayWidth, headWithin, tailWithin } from './display-width.js'
import { terminalText } from './terminal-text.js'

/**
 * Shortens a name to `width` columns by removing its middle, since similar names differ at either end. The `-12` of
 * `topic-12` is kept whenever there is room for it.
 */
export function cutMiddle(text: string, width: number, ellipsis: string): string {
  const safe = terminalText(text)
  if (displayWidth(safe) <= width) return safe
  const mark = displayWidth(ellipsis)
  const room = width - mark
  if (room < 2) return tailWithin(safe, Math.max(0, width))
  const number = /-\d+$/.exec(safe)?.[0].length ?? 0
  const tail = Math.min(room, Math.max(number, Math.ceil(room / 2)))
  return headWithin(safe, room - tail) + ellipsis + tailWithin(safe, tail)
}
