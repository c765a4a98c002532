import type { Socket } from 'node:net'
import { FrameSplitter } from '../../kafka/protocol/transport/frames.js'

/** Kafka's default socket.request.max.bytes: a broker closes the connection on a longer request. */
const MAX_REQUEST_BYTES = 104_857_600

/** The outcome of one request. */
export type Reply =
  /** The response bytes, and how long the connection's next request must wait. */
  { readonly kind: 'answer'; readonly bytes: Buffer; readonly throttleMs: number } | { readonly kind: 'close' }

/**
 * One client's connection. As on a real broker, a request is processed only after the previous one was answered.
 * Responses therefore keep their order, and a slow one delays those behind it.
 */
export class Connection {
  readonly #socket: Socket
  readonly #answer: (frame: Buffer) => Promise<Reply>
  readonly #pause: (ms: number) => Promise<void>
  readonly #frames = new FrameSplitter(MAX_REQUEST_BYTES)
  readonly #waiting: Buffer[] = []
  #busy = false
  #closed = false

  constructor(socket: Socket, answer: (frame: Buffer) => Promise<Reply>, pause: (ms: number) => Promise<void>) {
    this.#socket = socket
    this.#answer = answer
    this.#pause = pause
    socket.setNoDelay(true)
    socket.on('data', (piece: Buffer) => this.#receive(piece))
    // A client that resets the connection is gone: nothing to do about it.
    socket.on('error', () => this.close())
    socket.on('close', () => {
      this.#closed = true
      this.#waiting.length = 0
    })
  }

  close(): void {
    this.#closed = true
    this.#waiting.length = 0
    this.#socket.destroy()
  }

  #receive(piece: Buffer): void {
    try {
      this.#frames.push(piece, (frame) => this.#waiting.push(frame))
    } catch {
      // The frame's length is invalid. A real broker closes the connection too.
      this.close()
      return
    }
    void this.#work()
  }

  async #work(): Promise<void> {
    if (this.#busy) return
    this.#busy = true
    try {
      for (;;) {
        const frame = this.#waiting.shift()
        if (frame === undefined || this.#closed) break
        const reply = await this.#answer(frame)
        if (this.#closed) break
        if (reply.kind === 'close') {
          this.close()
          break
        }
        this.#socket.write(reply.bytes)
        if (reply.throttleMs > 0) await this.#pause(reply.throttleMs)
      }
    } finally {
      this.#busy = false
    }
  }
}
