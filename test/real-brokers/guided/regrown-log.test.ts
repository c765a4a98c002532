import { stat, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { sharedCluster } from './stage.js'

const current = sharedCluster({ brokers: 2, config: { 'group.initial.rebalance.delay.ms': '0' } })
/** Only broker 1 fails again after the power loss, so `online` is never seen offline. */
const BROKER_OF = { short: 1, regrown: 1, whole: 1, online: 2 }
const TOPICS = Object.keys(BROKER_OF) as (keyof typeof BROKER_OF)[]

test('a stopped group is moved back in a log that has grown again since a power loss', async () => {
  const stage = current()
  const { kafka, site } = stage
  await kafka.createTopics([
    { name: '__consumer_offsets', assignment: [[2]] },
    ...TOPICS.map((topic) => stage.topic(topic, [BROKER_OF[topic]])),
  ])
  const write = (topic: string, records: number) => kafka.produce(topic, 0, Array(records).fill('record'), { acks: -1 })
  const segmentOf = (topic: keyof typeof BROKER_OF) =>
    join(kafka.broker(BROKER_OF[topic]).logDirOf(topic, 0), `${topic}-0`, `${'0'.repeat(20)}.log`)
  for (const topic of TOPICS) await write(topic, 4)
  const flushed = (await stat(segmentOf('short'))).size
  for (const topic of TOPICS) await write(topic, 6)
  const brokers = [`127.0.0.1:${kafka.broker(2).port}`]
  const admin = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING }).admin()
  onTestFinished(() => admin.disconnect())
  for (const topic of TOPICS)
    await admin.setOffsets({ groupId: 'reader', topic, partitions: [{ partition: 0, offset: '8' }] })

  await Promise.all(kafka.brokers.map((broker) => broker.kill()))
  for (const topic of ['short', 'regrown', 'online'] as const) await truncate(segmentOf(topic), flushed)
  await site.startAll()
  for (const topic of ['regrown', 'whole']) await write(topic, 20)
  // The consumer has outlived the power loss, and gone on from its old position.
  await admin.setOffsets({ groupId: 'reader', topic: 'regrown', partitions: [{ partition: 0, offset: '15' }] })
  await site.kill(1)

  const robot = await stage.robot()
  await robot.follow()
  const committed = await admin.fetchOffsets({ groupId: 'reader', topics: TOPICS })
  const offsets = committed.map(({ topic, partitions }) => [
    topic,
    partitions.find((one) => one.partition === 0)?.offset,
  ])
  expect(Object.fromEntries(offsets)).toEqual({ short: '4', regrown: '4', whole: '8', online: '4' })
  const summary = await robot.succeed('incident', 'show')
  expect(summary).toMatch(/^regrown-0 +unknown/m)
  expect(summary).toMatch(/^Not read +what brokers 1 and 2 held before they restarted/m)
})
