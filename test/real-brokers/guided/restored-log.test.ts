import kafkajs from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { untilReplicaOnline } from '../harness/emptied-leader.js'
import { PartitionWriter } from '../harness/partition-writer.js'
import { heldBy } from './audit.js'
import { sharedCluster } from './stage.js'

const current = sharedCluster({ brokers: 3, config: { 'group.initial.rebalance.delay.ms': '0' } })
const TOPIC = 'restored'

test('a group keeps its offset in a log that is restored after an emptied leader has taken writes', async () => {
  const stage = current()
  const { kafka, site } = stage
  await kafka.createTopics([{ name: '__consumer_offsets', assignment: [[3]] }])
  const writer = await PartitionWriter.onNew(kafka, [stage.topic(TOPIC, [1, 2])])
  await writer.write(10, [1, 2])
  const brokers = [`127.0.0.1:${kafka.broker(3).port}`]
  const admin = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING }).admin()
  onTestFinished(() => admin.disconnect())
  await admin.setOffsets({ groupId: 'reader', topic: TOPIC, partitions: [{ partition: 0, offset: '8' }] })

  await site.kill(2)
  await kafka.broker(1).kill()
  await site.start(1, [{ path: null, disks: 'emptied' }])
  await untilReplicaOnline(kafka, TOPIC)
  await kafka.elect('preferred', TOPIC, 0)
  const added = ['new 0', 'new 1', 'new 2']
  expect(await kafka.produce(TOPIC, 0, added, { acks: -1 })).toBe(0)

  const robot = await stage.robot()
  await robot.succeed('declare', '--broker', '1', '--disks', 'emptied')
  await robot.succeed('recover', '--dry-run')
  await robot.follow()
  const owed = heldBy(writer.partitions.slice(0, 1), [2]).map((one) => ({ ...one, values: [...one.values, ...added] }))
  await stage.expectRecovered(robot, owed, { cut: 3, saved: 3, produced: 3 })
  const [committed] = await admin.fetchOffsets({ groupId: 'reader', topics: [TOPIC] })
  expect(committed?.partitions.find(({ partition }) => partition === 0)?.offset).toBe('8')
  expect(await robot.succeed('incident', 'show')).not.toMatch(/^Missing/m)
})
