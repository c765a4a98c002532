import type { ProfileColour } from '../../kafka/config/profile-schema.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { cutEnd } from './cut.js'

/** A piece of a line: plain text, or text with a token that the theme styles. */
export type Span = string | { readonly text: string; readonly token: Token }

/**
 * One line of a screen, before it is styled. Screens produce lines, never escape sequences, which come from the theme
 * alone. Control characters in the text are escaped when the line is drawn.
 */
export type Line = string | readonly Span[]

export function span(token: Token, text: string): Span {
  return { text, token }
}

/** The line's width in terminal columns. */
export function lineWidth(line: Line): number {
  return spansOf(line).reduce((sum, part) => sum + displayWidth(terminalText(textOf(part))), 0)
}

/** The text alone, for screen readers, copies and tests. */
export function plainText(line: Line): string {
  return spansOf(line).map(textOf).join('')
}

/** Joins two lines into one, with `right` ending at `width`. If both do not fit, `left` is shortened. */
export function withRight(left: Line, right: Line, width: number, ellipsis: string): Line {
  const rightWidth = lineWidth(right)
  if (rightWidth >= width) return cutLine(right, width, ellipsis)
  const kept = cutLine(left, width - rightWidth - 1, ellipsis)
  const blanks = ' '.repeat(width - rightWidth - lineWidth(kept))
  return [...spansOf(kept), blanks, ...spansOf(right)]
}

/** Shortens a line to `width` columns, ending it with the ellipsis if anything was removed. */
export function cutLine(line: Line, width: number, ellipsis: string): Line {
  const room = Math.max(0, width)
  let left = room
  const kept: Span[] = []
  const parts = spansOf(line)
  for (const [index, part] of parts.entries()) {
    const text = terminalText(textOf(part))
    const rest = parts.slice(index + 1)
    const cut = cutEnd(text, left, ellipsis)
    if (cut !== text) return [...kept, withText(part, cut)]
    left -= displayWidth(text)
    if (left === 0 && lineWidth(rest) > 0) {
      // This span fills the last column and more follows, so the ellipsis replaces its end.
      return [...kept, withText(part, headMarked(text, ellipsis))]
    }
    // The escaped text is kept, so that the span is drawn exactly as it was measured.
    kept.push(withText(part, text))
  }
  return kept
}

export function tokenOf(part: Span): Token {
  return typeof part === 'string' ? 'plain' : part.token
}

function headMarked(text: string, ellipsis: string): string {
  const width = displayWidth(text)
  return cutEnd(`${text}${'.'.repeat(displayWidth(ellipsis) + 1)}`, width, ellipsis)
}

/** The pieces of a line. */
export function spansOf(line: Line | Span): readonly Span[] {
  return typeof line === 'string' || 'text' in line ? [line] : line
}

export function textOf(part: Span): string {
  return typeof part === 'string' ? part : part.text
}

function withText(part: Span, text: string): Span {
  return typeof part === 'string' ? text : { ...part, text }
}

/** The meaning of a text, which the theme turns into a style. A word or a glyph must carry that meaning as well. */
export type Token =
  | 'plain'
  | 'title'
  | 'muted'
  | 'selected'
  | 'active'
  | 'marked'
  | 'offline'
  | 'danger'
  | 'alarm'
  | 'warning'
  | 'ok'
  | 'unknown'
  | 'key'
  | LabelToken

/**
 * The colour that a profile gives its cluster's name. The colour is only a visual aid, since the name is always shown.
 */
type LabelToken = `label.${ProfileColour}`
