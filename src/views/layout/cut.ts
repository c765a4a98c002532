import { displayWidth, headWithin } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'

export type Align = 'left' | 'right'

/**
 * Shortens untrusted text at its end to at most `width` columns. Control characters are escaped before it is measured.
 */
export function cutEnd(text: string, width: number, ellipsis: string): string {
  const safe = terminalText(text)
  if (displayWidth(safe) <= width) return safe
  const mark = displayWidth(ellipsis) < width ? ellipsis : ''
  return headWithin(safe, width - displayWidth(mark)) + mark
}

/** Shortens or pads the text to exactly `width` columns. */
export function sized(text: string, width: number, align: Align, ellipsis: string): string {
  return pad(cutEnd(text, width, ellipsis), width, align)
}

/** Filled with blanks to `width` columns; longer text stays as it is. */
export function pad(text: string, width: number, align: Align): string {
  const blanks = ' '.repeat(Math.max(0, width - displayWidth(text)))
  return align === 'right' ? blanks + text : text + blanks
}
