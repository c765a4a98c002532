import { appendFile, mkdtemp, readFile } from 'node:fs/promises'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, inject, it } from 'vitest'
import { ElectLeaders } from '../../../src/kafka/protocol/rpc/elect-leaders.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { count } from '../../../src/lib/text/wording.js'
import { ownFolder } from '../../cli/harness.js'
import { saveProfile } from '../../real-brokers/guided/host-commands.js'
import type { TestCluster } from '../../real-brokers/harness/cluster.js'
import { until } from '../../real-brokers/harness/until.js'
import {
  causeIncident,
  LAST_LEADER,
  PARTITIONS,
  PATIENT,
  startHealthy,
  TOPICS,
  untilInSync,
  untilServed,
  VERSION,
} from './usual-incident.js'

// How much longer partitions stay offline with `recover` than if the last leader is just started, on the same real
// cluster (npm run bench:kafka). BENCH_WAYS chooses among the ways, and BENCH_LINES=1 prints each line with its time.
// BENCH_PROFILES names a folder for the program's CPU profiles. The way `declare` answers with a command of its own, so
// BENCH_PROGRAM can name the bin/kafka-recovery.js of an earlier release for it.

const WAYS = process.env.BENCH_WAYS?.split(',') ?? ['just-start', 'no-host', 'host']
const PROGRAM = join(inject('packageRoot'), 'bin/kafka-recovery.js')
const OTHER_PROGRAM = process.env.BENCH_PROGRAM ?? PROGRAM
const PROFILING = process.env.BENCH_PROFILES ? ['--cpu-prof', `--cpu-prof-dir=${process.env.BENCH_PROFILES}`] : []
const DISTANT_SHELL = fileURLToPath(new URL('../distant-shell.mjs', import.meta.url))
const ROUND_TRIP_MS = 30
const RISKS = 'committedLoss,unread,contested,betterMissing,unsavedDisk'
const LIMIT_MS = 3_600_000
/** The partitions that broker 1 leads before the incident, and the records that it alone gets of each. */
const DIVERGING = PARTITIONS.filter((partition) => partition % 3 === 0)
const OWN_RECORDS = 5

const folder = ownFolder()
let kafka: TestCluster

beforeAll(async () => {
  kafka = await startHealthy()
}, LIMIT_MS)

afterAll(() => kafka?.dispose(), 120_000)

/** Seconds from the operator's first command. `replay` is the length of that step, with its preview. */
interface Times {
  readonly start: number
  readonly online: number
  readonly replay: number | null
}

it('restores leaders beside just starting the last one', { timeout: LIMIT_MS }, async () => {
  let reference: number | undefined
  for (const way of WAYS) {
    await restorePreferredLeaders()
    await causeIncident(kafka, { recordsOf: () => 3, meanwhile: diverge })
    const { start, online, replay } = await (way === 'just-start' ? justStart() : recover(way))
    // A start takes longer with each incident that the logs have been through, so the latest plain one is the reference.
    if (way === 'just-start' || reference === undefined) reference = online
    process.stdout.write(
      `${way.padEnd(10)}  ${count(TOPICS.length * PARTITIONS.length)} partitions, Kafka ${VERSION}, load ${loadavg()[0]?.toFixed(1)}: ` +
        `start after ${start.toFixed(1)} s, online after ${online.toFixed(1)} s, ratio ${(online / reference).toFixed(2)}` +
        `${replay === null ? '' : `, replay ${replay.toFixed(1)} s`}\n`,
    )
  }
})

async function restorePreferredLeaders(): Promise<void> {
  await untilInSync(kafka, TOPICS, 3)
  for (const topic of TOPICS) {
    const topicPartitions = [{ topic, partitions: PARTITIONS }]
    await kafka.anyBroker().ask(ElectLeaders, { electionType: 0, topicPartitions, timeoutMs: 30_000 })
    await kafka.untilDescribed(
      topic,
      'preferred leaders',
      (all) => all.every(({ leader, replicas }) => leader === replicas[0]),
      PATIENT,
    )
  }
}

/** Appends to the logs of the stopped broker 1 what it would hold had it taken one more batch before its followers fetched. */
async function diverge(): Promise<void> {
  const record = { timestamp: Date.now(), key: null, value: Buffer.from('alone'), headers: [] }
  const batch = encodeBatch({ records: Array.from({ length: OWN_RECORDS }, (_, offset) => ({ ...record, offset })) })
  for (const topic of TOPICS) {
    for (const partition of DIVERGING) {
      const log = join(kafka.broker(1).logDirOf(topic, partition), `${topic}-${partition}`)
      const segment = join(log, `${'0'.repeat(20)}.log`)
      const last = [...batchesIn(await readFile(segment))].at(-1)!
      // The checksum covers neither field.
      batch.writeBigInt64BE(BigInt(last.lastOffset + 1), AT.baseOffset)
      batch.writeInt32BE(last.leaderEpoch, AT.leaderEpoch)
      await appendFile(segment, batch)
    }
  }
}

async function startLastLeader(): Promise<number> {
  await kafka.broker(LAST_LEADER).launch()
  await until(
    'the last leader to be unfenced',
    async () => {
      const alive = await kafka.broker(1).aliveBrokers()
      return alive.includes(LAST_LEADER) ? { done: undefined } : { seen: alive }
    },
    PATIENT,
  )
  await untilServed(kafka, TOPICS, [LAST_LEADER])
  const servedAt = performance.now()
  // That also gives it the priority which keeps a running broker from being fenced on a busy machine.
  await kafka.broker(LAST_LEADER).untilStarted()
  return servedAt
}

async function justStart(): Promise<Times> {
  const begunAt = performance.now()
  return { start: 0, online: ((await startLastLeader()) - begunAt) / 1000, replay: null }
}

async function recover(way: string): Promise<Times> {
  const home = await mkdtemp(folder.path(way))
  let [startedAt, online] = [Number.NaN, Promise.resolve(Number.NaN)]
  const start = async (): Promise<void> => {
    startedAt = performance.now()
    online = startLastLeader()
  }
  const host = {
    hostPrefix: [process.execPath, DISTANT_SHELL, String(ROUND_TRIP_MS / 2), join(home, 'rounds')],
    serverProperties: join(kafka.folder, 'broker{broker}', 'server.properties'),
    serverLog: join(kafka.folder, 'broker{broker}', 'server.log'),
  }
  const stop = (): Promise<void> => Promise.reject(new Error('this incident needs no stop'))
  await saveProfile(home, 'site', kafka.bootstrapServers, { start, stop }, way === 'host' ? host : {})
  const run = (...args: string[]) =>
    execa(process.execPath, [...PROFILING, way === 'declare' ? OTHER_PROGRAM : PROGRAM, ...args, '--profile', 'site'], {
      env: { KAFKA_RECOVERY_HOME: home },
      all: true,
    })
  const begunAt = performance.now()
  if (way === 'declare') await run('declare', '--broker', String(LAST_LEADER), '--disks', 'intact')
  const risks = way === 'declare' ? RISKS : `${RISKS},unreadLog`
  const answers = way === 'no-host' ? ['--disks', `${LAST_LEADER}=intact`] : []
  const lines: { readonly at: number; readonly text: string }[] = []
  for await (const text of run('recover', '--yes', '--accept', risks, ...answers).iterable({ from: 'all' })) {
    lines.push({ at: performance.now(), text })
    if (process.env.BENCH_LINES) process.stdout.write(`${((performance.now() - begunAt) / 1000).toFixed(1)} ${text}\n`)
  }
  const replaying = lines.find(({ at, text }) => at > startedAt && text.includes('Replay '))
  const replayed = lines.find(({ text }) =>
    text.includes(`Replayed ${count(TOPICS.length * DIVERGING.length * OWN_RECORDS)} records`),
  )
  expect(replayed, lines.map(({ text }) => text).join('\n')).toBeDefined()
  return {
    start: (startedAt - begunAt) / 1000,
    online: ((await online) - begunAt) / 1000,
    replay: (replayed!.at - replaying!.at) / 1000,
  }
}
