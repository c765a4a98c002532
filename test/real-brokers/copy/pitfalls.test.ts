import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { copyLogs, previewCopy } from '../../../src/disks/copy/copy-logs.js'
import { withHeldDirs } from '../../../src/disks/copy/held-dirs.js'
import { readEntry } from '../../../src/disks/copy/journal.js'
import { lowerCheckpoints, writeOffsets } from '../../../src/disks/copy/offsets.js'
import type { CopyRequest, PartitionToCopy } from '../../../src/disks/copy/request.js'
import { undoCopy } from '../../../src/disks/copy/undo-copy.js'
import { localDisks } from '../../../src/hosts/hosts.js'
import type { ConnectedCluster } from '../../../src/kafka/cluster/connect.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import { LATEST_TIMESTAMP } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import type { RecordBatch } from '../../../src/kafka/records/batch.js'
import { outcomes, segmentName, tree } from '../../disks/copy/disks.js'
import { startCluster, type TestCluster } from '../harness/cluster.js'
import { type JavaClients, startJavaClients } from '../harness/java-clients.js'
import { listOffset } from '../harness/raw-reads.js'
import { connectTo, replicaBatches, valuesOf } from '../harness/replica-records.js'
import { until } from '../harness/until.js'
import { HARMFUL, VARIATIONS, type Variation } from './variations.js'

// One topic for each pitfall of copying a log by hand. Broker 3 leads last and dies, broker 2 gets its logs, and
// broker 1 returns with three records that no other replica has. The tests are the stages of one incident.

const [FOLLOWER, TARGET, SOURCE] = [1, 2, 3]
const NAIVE = Object.fromEntries(Object.entries(HARMFUL).map(([name, variation]) => [`naive-${name}`, variation]))
const COPIED = [...Object.keys(VARIATIONS), 'killed-after']
const UNDONE = ['undone', 'killed-before']
const ALL: Record<string, Variation> = { ...VARIATIONS, ...NAIVE, 'killed-after': {}, undone: {}, 'killed-before': {} }
const TOPICS = Object.keys(ALL)
const SHARED = Array.from({ length: 10 }, (_, offset) => `shared${offset}`)
/** What a read_committed consumer gets, by offset. Offsets 10 and 11 are aborted, and 12 and 14 are markers. */
const VISIBLE = new Map([...SHARED.entries(), [13, 'committed'], [15, 'plain'], [16, 'last']])

let kafka: TestCluster
let java: JavaClients
const seen = new Map<number, Map<string, { topicId: string | null; log: ReplicaLog; batches: RecordBatch[] }>>()

const folderOf = (broker: number, topic: string) => join(kafka.broker(broker).logDirOf(topic, 0), `${topic}-0`)
const kept = (name: string) => join(kafka.folder, name)
const ask = (topic: string, command: string) => java.ask(`127.0.0.1:${kafka.anyBroker().port} ${topic} ${command}`)
const hex = (batches: readonly RecordBatch[]) => batches.map(({ bytes }) => bytes.toString('hex'))
const stagingFolders = () =>
  kafka.broker(TARGET).logDirs.flatMap((dir) => readdirSync(dir).filter((name) => name.startsWith('kafka-recovery')))

function untilTrue(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  return until(what, async () => ((await holds()) ? { done: undefined } : { seen: false }), { deadlineMs: 60_000 })
}

async function connected<T>(use: (cluster: ConnectedCluster) => Promise<T>): Promise<T> {
  const cluster = await connectTo(kafka)
  return use(cluster).finally(() => cluster.close())
}

/** The logs of a running broker, as it reports and serves them. */
function logsOf(broker: number, topics: readonly string[]) {
  return connected(async (cluster) => {
    const { found } = await cluster.readPartitions(topics.map((topic) => ({ topic, partition: 0 })))
    const logs: NonNullable<ReturnType<typeof seen.get>> = new Map()
    for (const { state, replicas } of await cluster.readReplicaLogs(found, { durationMs: 20_000, history: true })) {
      const log = replicas.find((replica) => replica.broker === broker)
      if (log?.kind !== 'read') throw new Error(`${state.topic} on broker ${broker}: ${log?.reason}`)
      const batches = await replicaBatches(cluster, broker, state.topic, 0, log.logStartOffset)
      logs.set(state.topic, { topicId: state.topicId, log, batches })
    }
    return logs
  })
}

function request(topics: readonly string[], folder: string): CopyRequest {
  const partitions = topics.map((topic): PartitionToCopy => {
    const { topicId, log: source } = seen.get(SOURCE)!.get(topic)!
    const target = seen.get(TARGET)!.get(topic)?.log ?? source
    return { topic, partition: 0, topicId, source, target, isCompacted: topic === 'compacted' }
  })
  const dirsOf = (broker: number) => ({ broker, dirs: kafka.broker(broker).logDirs })
  return { clusterId: kafka.clusterId!, source: dirsOf(SOURCE), target: dirsOf(TARGET), partitions, folder }
}

async function elect(topics: readonly string[], leader: number): Promise<void> {
  for (const topic of topics) await kafka.elect('unclean', topic, 0)
  for (const topic of topics) await kafka.untilDescribed(topic, 'the leader', ([one]) => one?.leader === leader)
}

/** After an unclean stop Kafka rebuilds the files whose absence the copies by hand are to show. */
async function stopTarget(): Promise<void> {
  const broker = kafka.broker(TARGET)
  await broker.stop()
  const unclean = broker.logDirs.filter((dir) => !existsSync(join(dir, '.kafka_cleanshutdown')))
  const warnings = (await broker.log()).match(/.*(WARN|Exception).*/g) ?? []
  expect(unclean, warnings.slice(-5).join('\n')).toEqual([])
}

/** Has the last leader write an aborted and a committed transaction, and two plain records. */
async function writeLast(topic: string): Promise<void> {
  const commands = ['begin', 'write a=aborted b=aborted', 'abort', 'begin', 'write c=committed', 'commit']
  for (const command of commands) expect(await ask(topic, command)).toBe('ok')
  await untilTrue(
    'the commit marker',
    async () => (await listOffset(kafka.broker(SOURCE), topic, 0, LATEST_TIMESTAMP)).offset === 15,
  )
  if (topic === 'open-transaction') await ask(topic, 'begin')
  expect(await ask(topic, 'write d=plain e=last')).toBe('ok')
  const { logStart } = ALL[topic]!
  if (logStart === undefined) return
  expect(await ask(topic, `delete ${logStart}`)).toBe('ok')
}

beforeAll(async () => {
  const starting = startJavaClients('4.4.0', 'KeyedClients')
  kafka = await startCluster({
    version: '4.4.0',
    config: {
      'log.cleaner.backoff.ms': '300',
      'log.flush.start.offset.checkpoint.interval.ms': '300',
      'log.initial.task.delay.ms': '0',
      'log.segment.delete.delay.ms': '300',
      'transaction.state.log.num.partitions': '1',
    },
  })
  java = await starting
  // A compacted topic takes no records without keys, so it gets its policy later.
  const early = ({ 'cleanup.policy': _, ...config }: Variation['config'] = {}) => config
  await kafka.createTopics([
    ...TOPICS.map((name) => ({ name, assignment: [[TARGET, FOLLOWER, SOURCE]], config: early(ALL[name]!.config) })),
    { name: '__transaction_state', assignment: [[SOURCE]] },
    { name: 'no-replica', assignment: [[SOURCE]] },
    { name: 'bystander', assignment: [[TARGET, FOLLOWER]], config: { 'min.insync.replicas': '2' } },
  ])
  for (const topic of TOPICS) {
    for (const from of [0, 5]) await kafka.produce(topic, 0, SHARED.slice(from, from + 5), { acks: -1 })
  }
  seen.set(TARGET, await logsOf(TARGET, TOPICS))
  await stopTarget()
  kafka.broker(SOURCE).freeze()
  for (const topic of TOPICS) await kafka.untilDescribed(topic, 'one in sync', ([one]) => one?.isr.length === 1)
  for (const topic of TOPICS) await kafka.produce(topic, 0, ['orphan', 'orphan', 'orphan'])
  await kafka.broker(FOLLOWER).kill()
  kafka.broker(SOURCE).thaw()
  await kafka.untilAlive([SOURCE])
  await elect(TOPICS, SOURCE)
  for (const topic of TOPICS) await writeLast(topic)
  await ask('compacted', 'set cleanup.policy compact')
  await untilTrue('the cleaner', async () => (await ask('compacted', 'read')).startsWith('c=committed'))
  const starts = () => kafka.broker(SOURCE).logDirs.map((dir) => readFileSync(join(dir, 'log-start-offset-checkpoint')))
  for (const [topic, { logStart }] of Object.entries(ALL)) {
    if (logStart === undefined) continue
    // Kafka writes no entry where the first segment begins at the log start.
    const firstSegment = () =>
      readdirSync(folderOf(SOURCE, topic))
        .sort()
        .find((name) => name.endsWith('.log'))
    const isStored = () =>
      starts().join().includes(`${topic} 0 ${logStart}`) || firstSegment() === segmentName(logStart)
    await untilTrue(`the log start of ${topic} on disk`, isStored)
  }
  seen.set(SOURCE, await logsOf(SOURCE, [...TOPICS, 'no-replica']))
})

afterAll(async () => {
  await java?.stop()
  await kafka?.dispose()
})

describe('before the election', () => {
  it('a running source is refused', async () => {
    await expect(copyLogs(request(COPIED, kept('copy')))).rejects.toThrow(/Node 3 is running/)
    await kafka.broker(SOURCE).kill()
    // While the source still counts as the leader, a starting follower cuts a log without epochs to its high watermark.
    await kafka.untilFenced(SOURCE)
    const [sourceDirs, targetDirs] = [kafka.broker(SOURCE).logDirs, kafka.broker(TARGET).logDirs]
    for (const [topic, { spoil }] of Object.entries(ALL)) {
      spoil?.({ source: folderOf(SOURCE, topic), target: folderOf(TARGET, topic), sourceDirs, targetDirs })
    }
  })

  it('a folder inside the log directory and a target that is no replica are refused', async () => {
    const inside = join(kafka.broker(TARGET).logDirs[1]!, 'backup')
    await expect(copyLogs(request(COPIED, inside))).rejects.toThrow(/inside the Kafka log directory/)
    expect(existsSync(inside)).toBe(false)
    expect(outcomes(await copyLogs(request(['no-replica'], kept('none'))))[0]).toMatch(
      /^refused: broker 2 has no replica/,
    )
  })

  it('every variation is copied', async () => {
    for (const [topics, folder] of [
      [COPIED, 'copy'],
      [UNDONE, 'undo'],
    ] as const) {
      expect((await previewCopy(request(topics, kept(folder)))).partitions.filter(({ refusal }) => refusal)).toEqual([])
      expect(outcomes(await copyLogs(request(topics, kept(folder))))).toEqual(topics.map(() => 'copied'))
    }
    for (const topic of Object.keys(NAIVE)) {
      const target = folderOf(TARGET, topic)
      rmSync(target, { recursive: true })
      cpSync(folderOf(SOURCE, topic), target, { recursive: true })
    }
  })

  it('the broker cannot start while its directories are held', async () => {
    await withHeldDirs(localDisks, request([], '').target, async () => {
      await expect(kafka.broker(TARGET).start()).rejects.toThrow(/instead of starting/)
    })
    expect(await kafka.broker(TARGET).log()).toContain('Failed to acquire lock')
  })

  it('the broker starts on what a kill leaves, and removes the staging folder', async () => {
    await leaveAsKilled('killed-after', 'copy')
    expect(stagingFolders()).toHaveLength(1)
    await kafka.start(TARGET)
    const logs = await logsOf(TARGET, UNDONE)
    for (const topic of UNDONE)
      expect(hex(logs.get(topic)!.batches)).toEqual(hex(seen.get(SOURCE)!.get(topic)!.batches))
    await expect.poll(stagingFolders).toEqual([])
  })

  it('the broker is still an eligible leader of its other partitions', async () => {
    await kafka.untilDescribed('bystander', 'a clean election', ([one]) => one?.leader === TARGET, {
      deadlineMs: 20_000,
    })
  })

  it('the running broker can be previewed; an undo refuses it, and then restores its logs', async () => {
    await expect(undoCopy(kept('undo'))).rejects.toThrow(/Node 2 is running/)
    const preview = await previewCopy(request(['whole'], kept('preview')))
    expect(preview.partitions).toMatchObject([{ refusal: null }])
    await stopTarget()
    expect(outcomes(await undoCopy(kept('undo')))).toEqual(['restored', 'restored'])
    await leaveAsKilled('killed-before', 'undo')
    await kafka.start(TARGET, FOLLOWER)
    const logs = await logsOf(TARGET, UNDONE)
    for (const topic of UNDONE)
      expect(hex(logs.get(topic)!.batches)).toEqual(hex(seen.get(TARGET)!.get(topic)!.batches))
  })
})

/** The state around the exchange, as test/disks/copy/killed.slow.test.ts finds it: lowered checkpoints and a staging folder. */
async function leaveAsKilled(topic: string, folder: string): Promise<void> {
  const { dir, displaced, copied } = (await readEntry(kept(folder), { topic, partition: 0 }))!
  const scratch = await withHeldDirs(localDisks, { broker: TARGET, dirs: [dir] }, async ({ scratchOf }) =>
    scratchOf(dir),
  )
  mkdirSync(join(scratch, 'log'), { recursive: true })
  for (const name of ['partition.metadata', segmentName(0)]) writeFileSync(join(scratch, 'log', name), 'half')
  await writeOffsets(localDisks, dir, `${topic}-0`, lowerCheckpoints(displaced.offsets, copied.offsets), scratch)
}

describe('after the election', () => {
  const untilInSync = (topic: string) => kafka.untilDescribed(topic, 'two in sync', ([one]) => one?.isr.length === 2)
  beforeAll(async () => {
    await kafka.untilAlive([TARGET, FOLLOWER])
    await elect([...COPIED, 'naive-no-epochs', 'naive-no-txnindex'], TARGET)
  })

  it.each(COPIED)('%s: both replicas equal the dead leader, and aborted records stay invisible', async (topic) => {
    await untilInSync(topic)
    const original = seen.get(SOURCE)!.get(topic)!
    const { logStartOffset, logEndOffset } = original.log
    expect([logStartOffset, logEndOffset]).toEqual([ALL[topic]!.logStart ?? 0, 17])
    for (const broker of [TARGET, FOLLOWER]) {
      const replica = async () => {
        const { log, batches } = (await logsOf(broker, [topic])).get(topic)!
        // Each replica runs its own cleaner.
        return [log.logStartOffset, log.logEndOffset, hex(topic === 'compacted' ? batches.slice(-1) : batches)]
      }
      const batches = topic === 'compacted' ? original.batches.slice(-1) : original.batches
      await expect.poll(replica).toEqual([logStartOffset, logEndOffset, hex(batches)])
    }
    const [from, end] = [topic === 'compacted' ? 13 : logStartOffset, topic === 'open-transaction' ? 15 : 17]
    const expected = [...VISIBLE].filter(([offset]) => offset >= from && offset < end).map(([, value]) => value)
    await expect.poll(async () => (await ask(topic, 'read')).replace(/\w+=/g, '')).toBe(expected.join(' '))
  })

  it('by hand and without partition.metadata, the log is a stray', () => {
    const names = kafka.broker(TARGET).logDirs.flatMap((dir) => readdirSync(dir))
    expect(names).toContainEqual(expect.stringMatching(/^naive-no-metadata-0\..*-stray$/))
  })

  it('by hand and without epochs, a follower in the ISR keeps other records', async () => {
    await untilInSync('naive-no-epochs')
    const valuesOn = async (broker: number) =>
      valuesOf([...(await logsOf(broker, ['naive-no-epochs'])).values()][0]!.batches)
    expect(await valuesOn(FOLLOWER)).toContain('orphan')
    expect(await valuesOn(TARGET)).not.toContain('orphan')
  })

  it('by hand and without .txnindex, aborted records are visible', async () => {
    await expect.poll(() => ask('naive-no-txnindex', 'read')).toContain('aborted')
  })

  it("by hand and with the survivor's epochs, a follower truncates in a loop", async () => {
    await elect(['naive-survivors-epochs'], TARGET)
    const truncations = async (topic: string) =>
      (await kafka.broker(FOLLOWER).log()).split(`Truncating partition ${topic}-0 `).length - 1
    await expect.poll(() => truncations('naive-survivors-epochs')).toBeGreaterThan(10)
    expect(await truncations('survivors-epochs')).toBeLessThan(3)
  })

  it('an undo refuses every partition that has led', async () => {
    await kafka.broker(FOLLOWER).kill()
    await kafka.broker(TARGET).kill()
    const before = tree(folderOf(TARGET, 'whole'))
    expect(outcomes(await undoCopy(kept('copy')))).toEqual(
      COPIED.map(() => expect.stringMatching(/^refused: .*has led/)),
    )
    expect(tree(folderOf(TARGET, 'whole'))).toEqual(before)
  })
})
