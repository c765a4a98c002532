import { randomBytes } from 'node:crypto'
import { appendFile } from 'node:fs/promises'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, inject, it, onTestFinished } from 'vitest'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { ownFolder } from '../../cli/harness.js'
import { startCluster } from '../../real-brokers/harness/cluster.js'
import { PATIENT, VERSION } from './usual-incident.js'

// How long the check of a killed broker's segments takes on a host 30 ms away, beside Kafka's own recovery of them.
// The whole `inspect` is compared with the time that Kafka logs. Both read one log directory from the page cache.

const DISTANT_SHELL = fileURLToPath(new URL('../distant-shell.mjs', import.meta.url))
const PARTITIONS = 10
const SEGMENT_BYTES = 512 * 2 ** 20
const folder = ownFolder()

async function fill(segment: string, recordsPerBatch: number): Promise<void> {
  const record = { timestamp: Date.now(), key: null, value: randomBytes(1000), headers: [] }
  const records = Array.from({ length: recordsPerBatch }, (_, offset) => ({ ...record, offset }))
  const batch = encodeBatch({ records, leaderEpoch: 0 })
  const piece = Buffer.concat(Array(Math.ceil(2 ** 23 / batch.length)).fill(batch))
  for (let [written, offset] = [0, 1]; written < SEGMENT_BYTES; written += piece.length) {
    // The checksum does not cover the base offset.
    for (let at = 0; at < piece.length; at += batch.length, offset += recordsPerBatch)
      piece.writeBigInt64BE(BigInt(offset), at + AT.baseOffset)
    await appendFile(segment, piece)
  }
}

it.each([16, 500])('checks 5 GiB in batches of %i kB', { timeout: 900_000 }, async (recordsPerBatch) => {
  const kafka = await startCluster({ version: VERSION, brokers: 1, logDirsPerBroker: 1 })
  onTestFinished(() => kafka.dispose())
  const broker = kafka.broker(1)
  await kafka.createTopic('large', Array(PARTITIONS).fill([1]))
  const segments = []
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    await kafka.produce('large', partition, ['first'])
    segments.push(join(broker.logDirOf('large', partition), `large-${partition}`, `${'0'.repeat(20)}.log`))
  }
  await broker.kill()
  for (const segment of segments) await fill(segment, recordsPerBatch)
  // Kafka's recovery writes the indexes, which a real segment has. It also flushes, so the second one is the faster.
  const recoverySeconds = async (): Promise<number> => {
    await broker.start()
    await kafka.untilAlive([1], PATIENT)
    await broker.kill()
    return Number([...(await broker.log()).matchAll(/Loaded \d+ logs in (\d+) ?ms/g)].at(-1)![1]) / 1000
  }
  await recoverySeconds()

  const prefix = JSON.stringify([process.execPath, DISTANT_SHELL, '15', folder.path('rounds')])
  const host = ['--host-prefix', prefix, '--server-properties', join(kafka.folder, 'broker1', 'server.properties')]
  const program = join(inject('packageRoot'), 'bin/kafka-recovery.js')
  const { stdout, durationMs } = await execa(
    process.execPath,
    [program, 'inspect', '--broker', '1', '--json', ...host],
    {
      env: { KAFKA_RECOVERY_HOME: folder.path('home') },
    },
  )
  const logs = JSON.parse(stdout).directories[0].logs
  expect(logs.map(({ damage, unreadBytes }: never) => [damage, unreadBytes])).toEqual(
    segments.map(() => [[], undefined]),
  )
  const [ours, kafkas] = [durationMs / 1000, await recoverySeconds()]
  process.stdout.write(
    `batches of ${recordsPerBatch} kB, load ${loadavg()[0]?.toFixed(1)}: inspect ${ours.toFixed(1)} s, ` +
      `Kafka's recovery ${kafkas.toFixed(1)} s, ratio ${(ours / kafkas).toFixed(2)}\n`,
  )
})
