import type { RegisteredBroker } from '../controllers/replay/image.js'
import type { Broker } from '../snapshot.js'

/**
 * Adds the addresses that Kafka 3 does not report for stopped brokers, from their registrations in the metadata log. It
 * takes the listener on which the running brokers were reported, as Kafka 4 does. The log of another cluster has no such
 * listener, and adds nothing.
 */
export function withRegisteredAddresses(
  brokers: readonly Broker[],
  registered: readonly RegisteredBroker[],
): readonly Broker[] {
  const isMissing = ({ host, state }: Broker): boolean => host === null && state === 'down'
  if (!brokers.some(isMissing)) return brokers
  const listenersOf = (broker: Broker) => registered.find(({ id }) => id === broker.id)?.listeners ?? []
  const [used] = brokers.flatMap((broker) =>
    listenersOf(broker).filter(({ host, port }) => host === broker.host && port === broker.port),
  )
  return brokers.map((broker) => {
    const own = isMissing(broker) ? listenersOf(broker).find(({ name }) => name === used?.name) : undefined
    return own === undefined ? broker : { ...broker, host: own.host, port: own.port, error: null }
  })
}
