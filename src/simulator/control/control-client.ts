import { connect } from 'node:net'
import { parseJson } from '../../lib/json.js'
import { errorText } from '../../lib/text/error-text.js'
import { type ControlAnswer, controlAnswer, MAX_LINE_BYTES } from './control-protocol.js'

/** Nothing listens at the address, or the listener is not a simulator's control port. */
export class ControlUnreachableError extends Error {
  override readonly name = 'ControlUnreachableError'
}

/** A generous limit: even a broker's restart takes the simulator only milliseconds. */
const DEADLINE_MS = 30_000

/**
 * Sends a command to a running simulator, and waits until it has been applied.
 * @throws ControlUnreachableError with a one-line message
 */
export async function sendControl(
  { host, port }: { readonly host: string; readonly port: number },
  words: readonly string[],
): Promise<ControlAnswer> {
  const socket = connect(port, host).setEncoding('utf8')
  socket.setTimeout(DEADLINE_MS, () => socket.destroy(new Error(`no answer within ${DEADLINE_MS / 1000} s`)))
  socket.write(`${JSON.stringify(words)}\n`)
  try {
    let text = ''
    for await (const piece of socket) {
      text += piece
      if (text.includes('\n') || text.length > MAX_LINE_BYTES) break
    }
    const { data } = controlAnswer.safeParse(parseJson(text))
    if (data !== undefined) return data
    throw new Error(text === '' ? 'closed without an answer' : 'what answers is no simulator')
  } catch (error) {
    throw new ControlUnreachableError(
      `control port ${host}:${port}: ${errorText(error)}; simulate prints it when it starts`,
    )
  }
}
