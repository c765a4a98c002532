import { expect, onTestFinished, test } from 'vitest'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster } from './harness/cluster.js'
import { startJavaClients } from './harness/java-clients.js'
import { startZookeeperCluster } from './harness/zookeeper.js'

// A coordinator of Kafka 4.4.0 takes a partition without a leader for deleted, and never sends it the end marker.

ownFolder()

test('transactions that were aborted while their partitions were offline are named, and ended', async () => {
  const kafka = await startCluster({
    version: '4.4.0',
    brokers: 2,
    config: { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' },
  })
  onTestFinished(() => kafka.dispose())
  const server = ['--bootstrap-server', kafka.bootstrapServers]
  for (const topic of ['__transaction_state', '__consumer_offsets']) await kafka.createTopic(topic, [[1]])
  const begin = async (topic: string) => {
    await kafka.createTopic(topic, [[2]])
    const java = await startJavaClients('4.4.0')
    onTestFinished(() => java.stop())
    await java.ask(`begin ${kafka.bootstrapServers} ${topic} ${topic}`)
    return java
  }
  const [merged, hanging, sound] = [await begin('merged'), await begin('hanging'), await begin('sound')]
  await sound.ask('abort')
  await sound.ask('next sound')
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  for (const java of [merged, hanging]) await java.ask('abort')
  await recovery('status', ...server)

  await kafka.start(2)
  await kafka.untilDescribed('merged', 'a leader', ([view]) => view?.leader === 2)
  await merged.ask('next merged')
  for (const java of [merged, sound]) await java.ask('commit')
  const firstRead = (topic: string) => sound.ask(`consume ${kafka.bootstrapServers} g ${topic} 1 read_committed`)
  expect([await firstRead('merged'), await firstRead('sound')]).toEqual(['0', '2'])

  const ran = await recovery('recover', '--yes', ...server)
  expect(ran.exit).toBe(1)
  expect(documentOf(await recovery('incident', 'show', '--json', ...server)).totals.transactions).toMatchObject([
    { topic: 'hanging', kind: 'open', offset: 0 },
    { topic: 'merged', kind: 'merged', offset: 0 },
  ])
  expect(await recovery('recover', '--yes', '--accept', 'mayHaveCommitted', ...server)).toMatchObject({ exit: 0 })
  await hanging.ask('next hanging')
  await hanging.ask('commit')
  expect(await firstRead('hanging')).toBe('2')
  const { incidents } = documentOf(await recovery('status', '--json', ...server))
  expect(incidents).toMatchObject([{ outcome: 'servesAborted' }])
})

// Kafka 2.8 cannot list transactions, and a later broker without an authorizer lists them all.
test.for(['2.8.2', '3.9.2'] as const)(
  'on Kafka %s, a transaction that its coordinator has lost is told from one that goes on',
  async (version) => {
    const config = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' }
    const kafka = await startZookeeperCluster({ version, brokers: 2, config })
    onTestFinished(() => kafka.dispose())
    const server = ['--bootstrap-server', kafka.bootstrapServers]
    await kafka.createTopic('__transaction_state', [[2]])
    const begin = async (topic: string) => {
      await kafka.createTopic(topic, [[1]])
      const java = await startJavaClients('4.4.0')
      onTestFinished(() => java.stop())
      await java.ask(`begin ${kafka.bootstrapServers} ${topic} ${topic}`)
    }
    await begin('forgotten')
    const coordinator = kafka.broker(2)
    await coordinator.stop()
    for (const dir of coordinator.logDirs) await coordinator.emptyLogDir(dir)
    expect(await recovery('declare', '--broker', '2', '--disks', 'emptied', ...server)).toMatchObject({ exit: 0 })
    await kafka.start(2)
    await begin('known')

    const ran = await recovery('recover', '--yes', ...server)
    expect(ran.exit).toBe(1)
    const findings = async () => documentOf(await recovery('incident', 'show', '--json', ...server)).totals.transactions
    expect(await findings()).toEqual([{ topic: 'forgotten', partition: 0, kind: 'open', offset: 0 }])
    expect(await recovery('recover', '--yes', '--accept', 'mayHaveCommitted', ...server)).toMatchObject({ exit: 0 })
    expect(await findings()).toBeUndefined()
  },
)
