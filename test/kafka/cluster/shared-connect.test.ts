import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { BrokerLink } from '../../../src/kafka/cluster/broker-link.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

it('a request does not inherit the short deadline of the one that began to connect', async () => {
  const scenario = { clusterId: 'SIMULATED-connect', brokers: [{ id: 1, state: 'up', logDirs: ['/d'] }], topics: [] }
  const simulator = await startSimulator(checkScenario(scenario, 'test'), {})
  const port = Number(simulator.bootstrapServers.split(',')[0]!.split(':')[1])
  const sockets: Socket[] = []
  const released = new AbortController()
  // Nothing is forwarded until the hasty request has given up.
  const proxy = createServer(async (socket) => {
    const broker = connect(port, '127.0.0.1')
    for (const end of [socket, broker]) sockets.push(end.on('error', () => {}))
    if (!released.signal.aborted) await once(released.signal, 'abort')
    socket.pipe(broker).pipe(socket)
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  const address = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port }
  const link = new BrokerLink(address, { clientId: 'test', tls: null, sasl: null, readOnly: true })
  onTestFinished(async () => {
    await link.close()
    for (const socket of sockets) socket.destroy()
    proxy.close()
    await simulator.stop()
  })

  const hasty = link.connection(20).finally(() => released.abort())
  const settled = await Promise.allSettled([hasty, link.connection(30_000)])
  expect(settled.map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
})
