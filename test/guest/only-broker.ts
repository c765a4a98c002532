import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { expect, onTestFinished, vi } from 'vitest'
import { readLog } from './cluster.js'
import type { Deployment } from './deployments/deployment.js'
import { PATIENTLY } from './guest.js'
import { crashLoop } from './incidents.js'
import { Operator } from './operator.js'

const SLOWLY = { timeout: PATIENTLY.deadlineMs, interval: PATIENTLY.everyMs }
const TOPIC = 'events'
const BATCH_RECORDS = 10
const PAUSE_MS = 500

/**
 * Starts a producer that writes until `finish`, and returns when records flow. It ignores the advertised address,
 * which the Java clients of `startClients` cannot do.
 * @param port leads to the broker from loopback
 */
async function startWriter(port: number) {
  const client = new kafkajs.Kafka({
    brokers: [`127.0.0.1:${port}`],
    socketFactory: ({ onConnect }) => connect({ host: '127.0.0.1', port }, onConnect),
    connectionTimeout: 30_000,
    retry: { retries: 0 },
    logLevel: kafkajs.logLevel.NOTHING,
  })
  const admin = client.admin()
  const topics = [{ topic: TOPIC, numPartitions: 1, replicationFactor: 1 }]
  await vi.waitFor(async () => {
    await admin.connect()
    await admin.createTopics({ topics, waitForLeaders: false, timeout: 60_000 })
  }, SLOWLY)
  await admin.disconnect()

  const acknowledged: { offset: number; value: string }[] = []
  let isWriting = true
  let batch = 0
  async function writeUntilError(producer: kafkajs.Producer): Promise<void> {
    await producer.connect()
    for (; isWriting; await delay(PAUSE_MS)) {
      batch++
      const values = Array.from({ length: BATCH_RECORDS }, (_, index) => `${batch}.${index}`)
      const [answer] = await producer.send({ topic: TOPIC, messages: values.map((value) => ({ value })) })
      acknowledged.push(...values.map((value, index) => ({ offset: Number(answer!.baseOffset) + index, value })))
    }
  }
  async function write(): Promise<void> {
    while (isWriting) {
      // After a crash behind a tunnel, a reconnected producer of KafkaJS can time out on every request. A new one works.
      const producer = client.producer({ allowAutoTopicCreation: false })
      await writeUntilError(producer).catch(() => delay(PATIENTLY.everyMs))
      await producer.disconnect()
    }
  }
  const writing = write()
  function stop(): Promise<void> {
    isWriting = false
    return writing
  }
  onTestFinished(stop)

  async function untilFlowing(): Promise<void> {
    const wanted = acknowledged.length + 10 * BATCH_RECORDS
    await vi.waitUntil(() => acknowledged.length >= wanted, SLOWLY)
  }
  await untilFlowing()

  return {
    acknowledged,
    /** Waits for further acknowledgements, and counts the records that are not at their acknowledged offset. */
    async finish() {
      await untilFlowing()
      await stop()
      const stored = new Map((await readLog(port, TOPIC, 0)).map(({ offset, value }) => [offset, value]))
      const missing = acknowledged.filter(({ offset, value }) => stored.get(offset) !== value).length
      return { acknowledged: acknowledged.length, stored: stored.size, missing }
    },
  }
}

/** Crashes a deployment's only broker under load. One command has to bring back every record, and change nothing else. */
export async function expectOnlyBrokerRecovered(deployment: Deployment, name: string, port: number): Promise<void> {
  const operator = new Operator(deployment, name)
  const writer = await startWriter(port)
  const before = await deployment.describe()
  await crashLoop(deployment)
  operator.note(`The broker is in a crash loop, after ${writer.acknowledged.length} acknowledged records.`)

  const status = await operator.run('status')
  expect(status.all).toContain('offset-checkpoint')
  const recovery = await operator.succeed('recover', '--yes')
  const ledger = await writer.finish()
  operator.note(JSON.stringify(ledger))
  expect(ledger.missing).toBe(0)
  expect.soft(`${status.all}\n${recovery.all}`).not.toMatch(/quorum|other replica/i)
  expect
    .soft(await operator.summary())
    .toMatchObject({ outcome: 'recovered', totals: { unknown: 0, unreadBrokers: [] } })
  await expect.poll(deployment.describe, { timeout: 60_000, interval: PATIENTLY.everyMs }).toEqual(before)
}
