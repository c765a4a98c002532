import { setTimeout as sleep } from 'node:timers/promises'
import { answeredWithin } from '../../lib/deadline.js'
import { errorText } from '../../lib/text/error-text.js'
import type { BrokerLink } from './broker-link.js'
import type { BrokerConnections } from './connections.js'
import { type QuorumRead, readQuorum } from './read-quorum.js'

/** How long a DescribeQuorum response is cached. It decides which broker's metadata is read. */
const QUORUM_FRESH_MS = 2_000
/** Without a quorum, a broker holds DescribeQuorum until its own timeout. Other reads must not wait that long. */
const QUORUM_TIMEOUT_MS = 3_000
/** If the first broker has not described the quorum within this time, other brokers are asked too. */
export const ASK_OTHERS_AFTER_MS = 500
/** If the quorum was lost at the last read, it is reported as still lost after this wait for the brokers' answers. */
const STILL_LOST_MS = 2 * ASK_OTHERS_AFTER_MS

/** Finds other brokers to ask for the quorum, in case the one at `link` does not know it. */
type OthersToAsk = (link: BrokerLink) => Promise<readonly BrokerLink[]>

interface CachedRead {
  read: Promise<QuorumRead>
  /** When the cached read expires, on the clock of `performance.now()`. */
  until: number
  /** The result of the read, once that is known to be `noQuorum`. */
  lost?: QuorumRead
}

/** Reads the controller quorum through the brokers, and caches the result briefly. */
export class ClusterQuorum {
  #cached: CachedRead | null = null
  #heardAt: Date | null = null
  /** Set once DescribeQuorum has hung. It then gets its own connections, so that no other request queues behind it. */
  #usesOwnConnections = false

  constructor(private readonly connections: Pick<BrokerConnections, 'apart' | 'bootstrap'>) {}

  /** When a controller was last heard, or null if never. */
  get heardAt(): Date | null {
    return this.#heardAt
  }

  /** Drops the cached read. */
  forget(): void {
    this.#cached = null
  }

  /**
   * Reads the quorum, unless it was reported within the last two seconds. While it is lost, no reading waits out the
   * timeout again. The request stays open, so a slow answer counts for the next reading.
   * @throws NoBrokerReachableError
   */
  async read(requestTimeoutMs: number, othersToAsk: OthersToAsk): Promise<QuorumRead> {
    const known = this.#cached
    if (known !== null && performance.now() < known.until) return known.read
    const [answer, lost] = [this.#ask(requestTimeoutMs, othersToAsk), known?.lost]
    const soon = lost === undefined ? answer : Promise.race([answer, sleep(STILL_LOST_MS, lost, { ref: false })])
    const asked: CachedRead = { read: soon, until: Number.POSITIVE_INFINITY }
    this.#cached = asked
    answer.then(
      (read) => {
        if (read.kind === 'read') this.#heardAt = new Date()
        if (read.kind === 'noQuorum') asked.lost = read
        asked.read = answer
        asked.until = performance.now() + QUORUM_FRESH_MS
      },
      // A failure is not cached, because a broker may be reachable a moment later.
      () => {
        asked.until = Number.NEGATIVE_INFINITY
      },
    )
    return asked.read
  }

  /**
   * The link for a request that is forwarded to a controller. It is `link`, unless such a request has hung before. Then
   * it is a new connection, which the caller must close.
   */
  forControllers(link: BrokerLink): BrokerLink {
    return this.#usesOwnConnections ? this.connections.apart(link) : link
  }

  /**
   * Asks one broker for the quorum, and others too if that one is slow or reports no quorum. A single broker may be
   * frozen or cut off from the controllers, so its response does not prove that the quorum is lost.
   *
   * Kafka responds in order, so a broker that waits for a controller answers nothing else on that connection. Such a
   * connection is left to the pending request, and all other requests use a new one.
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
    const first = ask(link, this.#usesOwnConnections)
    const soon = await answeredWithin(Math.min(ASK_OTHERS_AFTER_MS, timeoutMs / 2), first)
    if (soon !== null && soon.kind !== 'noQuorum') return soon
    if (soon === null && !this.#usesOwnConnections) {
      this.#usesOwnConnections = true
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

/** Rejects a `noQuorum` result, so that Promise.any waits for a broker that may know better. */
async function unlessNoQuorum(answer: Promise<QuorumRead>): Promise<QuorumRead> {
  const read = await answer
  if (read.kind === 'noQuorum') throw new Error(read.text)
  return read
}
