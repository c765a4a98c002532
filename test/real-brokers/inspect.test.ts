import { appendFileSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { type Inspection, inspectedLogsOf } from '../../src/disks/inspection/inspection.js'
import type { evidenceToJson } from '../../src/election/files/evidence-json.js'
import { Produce } from '../../src/kafka/protocol/rpc/produce.js'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { AT, COMPRESSIONS } from '../../src/kafka/records/layout.js'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { record } from '../salvage/made-salvage.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { produceWithJava } from './harness/java-producer.js'

// What inspect reads on a stopped broker's disks is what that broker reports once it has loaded them.

/** A new segment every 10 records. */
const ROLLING = { 'segment.ms': '9', 'file.delete.delay.ms': '0' }
/** Topics with one batch of 1 KB for each offset, so that the longer segments have index entries. */
const WRITTEN: Record<string, Record<string, string>> = {
  indexed: {},
  torn: {},
  cut: {},
  spoilt: {},
  preallocated: { preallocate: 'true', 'segment.bytes': '2097152' },
  rolled: ROLLING,
  deleted: ROLLING,
  compacted: { ...ROLLING, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
  expired: { ...ROLLING, 'retention.ms': '1' },
}
const TOPICS = [...COMPRESSIONS, ...Object.keys(WRITTEN), 'unused']
const PER_ROUND = 125

ownFolder()
let kafka: TestCluster
let killed: Inspection

beforeAll(async () => {
  kafka = await startCluster({
    version: '4.4.0',
    brokers: 1,
    logDirsPerBroker: 2,
    config: {
      'log.cleaner.backoff.ms': '500',
      'log.retention.check.interval.ms': '500',
      'log.initial.task.delay.ms': '0',
      'transaction.state.log.num.partitions': '1',
    },
  })
  await kafka.createTopics(TOPICS.map((name) => ({ name, assignment: [[1]], config: WRITTEN[name] ?? {} })))
})
afterAll(() => kafka?.dispose())

const onDisk = (topic: string, ...names: string[]) => join(kafka.broker(1).logDirOf(topic, 0), ...names)
const segmentsOf = (topic: string) =>
  readdirSync(onDisk(topic, `${topic}-0`))
    .filter((name) => name.endsWith('.log'))
    .sort()
const activeSegment = (topic: string) => onDisk(topic, `${topic}-0`, segmentsOf(topic).at(-1)!)
const runInspect = () => recovery('inspect', '--log-dir', ...kafka.broker(1).logDirs, '--json')

async function write(round: number): Promise<void> {
  const [from, end] = [round * PER_ROUND, (round + 1) * PER_ROUND]
  await produceWithJava(kafka, [
    ...COMPRESSIONS.map((compression) => ({ topic: compression, compression, from, count: 15 })),
    { topic: 'none', compression: 'none', from, count: 5, transaction: 'commit' },
    { topic: 'zstd', compression: 'zstd', from, count: 5, transaction: 'abort' },
  ])
  for (let n = from; n < end; n += 1) {
    const key = Buffer.from(n % 7 === 0 ? `key-${n}` : 'shared')
    const records = encodeBatch({ records: [record(0, { key, value: Buffer.alloc(1000, n), timestamp: 1000 + n })] })
    const topicData = Object.keys(WRITTEN).map((name) => ({ name, partitionData: [{ index: 0, records }] }))
    const { responses } = await kafka.broker(1).ask(Produce, { acks: -1, timeoutMs: 20_000, topicData })
    for (const { partitionResponses } of responses) expect(partitionResponses).toMatchObject([{ errorCode: 0 }])
  }
  await kafka.deleteRecords('deleted', 0, end - 32, 1)
  // The broker's background work has to be over: it would go on after the restart.
  await vi.waitFor(() => {
    const cleanedTo = Number.parseInt(segmentsOf('compacted').at(-1)!, 10)
    expect(readFileSync(onDisk('compacted', 'cleaner-offset-checkpoint'), 'utf8')).toContain(`compacted 0 ${cleanedTo}`)
    expect(segmentsOf('expired').map((name) => Number.parseInt(name, 10))).toEqual([end])
    expect(Number.parseInt(segmentsOf('deleted')[1]!, 10)).toBeGreaterThan(end - 32)
    expect(readFileSync(onDisk('cut', 'replication-offset-checkpoint'), 'utf8')).toMatch(
      new RegExp(`^cut 0 ${end - round}$`, 'm'),
    )
  }, 90_000)
}

async function inspected(): Promise<Inspection> {
  const ran = await runInspect()
  expect(ran.exit, ran.stderr).toBe(0)
  return documentOf(ran)
}

/** Restarts the broker, and compares every log with its report. Returns the topics of the damaged ones. */
async function compareAfterRestart(inspection: Inspection): Promise<string[]> {
  await kafka.untilFenced(1)
  await kafka.start(1)
  for (const topic of TOPICS) await kafka.untilDescribed(topic, 'a leader', ([view]) => view?.leader === 1)
  const ran = await recovery('replicas', ...TOPICS, '--json', '--bootstrap-server', kafka.bootstrapServers)
  const reported: ReturnType<typeof evidenceToJson>[] = documentOf(ran).partitions
  expect(reported).toHaveLength(TOPICS.length)
  const logs = inspectedLogsOf(inspection)
  for (const { topic, topicId, replicas } of reported) {
    const { offsets, loaded, ...found } = logs.find((log) => log.topic === topic)!
    expect(found, topic).toMatchObject({ topicId, role: 'current' })
    const { logStartOffset, logEndOffset, epochs, epochCoverage } = replicas[0]!
    const read = offsets!.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])
    // After DeleteRecords and a kill, the broker reports no epoch for its oldest records. Their batches have one.
    const isForgotten = topic === 'deleted' && inspection === killed && epochCoverage !== 'whole'
    const expected = { logStartOffset, logEndOffset, epochs: isForgotten ? [[0, logStartOffset]] : epochs }
    expect({ ...offsets, logEndOffset: loaded?.endOffset ?? offsets!.logEndOffset, epochs: read }, topic).toMatchObject(
      expected,
    )
  }
  return logs.filter(({ damage }) => damage.length > 0).map(({ topic }) => topic)
}

it('refuses the directories of a running broker', async () => {
  const ran = await runInspect()
  expect([ran.exit, ran.stdout]).toEqual([2, expect.stringContaining('holds its .lock')])
})

it('after a kill, reports the logs that the broker recovers, also the damaged ones', async () => {
  await write(0)
  await kafka.broker(1).kill()
  appendFileSync(activeSegment('torn'), readFileSync(activeSegment('torn')).subarray(0, 500))
  truncateSync(activeSegment('cut'), statSync(activeSegment('cut')).size - 10)
  // An intact batch follows a bad one.
  const spoilt = readFileSync(activeSegment('spoilt'))
  const behind = Buffer.from([...batchesIn(spoilt)].at(-1)!.bytes)
  behind.writeBigInt64BE(BigInt(PER_ROUND), AT.baseOffset)
  writeFileSync(activeSegment('spoilt'), Buffer.concat([spoilt.fill(0xee, spoilt.length - 9), behind]))
  expect(statSync(activeSegment('indexed').replace(/log$/, 'index')).size).toBeGreaterThan(10_000_000)
  killed = await inspected()
  expect(killed).toMatchObject({ clusterId: kafka.clusterId, broker: 1 })
  const directory = { cleanShutdown: null, directoryId: expect.stringMatching(/^[\w-]{22}$/) }
  expect(killed.directories).toMatchObject([directory, directory])
  expect(inspectedLogsOf(killed).map(({ topic }) => topic)).not.toContain('__cluster_metadata')
  expect(inspectedLogsOf(killed).find(({ topic }) => topic === 'spoilt')?.offsets?.logEndOffset).toBe(PER_ROUND + 1)
  expect((await compareAfterRestart(killed)).sort()).toEqual(['cut', 'spoilt'])
})

it('after a clean stop, reports the logs that the broker loads, and the epoch in which it ran', async () => {
  await write(1)
  await kafka.broker(1).stop()
  const stopped = await inspected()
  expect(inspectedLogsOf(stopped).find(({ topic }) => topic === 'indexed')?.offsets).toMatchObject({
    epochs: [{ startOffset: 0 }, { startOffset: PER_ROUND }],
    highWatermark: 2 * PER_ROUND,
  })
  // The copy of the metadata log dates an inspection: it ends after the broker's registration, and before the next one.
  const metadataEnd = ({ directories }: Inspection) => directories[0]!.metadataEndOffset!
  for (const { cleanShutdown } of stopped.directories) {
    expect(cleanShutdown?.brokerEpoch).toBeGreaterThanOrEqual(metadataEnd(killed))
    expect(cleanShutdown?.brokerEpoch).toBeLessThan(metadataEnd(stopped))
  }
  expect(await compareAfterRestart(stopped)).toEqual([])
})
