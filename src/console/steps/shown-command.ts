import { commandText } from '../../lib/text/command-text.js'
import { QUESTION_SHOWS } from '../app/layout.js'
import type { Sentence } from '../engine/layout/sentence.js'
import { wrapSentence } from '../engine/layout/wrap.js'

/** Columns of a question on the narrowest screen, inside its box. */
const NARROWEST = 56

/** A command for the top of its confirmation. Null: some screen could not show it whole, so it must not be confirmed. */
export function shownCommand(argv: readonly string[]): Sentence | null {
  const sentence = commandText(argv)
  const hanging = '  '
  return wrapSentence(sentence, NARROWEST, hanging).length > QUESTION_SHOWS
    ? null
    : { sentence, token: 'input', hanging }
}
