import { answeredWithin } from '../../lib/deadline.js'
import { errorText } from '../../lib/text/error-text.js'
import type { BrokerLink } from './broker-link.js'
import type { BrokerConnections } from './connections.js'
import { type QuorumRead, readQuorum } from './read-quorum.js'

/** The quorum is asked again after this: it decides which broker's view is read. ms */
const QUORUM_FRESH_MS = 2_000
/** Without a quorum a broker holds DescribeQuorum back until its own time-out: the rest is not to wait for that. ms */
const QUORUM_TIMEOUT_MS = 3_000
/** A broker that has not reported the quorum by then is not waited for alone. ms */
export const QUORUM_SOON_MS = 500

/** Brokers that may know the quorum where the one at `link` does not. */
type OthersToAsk = (link: BrokerLink) => Promise<readonly BrokerLink[]>

/** What brokers report of the controller quorum of one cluster, kept for a moment. */
export class ClusterQuorum {
  /** `until`: monotonic ms; then it is asked again. */
  #asked: { readonly read: Promise<QuorumRead>; until: number } | null = null
  #heardAt: Date | null = null
  /** Where DescribeQuorum once got stuck it is asked over connections of its own: nothing else is to wait behind it. */
  #apart = false

  constructor(private readonly connections: Pick<BrokerConnections, 'apart' | 'bootstrap'>) {}

  /** When a controller was last heard; null: never. */
  get heardAt(): Date | null {
    return this.#heardAt
  }

  /** The next one to ask is not answered from memory. */
  forget(): void {
    this.#asked = null
  }

  /** Not older than two seconds since it was reported. @throws NoBrokerReachableError */
  async read(requestTimeoutMs: number, othersToAsk: OthersToAsk): Promise<QuorumRead> {
    const known = this.#asked
    if (known !== null && performance.now() < known.until) return known.read
    const asked = { read: this.#ask(requestTimeoutMs, othersToAsk), until: Number.POSITIVE_INFINITY }
    this.#asked = asked
    asked.read.then(
      (read) => {
        if (read.kind === 'read') this.#heardAt = new Date()
        asked.until = performance.now() + QUORUM_FRESH_MS
      },
      // That no broker was reached says nothing of the next moment: the next one to ask is not answered from memory.
      () => {
        asked.until = Number.NEGATIVE_INFINITY
      },
    )
    return asked.read
  }

  /** `link`, or where a question for controllers once got stuck a connection of its own, which the caller closes. */
  forControllers(link: BrokerLink): BrokerLink {
    return this.#apart ? this.connections.apart(link) : link
  }

  /**
   * A broker may be cut off from the controllers while others are not, or be silent altogether: one that does not answer soon, or
   * says that there is none, is no reason to say that there is no quorum, so others are asked beside it. All within the time that one may take.
   * A broker that waits for a controller answers nothing else on that connection until it gives up (Kafka answers in order): it is left to the
   * question, and everything else goes over a new one.
   */
  async #ask(requestTimeoutMs: number, othersToAsk: OthersToAsk): Promise<QuorumRead> {
    const timeoutMs = Math.min(QUORUM_TIMEOUT_MS, requestTimeoutMs)
    const link = await this.connections.bootstrap(requestTimeoutMs)
    const apart = new Set<BrokerLink>()
    const ask = (of: BrokerLink, alone: boolean): Promise<QuorumRead> => {
      if (!alone) return readQuorum(of, timeoutMs)
      const own = this.connections.apart(of)
      apart.add(own)
      return readQuorum(own, timeoutMs).finally(() => void own.close())
    }
    const first = ask(link, this.#apart)
    const soon = await answeredWithin(Math.min(QUORUM_SOON_MS, timeoutMs / 2), first)
    if (soon !== null && soon.kind !== 'noQuorum') return soon
    if (soon === null && !this.#apart) {
      this.#apart = true
      link.leaveConnection()
    }
    const others = (await othersToAsk(link)).map((other) => ask(other, true))
    try {
      return await Promise.any([first, ...others].map(unlessNoQuorum))
    } catch {
      const why = await first.then(
        (read) => (read.kind === 'noQuorum' ? read.text : ''),
        (error: unknown) => `the controller quorum does not answer: ${errorText(error)}`,
      )
      return { kind: 'noQuorum', text: why }
    } finally {
      // A broker that has not answered by now is not waited for.
      for (const own of apart) void own.close()
    }
  }
}

/** An answer that there is no quorum is none where another broker may know better. @throws Error */
async function unlessNoQuorum(answer: Promise<QuorumRead>): Promise<QuorumRead> {
  const read = await answer
  if (read.kind === 'noQuorum') throw new Error(read.text)
  return read
}
