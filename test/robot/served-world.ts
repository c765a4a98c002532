import { BrokerServer } from '../../src/simulator/server/broker-server.js'
import { Faults } from '../../src/simulator/server/faults.js'
import type { World } from './world.js'

export interface ServedWorld {
  /** `host:port` of every broker, down or not. */
  readonly servers: readonly string[]
  /** `host:port,...`; empty in ZooKeeper mode. */
  readonly controllers: string
  close(): Promise<void>
}

/**
 * Serves a world on loopback with the simulator's own brokers. startSimulator would hide the model, which the oracle
 * must see after every step.
 * @param onRequest gets the name of each request's API before it is answered
 */
export async function serve(world: World, onRequest: (api: string) => Promise<void>): Promise<ServedWorld> {
  const { controller } = world
  const { controllerNodes } = world.cluster
  const faults = new Faults([], () => 0)
  const servers = new Map(
    [...world.brokers, ...controllerNodes].map((broker) => [
      broker,
      new BrokerServer({ broker, controller, faults, onRequest: ({ api }) => onRequest(api) }),
    ]),
  )
  world.ports = { open: (broker) => servers.get(broker)!.listen(), close: (broker) => servers.get(broker)!.goDown() }
  // All listen first, so that no two brokers get one port.
  for (const broker of servers.keys()) await world.ports.open(broker)
  for (const broker of world.brokers) if (!broker.isUp) await world.ports.close(broker)
  for (const node of controllerNodes) if (!world.cluster.quorum.running.has(node.id)) await world.ports.close(node)
  return {
    servers: world.brokers.map(({ port }) => `127.0.0.1:${port}`),
    controllers: controllerNodes.map(({ port }) => `127.0.0.1:${port}`).join(),
    async close() {
      controller.replication.stop()
      await Promise.all([...servers.values()].map((server) => server.close()))
    },
  }
}
