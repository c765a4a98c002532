import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { identityDoubt } from './identity-doubt.js'
import type { ClusterSession } from './session.js'

/** A separate connection to each broker for records. A broker answers in order, so they would delay small requests. */
export class RecordLinks {
  readonly #session: ClusterSession
  readonly #links = new Map<number, BrokerLink>()

  constructor(session: ClusterSession) {
    this.#session = session
  }

  /** @throws TransportError, also if the server at the broker's address may be another broker */
  async to(broker: number): Promise<BrokerLink> {
    const { connections } = this.#session
    const main = connections.link(broker)
    if (main === null) throw new TransportError('connection', `the address of broker ${broker} is not known`, false)
    const doubt = await identityDoubt(this.#session, broker, main)
    if (doubt !== null) throw new TransportError('connection', doubt, false)
    const known = this.#links.get(broker)
    // A broker may have returned with another address.
    if (known !== undefined && known.address === main.address) return known
    void known?.close()
    const link = connections.apart(main)
    this.#links.set(broker, link)
    return link
  }
}
