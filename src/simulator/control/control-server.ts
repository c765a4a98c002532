import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { parseJson } from '../../lib/json.js'
import { HOST } from '../model/broker.js'
import type { RunningSimulator } from '../simulator.js'
import { type ControlAnswer, controlRequest, MAX_LINE_BYTES } from './control-protocol.js'
import { eventOfWords } from './control-words.js'

export interface ControlServer {
  /** `127.0.0.1:P` */
  readonly address: string
  /** Closes the port and every connection. */
  close(): Promise<void>
}

/**
 * Opens the simulator's control port on loopback.
 * @param port 0 picks a free port
 * @throws the system's error if the port is in use
 */
export async function startControl(simulator: RunningSimulator, port: number): Promise<ControlServer> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket))
    socket.on('error', () => socket.destroy())
    serve(socket, simulator)
  })
  await once(server.listen(port, HOST), 'listening')
  const bound = server.address()
  if (bound === null || typeof bound === 'string') throw new Error('the system reported no control port')
  return {
    address: `${HOST}:${bound.port}`,
    async close() {
      for (const socket of sockets) socket.destroy()
      await once(server.close(), 'close')
    },
  }
}

function serve(socket: Socket, simulator: RunningSimulator): void {
  let pending = ''
  // Requests are chained, so that the answers come in request order.
  let last: Promise<void> = Promise.resolve()
  const send = (answer: ControlAnswer): void => {
    if (!socket.destroyed) socket.write(`${JSON.stringify(answer)}\n`)
  }
  socket.setEncoding('utf8')
  socket.on('data', (chunk: string) => {
    pending += chunk
    const lines = pending.split('\n')
    pending = lines.pop() ?? ''
    for (const line of lines) {
      if (line.trim() === '') continue
      last = last.then(async () => send(await applyLine(simulator, line)))
    }
    if (pending.length <= MAX_LINE_BYTES) return
    pending = ''
    socket.end(
      `${JSON.stringify({ error: `a line is longer than ${MAX_LINE_BYTES} bytes` } satisfies ControlAnswer)}\n`,
    )
  })
}

async function applyLine(simulator: RunningSimulator, line: string): Promise<ControlAnswer> {
  try {
    const request = controlRequest.safeParse(parseJson(line))
    if (!request.success) return { error: 'a request is a JSON list of words, as in ["fail-dir","1","/data/a"]' }
    const event = eventOfWords(request.data)
    if ('mountLogDir' in event) {
      const { broker, path, into } = event.mountLogDir
      await simulator.writeDisk(broker, path, into)
    } else await simulator.apply(event)
    return { done: true }
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) }
  }
}
