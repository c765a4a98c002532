import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { UNCLEAN_SETTING } from '../../../src/kafka/cluster/override-requests.js'
import { BROKER_RESOURCE } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import { runInProcess } from '../../cli/in-process.js'
import { unwrapped } from '../../cli/played.js'
import { startCluster } from '../harness/cluster.js'
import { startLoad } from '../harness/live-load.js'

test("the cluster's dynamic default is read in a blackout, and its unclean election is reported afterwards", async () => {
  const config = { [UNCLEAN_SETTING]: 'false', 'metadata.log.max.snapshot.interval.ms': '3000' }
  const kafka = await startCluster({ version: '4.4.0', brokers: 3, combined: true, config })
  onTestFinished(async () => {
    vi.unstubAllEnvs()
    await kafka.dispose()
  })
  const hosts = [
    '--host-prefix',
    'env',
    '--server-properties',
    join(kafka.folder, 'broker{broker}', 'server.properties'),
  ]
  const properties = readFileSync(join(kafka.folder, 'broker1', 'server.properties'), 'utf8')
  const voters = /^controller\.quorum\.voters=(.*)/m.exec(properties)![1]!.replace(/\d+@/g, '')
  const sources = [hosts, ['--bootstrap-controller', voters]]
  let runs = 0
  const status = (...args: string[]) => {
    vi.stubEnv('KAFKA_RECOVERY_HOME', join(kafka.folder, `home-${runs++}`))
    return runInProcess([
      'kafka-recovery',
      'status',
      '--exit-code',
      '--bootstrap-server',
      kafka.bootstrapServers,
      ...args,
    ])
  }
  const json = async (source: string[]) => JSON.parse((await status('--json', ...source)).stdout)
  const configs = [{ name: UNCLEAN_SETTING, configOperation: 0, value: 'true' }]
  const resources = [{ resourceType: BROKER_RESOURCE, resourceName: '', configs }]
  await kafka.anyBroker().ask(IncrementalAlterConfigs, { resources, validateOnly: false })
  const topic = { name: 'orders', assignment: [[2, 1]] }
  await kafka.createTopics([topic])
  await startLoad(kafka, [topic])
  await kafka.broker(2).stop()
  await kafka.untilFenced(2)
  await expect.poll(async () => (await json(sources[1]!)).recentUncleanElections, { timeout: 30_000 }).toEqual([])
  await Promise.all([1, 3].map((id) => kafka.broker(id).kill()))
  expect((await json(hosts)).controllers.uncleanLeaderElection).toBe(true)

  await kafka.start(2, 3)
  await expect.poll(async () => (await kafka.describe('orders'))[0]?.leader, { timeout: 60_000 }).toBe(2)
  const snapshots = () => readdirSync(join(kafka.folder, 'broker3', 'metadata', '__cluster_metadata-0')).length
  await kafka.start(1)
  await expect.poll(async () => (await status()).stdout, { timeout: 60_000 }).toContain('all is well')
  const before = snapshots()
  await expect.poll(snapshots, { timeout: 30_000 }).toBeGreaterThan(before + 1)
  for (const source of sources) {
    const { exit, stdout } = await status(...source)
    expect([exit, unwrapped(stdout)]).toEqual([0, expect.stringMatching(/orders-0 .* unclean election .*all is well/)])
    expect((await json(source)).recentUncleanElections).toMatchObject([{ topic: 'orders', partition: 0, leader: 2 }])
  }
})
