import { connect, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runInProcess } from '../cli/in-process.js'
import { unwrapped } from '../cli/played.js'
import { freePorts } from './harness/free-ports.js'
import { startLoad } from './harness/live-load.js'
import { startZookeeperCluster } from './harness/zookeeper.js'

test('a controller of 3.9.2 that loses ZooKeeper and keeps running is named, and not believed', async () => {
  const kafka = await startZookeeperCluster({ version: '3.9.2', brokers: 2 })
  const sockets = new Set<Socket>()
  let zookeeperPort = 0
  const proxy = createServer((inside) => {
    const outside = connect(zookeeperPort, '127.0.0.1')
    for (const socket of [inside, outside]) sockets.add(socket.on('error', () => {}))
    inside.pipe(outside).pipe(inside)
  })
  const disconnect = () => {
    proxy.close()
    for (const socket of sockets) socket.destroy()
  }
  vi.stubEnv('KAFKA_RECOVERY_HOME', `${kafka.folder}/home`)
  onTestFinished(async () => {
    vi.unstubAllEnvs()
    disconnect()
    await kafka.dispose()
  })
  const [port] = await freePorts(1)
  proxy.listen(port, '127.0.0.1')
  const [one, two] = [kafka.broker(1), kafka.broker(2)]
  await one.stop()
  await one.launchWith((own) => {
    zookeeperPort = Number(own['zookeeper.connect']!.split(':')[1])
    return { ...own, 'zookeeper.connect': `127.0.0.1:${port}` }
  })
  await one.untilStarted()
  await two.stop()
  await two.start()
  await kafka.untilAlive([1, 2])
  const topic = { name: 'orders', assignment: [[1], [2]] }
  await kafka.createTopics([topic])
  await startLoad(kafka, [topic])
  const [first, second] = [`127.0.0.1:${one.port}`, `127.0.0.1:${two.port}`]
  const status = (servers: string) =>
    runInProcess(['kafka-recovery', 'status', '--exit-code', '--bootstrap-server', servers])
  expect(await status(first)).toMatchObject({ exit: 0, stderr: '' })

  disconnect()
  await expect.poll(async () => (await status(second)).stdout, { timeout: 60_000 }).toContain('OFFLINE')
  expect(await one.aliveBrokers()).toHaveLength(2)
  for (const servers of [first, `${second},${first}`]) {
    const { exit, stdout, stderr } = await status(servers)
    expect([exit, unwrapped(stdout), stderr]).toEqual([
      1,
      expect.stringMatching(/OFFLINE.*orders.*broker 1 FENCED/),
      expect.stringContaining('Broker 1 gives its clients stale metadata'),
    ])
  }
})
