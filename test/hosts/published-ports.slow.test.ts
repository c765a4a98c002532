import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { runInProcess } from '../cli/in-process.js'
import { played } from '../cli/played.js'

test.each([
  { redirected: [1, 2, 3], isDoubted: false },
  { redirected: [1, 2], isDoubted: true },
])('in a blackout, endpoints for $redirected leave the cluster in doubt: $isDoubted', async (given) => {
  const { server } = await played(loadNamedScenario('blackout'))
  // Docker's proxy accepts a connection to a port on which the container does not listen, and then closes it.
  const proxy = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  onTestFinished(() => void proxy.close())
  await once(proxy, 'listening')
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const endpoints = given.redirected.map((id) => `--broker-endpoint=${id}=${address}`)
  const { stdout } = await runInProcess([
    'kafka-recovery',
    'status',
    '--json',
    ...server.with(1, address),
    ...endpoints,
  ])
  expect(JSON.parse(stdout).nodes).toHaveLength(3)
  expect(stdout.includes('check the cluster id')).toBe(given.isDoubted)
})
