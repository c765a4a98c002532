import { answeredWithin } from '../../lib/deadline.js'
import { addTo } from '../../lib/groups.js'
import { type BrokerAddress, formatAddress } from '../protocol/transport/address.js'
import { RequestFailedError } from './cluster.js'

/**
 * The cluster id of each bootstrap server and --broker-endpoint that has answered. An old address or a moved tunnel can
 * mix two clusters, and the session then uses whichever answers first. Reads must report that, and writes must be
 * refused.
 */
export class ServersByCluster {
  readonly #clusterIds = new Map<string, string>()
  readonly #asking = new Map<string, Promise<void>>()

  /** Records a server's cluster id, which `ask` reads. A server is asked again only if the last attempt has failed. */
  asked(address: BrokerAddress, ask: () => Promise<string>): Promise<void> {
    const name = formatAddress(address)
    if (this.#clusterIds.has(name)) return Promise.resolve()
    const known = this.#asking.get(name)
    if (known !== undefined) return known
    const asking = ask()
      .then(
        (clusterId) => void this.#clusterIds.set(name, clusterId),
        () => {},
      )
      .finally(() => this.#asking.delete(name))
    this.#asking.set(name, asking)
    return asking
  }

  /** Waits until all that are being asked have answered or failed, but no longer than `timeMs`. */
  async heard(timeMs: number): Promise<void> {
    if (this.#asking.size === 0) return
    await answeredWithin(timeMs, Promise.all(this.#asking.values()))
  }

  /** One line that lists each cluster with its servers. Null if all that have answered belong to `clusterId`. */
  mixture(clusterId: string): string | null {
    const clusters = new Map<string, string[]>([[clusterId, []]])
    for (const [server, id] of this.#clusterIds) addTo(clusters, id, server)
    if (clusters.size === 1) return null
    const parts = [...clusters].map(([id, servers]) => `${id} (${servers.sort().join(', ') || 'others'})`)
    return `the servers that were named belong to more than one cluster: ${parts.join(' and ')}`
  }
}

/** A write was refused before it was sent, because the named servers belong to more than one cluster. */
export class MixedClustersError extends RequestFailedError {
  override readonly name = 'MixedClustersError'
  constructor(mixture: string, option = '--broker-endpoint') {
    super(
      `${mixture}; nothing was sent: name servers of one cluster in --bootstrap-server and ${option}`,
      false,
      'mixedClusters',
      false,
    )
  }
}
