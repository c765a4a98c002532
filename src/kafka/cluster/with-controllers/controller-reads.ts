import { answeredWithin } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { NoControllerReachableError } from '../controllers/reader/controller-links.js'
import { type Controllers, type ControllersRead, openControllers } from '../controllers/reader/controllers.js'
import type { SessionOptions } from '../session.js'

/** While brokers answer, this is the longest wait for the controllers' first response. */
const FIRST_ANSWER_MS = 1_000
/** The longest wait for each further response. Fetching a large metadata log takes many requests. */
const NEXT_ANSWER_MS = 3_000

/** A read, or one line that says why there is none. */
export type ControllersAnswer = ControllersRead | string

/** Reads of the controllers that do not hold up a command whose brokers answer. */
export class ControllerReads {
  readonly controllers: Controllers
  #underWay: Promise<ControllersAnswer> | null = null
  /** Why the last read failed. Null if it succeeded. */
  #failure: string | null = null
  /** The number of requests that were answered in the read that is under way. */
  #answers = 0

  constructor({ bootstrapServers, transport, requestTimeoutMs }: SessionOptions) {
    this.controllers = openControllers({
      endpoints: bootstrapServers,
      requestTimeoutMs,
      transport: {
        ...transport,
        onExchange: (exchange) => {
          if (exchange.error === null) this.#answers += 1
          transport.onExchange?.(exchange)
        },
      },
    })
  }

  /** Starts a read, or joins the one that is under way. `clusterId` is the brokers' cluster id, if known. */
  read(clusterId?: string): Promise<ControllersAnswer> {
    this.#underWay ??= this.#read(clusterId).finally(() => {
      this.#underWay = null
    })
    return this.#underWay
  }

  /**
   * Reads, but gives up when the controllers fall silent. After a failure, it returns that failure at once until a read
   * in the background has succeeded.
   */
  async readPromptly(clusterId: string, timeLeftMs: number): Promise<ControllersAnswer> {
    const failure = this.#failure
    const reading = this.read(clusterId)
    if (failure !== null) return failure
    const deadline = performance.now() + timeLeftMs
    for (let waitMs = FIRST_ANSWER_MS, heard = 0; ; waitMs = NEXT_ANSWER_MS) {
      const answer = await answeredWithin(Math.min(waitMs, deadline - performance.now()), reading)
      if (answer !== null) return answer
      if (this.#answers === heard || performance.now() >= deadline) break
      heard = this.#answers
    }
    this.#failure = 'the controllers did not answer in time'
    return this.#failure
  }

  async #read(clusterId: string | undefined): Promise<ControllersAnswer> {
    this.#answers = 0
    try {
      const read = await this.controllers.read(clusterId)
      this.#failure = null
      return read
    } catch (error) {
      const text = errorText(error)
      this.#failure = error instanceof NoControllerReachableError ? text : `the controllers could not be read: ${text}`
      return this.#failure
    }
  }
}

/** The problems of an answer, in one line. Null if it has none. */
export function troubleOf(answer: ControllersAnswer): string | null {
  return typeof answer === 'string' ? answer : answer.problems.map(({ text }) => text).join('; ') || null
}
