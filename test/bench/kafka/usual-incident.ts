import { existsSync } from 'node:fs'
import { vi } from 'vitest'
import { LATEST_TIMESTAMP, ListOffsets } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import { Produce } from '../../../src/kafka/protocol/rpc/produce.js'
import { startCluster, type TestCluster } from '../../real-brokers/harness/cluster.js'
import { recordBatch } from '../../real-brokers/harness/records.js'
import { until } from '../../real-brokers/harness/until.js'

export const VERSION = '4.4.0'
export const PARTITIONS: readonly number[] = Array.from({ length: 300 }, (_, partition) => partition)
export const TOPICS: readonly string[] = Array.from(
  { length: Math.ceil(Number(process.env.BENCH_PARTITIONS ?? 3_000) / PARTITIONS.length) },
  (_, number) => `topic-${number}`,
)
export const PATIENT = { deadlineMs: 300_000 }

const MEMORY_FOLDER = '/dev/shm'
const STALE = [1, 2]
export const LAST_LEADER = 3
const ASSIGNMENTS = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
]

/** Three brokers with healthy partitions of three replicas: 3,000, or as many as BENCH_PARTITIONS says. */
export async function startHealthy(): Promise<TestCluster> {
  // A broker syncs each log several times when it creates or closes it, which takes minutes on a disk.
  if (existsSync(MEMORY_FOLDER)) vi.stubEnv('TMPDIR', MEMORY_FOLDER)
  const kafka = await startCluster({
    version: VERSION,
    logDirsPerBroker: 1,
    // Each log maps its indexes, and there are 9,000 logs.
    config: { 'log.index.size.max.bytes': '4096', 'min.insync.replicas': '1' },
  }).finally(() => vi.unstubAllEnvs())
  try {
    const assignment = PARTITIONS.map((partition) => ASSIGNMENTS[partition % ASSIGNMENTS.length] ?? [])
    for (const name of TOPICS) await kafka.createTopic(name, assignment)
    return kafka
  } catch (error) {
    await kafka.dispose()
    throw error
  }
}

interface Incident {
  /** The number of records that each of two writes gives to a partition. */
  readonly recordsOf?: (partition: number) => number
  /** Runs while brokers 1 and 2 are stopped. */
  readonly meanwhile?: () => Promise<void>
}

/** Brokers 1 and 2 stop, broker 3 takes more records and dies, and 1 and 2 return: no partition has a leader. */
export async function causeIncident(kafka: TestCluster, { recordsOf, meanwhile }: Incident = {}): Promise<void> {
  if (!kafka.broker(LAST_LEADER).isRunning) await kafka.start(LAST_LEADER)
  await untilInSync(kafka, TOPICS, 3)
  await writeToAll(kafka, recordsOf)
  await Promise.all(STALE.map((id) => kafka.broker(id).stop()))
  await kafka.untilAlive([LAST_LEADER], PATIENT)
  await writeToAll(kafka, recordsOf)
  await kafka.broker(LAST_LEADER).kill()
  await kafka.untilFenced(LAST_LEADER, PATIENT)
  await meanwhile?.()
  await kafka.start(...STALE)
  await kafka.untilAlive(STALE, PATIENT)
}

export async function untilInSync(kafka: TestCluster, topics: readonly string[], replicas: number): Promise<void> {
  for (const topic of topics) {
    const what = `${replicas} replicas in sync`
    await kafka.untilDescribed(topic, what, (states) => states.every(({ isr }) => isr.length === replicas), PATIENT)
  }
}

/** Until some broker gives a consumer the end of each partition, which only a leader that has taken over does. */
export async function untilServed(kafka: TestCluster, names: readonly string[], brokers = STALE): Promise<void> {
  const partitions = PARTITIONS.map((partitionIndex) => ({ partitionIndex, timestamp: LATEST_TIMESTAMP }))
  const topics = names.map((name) => ({ name, partitions }))
  await until(
    'the new leaders to serve',
    async () => {
      const answers = await Promise.all(
        brokers.map((id) => kafka.broker(id).ask(ListOffsets, { replicaId: -1, topics })),
      )
      const served = answers
        .flatMap((answer) => answer.topics.flatMap((topic) => topic.partitions))
        .filter(({ errorCode }) => errorCode === 0).length
      return served === names.length * PARTITIONS.length ? { done: undefined } : { seen: { served } }
    },
    { ...PATIENT, everyMs: 100 },
  )
}

/** By default the logs differ in length, as real ones do. */
async function writeToAll(kafka: TestCluster, recordsOf = (partition: number) => partition + 1): Promise<void> {
  const batches = await Promise.all(
    PARTITIONS.map((partition) => recordBatch(Array(recordsOf(partition)).fill('record'))),
  )
  for (const name of TOPICS) {
    const left = new Set(PARTITIONS)
    await until(
      `${name} to take records`,
      async () => {
        for (const broker of kafka.brokers.filter(({ isRunning }) => isRunning)) {
          if (left.size === 0) break
          const partitionData = [...left].map((index) => ({ index, records: batches[index] ?? null }))
          const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] }
          const { responses } = await broker.rpc(Produce, 8, request)
          for (const { index, errorCode } of responses.flatMap(({ partitionResponses }) => partitionResponses)) {
            if (errorCode === 0) left.delete(index)
          }
        }
        return left.size === 0 ? { done: undefined } : { seen: { left: left.size } }
      },
      PATIENT,
    )
  }
}
