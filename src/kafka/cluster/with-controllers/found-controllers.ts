import { formatAddress } from '../../protocol/transport/address.js'
import { NoBrokerReachableError } from '../connections.js'
import { NoControllerReachableError } from '../controllers/reader/controller-links.js'
import { type Controllers, openControllers } from '../controllers/reader/controllers.js'
import type { SessionOptions } from '../session.js'
import { type Outage, protocolOf } from './sources.js'

/**
 * Asks the controllers at the addresses in a voter's settings, for an operator who has named none. Their listener gets the
 * brokers' login only if it has the same security protocol, so a password never travels with less protection.
 * @throws NoBrokerReachableError unless controllers of this cluster answer there
 */
export async function askFoundControllers<T>(
  { transport, endpoints, requestTimeoutMs }: SessionOptions,
  { clusterId, read, isConfirmed }: Pick<Outage, 'clusterId' | 'read' | 'isConfirmed'>,
  ask: (controllers: Controllers) => Promise<T>,
): Promise<T> {
  const listener = 'nodes' in read ? read.listener : undefined
  // If the brokers are reached through other addresses than their own, the voters' addresses may be wrong here too.
  const isRedirected = !isConfirmed || endpoints.size > 0 || transport.hasPublishedPorts === true
  if (listener === undefined || listener.addresses.length === 0 || isRedirected) throw unreached('')
  const { addresses, protocol } = listener
  const where = addresses.map(formatAddress).join(',')
  if (protocol !== 'PLAINTEXT' && protocol !== protocolOf(transport))
    throw unreached(` ${where}, and give a login for their ${protocol} listener as --controller-config`)
  const controllers = openControllers({
    endpoints: addresses,
    requestTimeoutMs,
    transport: protocol === 'PLAINTEXT' ? { ...transport, tls: null, sasl: null } : transport,
  })
  try {
    if ((await controllers.clusterId()) === clusterId) return await ask(controllers)
    throw unreached(`; those at ${where} did not confirm that they belong to cluster ${clusterId}`)
  } catch (error) {
    throw error instanceof NoControllerReachableError
      ? unreached(`; at the voters' addresses, ${error.message}`)
      : error
  } finally {
    await controllers.close()
  }
}

function unreached(detail: string): NoBrokerReachableError {
  const advice = 'this step needs a broker or the controllers: name them with --bootstrap-controller'
  return new NoBrokerReachableError([], advice + detail)
}
