import { displayWidth } from '../lib/text/display-width.js'
import { colourSequences, wantsColour } from '../lib/text/terminal-colours.js'

/**
 * A line of text output. An `alarm` is highlighted where the terminal allows, but its words must suffice without that.
 * A `command` is meant for a shell, so it is wrapped with backslashes.
 */
export type TextLine = string | { readonly text: string; readonly look: 'alarm' | 'command' }

export function isCommand(line: TextLine): boolean {
  return typeof line !== 'string' && line.look === 'command'
}

export function plainText(line: TextLine): string {
  return typeof line === 'string' ? line : line.text
}

/** Whether a screen reader speaks the output. */
export function isSpoken(env: Readonly<Record<string, string | undefined>>): boolean {
  return ['1', 'true'].includes(env.INK_SCREEN_READER ?? '')
}

/** The sequences before and after a line on a terminal: an alarm is bold, and red where colours may be used. */
export function lookOf(line: TextLine, env: Readonly<Record<string, string | undefined>>): readonly [string, string] {
  const none = ['', ''] as const
  // A dumb terminal would print the sequences, and a screen reader read them out.
  const plain = ['', 'dumb'].includes(env.TERM ?? '') || isSpoken(env)
  if (typeof line === 'string' || line.look !== 'alarm' || plain) return none
  const codes = [['1', 22] as const, ...(wantsColour(env) ? colourSequences('red') : [])]
  return [codes.map(([set]) => `\x1b[${set}m`).join(''), codes.map(([, reset]) => `\x1b[${reset}m`).join('')]
}

/**
 * Wraps a line at spaces to `width` columns, and indents the continuation lines by two more. A longer word, such as a
 * path, stays whole so that it can be copied: the terminal wraps it.
 * @param broken the suffix of each line that is continued. It counts towards `width`.
 */
export function wrapLine(line: string, width: number, broken = ''): string[] {
  if (displayWidth(line) <= width) return [line]
  const indent = ' '.repeat(line.length - line.trimStart().length + 2)
  const lines: string[] = []
  let current = ''
  for (const { 0: piece, 1: gap = '', 2: word = '', index } of line.matchAll(/( *)([^ ]+)/g)) {
    const isLast = index + piece.length === line.length
    if (current === '' || displayWidth(current + piece + (isLast ? '' : broken)) <= width) current += gap + word
    else {
      lines.push(current + broken)
      current = indent + word
    }
  }
  return [...lines, current]
}
