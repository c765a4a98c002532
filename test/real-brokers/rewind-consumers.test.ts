import { execa } from 'execa'
import kafkajs from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { STEP_RISK_CODES } from '../../src/assessment/steps/step.js'
import type { ConsumerReport } from '../../src/incident/consumers/consumer-report.js'
import { bin, ownFolder, recovery } from '../cli/harness.js'
import { startCluster } from './harness/cluster.js'
import { connectTo } from './harness/replica-records.js'

ownFolder()

/** This program elects the leader of the first topic, and Kafka that of the second. */
const TOPICS = ['ours', 'unclean']

const rows = ({ groups }: ConsumerReport): string[] =>
  groups.map((one) => `${one.topic} ${one.group} ${one.outcome} ${one.committed}>${one.truncatedTo}`).sort()

test('groups without leader epochs are moved back once stopped, and skip nothing', async () => {
  const kafka = await startCluster({
    version: '4.4.0',
    config: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '3' },
  })
  onTestFinished(() => kafka.dispose())
  await kafka.createTopics([
    { name: '__consumer_offsets', assignment: [[3], [3], [3]] },
    { name: 'ours', assignment: [[1, 2]] },
    { name: 'unclean', assignment: [[1, 2]], config: { 'unclean.leader.election.enable': 'true' } },
  ])
  const server = `127.0.0.1:${kafka.broker(3).port}`
  const client = new kafkajs.Kafka({ brokers: [server], logLevel: kafkajs.logLevel.NOTHING })
  const write = (records: number) =>
    Promise.all(TOPICS.map((topic) => kafka.produce(topic, 0, Array(records).fill('x'), { acks: -1 })))
  const consume = async (groupId: string, last: number) => {
    const consumer = client.consumer({ groupId, maxWaitTimeInMs: 100 })
    onTestFinished(() => consumer.disconnect())
    const offsets: number[] = []
    await consumer.subscribe({ topics: TOPICS, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void offsets.push(Number(message.offset)) })
    await vi.waitUntil(() => offsets.filter((offset) => offset === last).length === TOPICS.length, 30_000)
    return { records: offsets.length, stop: () => consumer.disconnect() }
  }
  const run = async (...args: readonly string[]) =>
    JSON.parse((await recovery(...args, '--json', '--bootstrap-server', server)).stdout)

  await write(5)
  await (await consume('behind', 4)).stop()
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  await write(5)
  for (const group of ['idle', 'restarted']) await (await consume(group, 9)).stop()
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await run('declare', '--broker', '1', '--disks', 'gone')
  await run('recover', '--dry-run')
  await kafka.start(2)
  await kafka.untilAlive([2, 3])

  const expected = (idle: string, restarted: string): string[] =>
    TOPICS.flatMap((topic) => [`${topic} idle ${idle} 10>5`, `${topic} restarted ${restarted} 10>5`])
  expect(rows((await run('recover', '--dry-run')).dryRun.consumers)).toEqual(expected('skips', 'skips'))
  const recovered = await run('recover', '--yes', '--accept', STEP_RISK_CODES.join(), '--step', 'elect')
  expect([recovered.stopped, rows(recovered.totals.consumers)]).toEqual([null, expected('skips', 'skips')])

  await write(10)
  const restarted = await consume('restarted', 14)
  expect(restarted.records).toBe(10)
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '3000')
  const refused = await run('recover', '--yes')
  expect([refused.stopped, rows(refused.totals.consumers)]).toEqual(['failed', expected('moved', 'maySkip')])
  const cluster = await connectTo(kafka)
  onTestFinished(() => cluster.close())
  const answers = await cluster.commitOffsets('restarted', [{ topic: 'ours', partition: 0, offset: 5 }], 10_000)
  expect(answers).toMatchObject([{ name: 'UNKNOWN_MEMBER_ID' }])

  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '')
  const rewinding = execa(process.execPath, [
    bin('kafka-recovery'),
    'recover',
    '--yes',
    '--json',
    '--bootstrap-server',
    server,
  ])
  for await (const line of rewinding.iterable({ from: 'stderr' }))
    if (line.includes('still has members')) await restarted.stop()
  const { consumers } = JSON.parse((await rewinding).stdout).totals
  expect([rows(consumers), consumers.notRead]).toEqual([expected('moved', 'moved'), []])
  for (const group of ['behind', 'idle', 'restarted']) expect((await consume(group, 14)).records).toBe(20)
})
