import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'
import { ACCEPT_ALL, ownFolder, recovery } from '../cli/harness.js'
import { startCluster } from './harness/cluster.js'
import { kafkaJars } from './harness/jars.js'
import { until } from './harness/until.js'

// Proves that a record is in its topic once which a disk holds and a running Java producer sent again after the election, with a raised epoch.

const VERSION = '4.4.0'
const TOPIC = 'again'
const folder = ownFolder()

it('what a live producer sent again is not produced from the disk of its old leader', async () => {
  const kafka = await startCluster({ version: VERSION })
  onTestFinished(() => kafka.dispose(), 120_000)
  await kafka.createTopic(TOPIC, [[1, 2, 3]])
  const source = fileURLToPath(new URL('harness/java/LiveProducer.java', import.meta.url))
  const { classpath } = await kafkaJars(VERSION)
  const producer = execa('java', [
    '-Xmx128m',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    classpath,
    source,
    kafka.bootstrapServers,
    TOPIC,
  ])
  onTestFinished(() => void producer.kill('SIGKILL'))
  producer.catch(() => {})
  let acknowledged = ''
  producer.stdout.on('data', (text) => {
    acknowledged += String(text)
  })
  const send = (...values: string[]) => producer.stdin.write(`${values.join(' ')}\n`)
  const untilAcknowledged = (value: string) =>
    until(`${value} to be acknowledged`, () =>
      acknowledged.includes(value) ? { done: true } : { seen: acknowledged.trim() },
    )

  send('m0')
  await untilAcknowledged('m0')
  await kafka.broker(3).kill()
  await kafka.untilFenced(3)
  send('m1')
  await untilAcknowledged('m1')
  const disk = kafka.broker(1).logDirOf(TOPIC, 0)
  kafka.broker(2).freeze()
  // One batch: a broker reads a connection's next request only after it has answered the last one.
  send('m2', 'm3')
  const log = join(disk, `${TOPIC}-0`, `${'0'.repeat(20)}.log`)
  await until('broker 1 to hold m3', () => (readFileSync(log).includes('m3') ? { done: true } : { seen: 'nothing' }))
  await Promise.all([kafka.broker(1).kill(), kafka.broker(2).kill()])
  // Until then the controller takes them for alive, and would elect one of them.
  await kafka.untilFenced(1)
  await kafka.untilFenced(2)
  expect(acknowledged).not.toContain('m2')

  await kafka.start(3)
  const server = ['--bootstrap-server', kafka.bootstrapServers]
  const elected = await recovery('elect', '--leader', `${TOPIC}-0=3`, '--yes', ...ACCEPT_ALL, '--json', ...server)
  expect(elected.exit, elected.stderr).toBe(0)
  const report = folder.path('report.json')
  writeFileSync(report, elected.stdout)
  await untilAcknowledged('m3')
  const found = folder.path('found')
  const taken = await recovery('salvage', 'take', '--log-dir', disk, '--report', report, '--output', found)
  expect(taken.exit, taken.stderr).toBe(0)
  const produced = await recovery('salvage', 'produce', found, '--yes', ...server)
  expect(produced.exit, produced.stderr).toBe(0)
  expect((await kafka.consume(TOPIC, 0)).map(({ value }) => value)).toEqual(['m0', 'm2', 'm3', 'm1'])
})
