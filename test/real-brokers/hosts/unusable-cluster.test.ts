import { expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { startCluster } from '../harness/cluster.js'

test('one broker that can never create __consumer_offsets is not well, and the setting is named', async () => {
  const kafka = await startCluster({
    version: '4.4.0',
    brokers: 1,
    combined: true,
    config: { 'offsets.topic.replication.factor': '3' },
  })
  onTestFinished(() => kafka.dispose())
  await kafka.createTopic('orders', [[1]])
  const robot = await new Operated(new Site(kafka)).robot(['--bootstrap-server', kafka.bootstrapServers])
  for (const command of [
    ['status', '--exit-code'],
    ['recover', '--yes'],
  ]) {
    const { exit, stdout } = await robot.run(...command)
    expect(unwrapped(stdout)).toContain('offsets.topic.replication.factor is 3 and the cluster has 1 broker')
    expect([exit, stdout.includes('all is well')]).toEqual([1, false])
  }
})
