import { mismatchText } from '../../assessment/plan/election-policy.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { isTyped } from '../../lib/text/wording.js'
import type { CommandContext } from './context.js'
import { CliError, EXIT, InterruptedError } from './exit.js'

/**
 * Asks the operator to confirm a write by typing `phrase` exactly, unless `yes` (--yes) has already confirmed it.
 * Without a terminal, the write is refused.
 */
export async function confirm(context: CommandContext, phrase: string, yes: boolean): Promise<void> {
  if (yes) return
  refuseWithoutTerminal(context)
  if (!(await confirmPart(context, phrase))) throw mismatch('', phrase)
}

/** Like `confirm`, but returns false for an empty answer, which skips this part. Any other wrong answer throws. */
export async function confirmPart(context: CommandContext, phrase: string): Promise<boolean> {
  const answer = await ask(context, `Type "${terminalText(phrase)}" to go on: `)
  if (isTyped(answer, phrase)) return true
  if (answer.trim() === '') return false
  throw mismatch(answer, phrase)
}

function refuseWithoutTerminal({ output }: CommandContext): void {
  if (output.canAsk) return
  throw new CliError(
    EXIT.refused,
    'not confirmed: without a terminal no one can be asked; nothing was sent; give --yes',
  )
}

export function mismatch(answer: string, phrase: string): CliError {
  return new CliError(EXIT.refused, mismatchText(terminalText(answer), terminalText(phrase)))
}

/** Reads one line from the terminal. The answer is empty at the end of the input. */
export async function ask({ output, interruption }: CommandContext, question: string): Promise<string> {
  try {
    return await interruption.whileReading(output.ask(question, interruption.signal))
  } catch (error) {
    if (!(error instanceof InterruptedError)) throw error
    throw new CliError(error.exit, `${error.message} before it was confirmed: nothing was sent`)
  }
}
