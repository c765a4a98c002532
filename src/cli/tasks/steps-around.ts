import type { Assessment } from '../../assessment/assessment.js'
import { closingLines, isAlarming } from '../../views/advice-text.js'
import { type NextStep, nextLines } from '../../views/command-line.js'
import { plainText } from '../../views/lines.js'
import { dangerLines, screenWidth } from '../../views/steps-text.js'
import type { CommandContext } from '../process/context.js'
import type { Output } from '../process/output.js'
import type { Connected } from './connected.js'
import { assessmentFor } from './incident-ports.js'

// Commands such as `plan` and `elect` do only one part of a recovery. These functions print what else has to be done.

/** Prints any danger or alarm on stderr with the next step, for when stdout is machine-readable. */
export function noteDanger(
  output: Output,
  { connection }: Pick<Connected, 'connection'>,
  assessment: Assessment,
): void {
  if (isAlarming(assessment))
    for (const line of closingLines(assessment, connection, output.stderrColumns)) output.note(line)
}

/**
 * Reads the cluster after an election, and prints the next step. It never rejects, so that it cannot hide the
 * election's result.
 * @param before the assessment before the election, whose warnings were shown already
 * @param rest the command that continues the same plan, or null if nothing of it is left
 */
export async function printStepAfterElection(
  { output, interruption }: CommandContext,
  connected: Connected,
  before: Assessment,
  rest: NextStep | null = null,
): Promise<void> {
  const { connection } = connected
  const { columns } = output
  // The writes are done, so a repeated signal may exit the process again.
  interruption.deferTo(null)
  // This reading also notes the new leaders' logs in the incident state, which counts the truncated offsets from them.
  const assessment = interruption.signal.aborted
    ? null
    : await interruption.whileReading(assessmentFor(connected, { previous: before })).catch(() => null)
  if (output.json) return
  const width = screenWidth(columns)
  const dangerOf = (read: Assessment): string[] => dangerLines(read, width).map(plainText)
  const shown =
    assessment !== null && dangerOf(assessment).join() === dangerOf(before).join() ? dangerOf(assessment) : []
  output.text([
    ...(assessment === null
      ? nextLines(connection, { why: 'see the steps that are left', words: ['status'] }, columns)
      : closingLines(assessment, connection, columns).filter((line) => !shown.includes(plainText(line)))),
    ...(assessment?.steps.length === 0 ? ['No recovery step is left.'] : []),
    ...(rest === null ? [] : nextLines(connection, rest, columns)),
  ])
}
