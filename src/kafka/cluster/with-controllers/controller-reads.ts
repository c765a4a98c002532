import { answeredWithin } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { NoControllerReachableError } from '../controllers/reader/controller-links.js'
import { type Controllers, type ControllersRead, openControllers } from '../controllers/reader/controllers.js'
import type { SessionOptions } from '../session.js'

/** While brokers answer, controllers are waited for this long until their first answer. ms */
const FIRST_ANSWER_MS = 1_000
/** And this long for each further one: a large metadata log takes many. ms */
const NEXT_ANSWER_MS = 3_000

/** A read, or one line that says why there is none. */
export type ControllersAnswer = ControllersRead | string

/** Reads of the controllers that do not hold up a command whose brokers answer. */
export class ControllerReads {
  readonly controllers: Controllers
  #underWay: Promise<ControllersAnswer> | null = null
  /** Why the last read gave nothing. Null: it did. */
  #failure: string | null = null
  /** Answered requests of the read that is under way. */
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

  /** Joins a read that is under way. `clusterId`: the brokers', if it is known. */
  read(clusterId?: string): Promise<ControllersAnswer> {
    this.#underWay ??= this.#read(clusterId).finally(() => {
      this.#underWay = null
    })
    return this.#underWay
  }

  /** Gives up on controllers that fall silent. After a failure it waits no more until a read has succeeded. */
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

/** What is missing in an answer, in one line. Null: nothing. */
export function troubleOf(answer: ControllersAnswer): string | null {
  return typeof answer === 'string' ? answer : answer.problems.map(({ text }) => text).join('; ') || null
}
