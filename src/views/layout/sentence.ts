import type { Token } from './line.js'
import { type Line, span } from './line.js'
import { wrapSentence } from './wrap.js'

/** A sentence as lines, each behind the indent, all of one meaning. */
export function sentenceLines(text: string, width: number, token: Token = 'plain', indent = ' '): Line[] {
  return wrapSentence(text, width - indent.length).map((line): Line => [span(token, indent + line)])
}

/** Text that is wrapped where it is drawn, to the width that there is. */
export interface Sentence {
  readonly sentence: string
  readonly token?: Token
  /** Before every line but the first. */
  readonly hanging?: string
}

/** Columns. Longer lines of running text are hard to read, however wide the terminal is. */
const WIDEST_TEXT = 110

/** Its lines in so many columns. */
export function wrapped({ sentence, token = 'plain', hanging = '' }: Sentence, width: number): Line[] {
  return wrapSentence(sentence, Math.min(width, WIDEST_TEXT), hanging).map((text): Line => [span(token, text)])
}
