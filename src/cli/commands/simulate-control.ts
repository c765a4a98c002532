import { parseEndpoint } from '../../kafka/config/endpoint.js'
import { ControlUnreachableError, sendControl } from '../../simulator/control/control-client.js'
import { ControlWordsError, eventOfWords } from '../../simulator/control/control-words.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'

export interface SimulateControlOptions extends JsonOption {
  readonly control: string
}

/** A simulator listens only on loopback. */
const LOOPBACK = new Set(['127.0.0.1', 'localhost', '::1'])

/** Applies an event to a simulated cluster that runs in another shell, and waits until it has taken effect. */
export const simulateControl: CommandHandler<SimulateControlOptions> = async (
  { output, interruption },
  options,
  words,
) => {
  const endpoint = parseEndpoint(options.control)
  if (typeof endpoint === 'string') throw new CliError(EXIT.usage, `--control: ${endpoint}`)
  if (!LOOPBACK.has(endpoint.host)) {
    throw new CliError(EXIT.usage, `--control: ${options.control}: a simulator listens on 127.0.0.1 alone`)
  }
  try {
    // Parse the words here too, so that a mistake in them is a usage error.
    eventOfWords(words)
    const answer = await interruption.whileReading(sendControl(endpoint, words))
    if ('error' in answer) throw new CliError(EXIT.failed, `${words.join(' ')}: ${answer.error}; nothing happened`)
  } catch (error) {
    if (error instanceof ControlWordsError) throw new CliError(EXIT.usage, error.message)
    if (error instanceof ControlUnreachableError) throw new CliError(EXIT.unreachable, messageOf(error))
    throw error
  }
  if (output.json) output.document({ done: words })
  else output.text([`done: ${words.join(' ')}`])
  return EXIT.done
}
