import { cp, mkdir, rm, writeFile } from 'node:fs/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { ACCEPT_ALL, command, documentOf, ownFolder, recovery, reportPathOf } from '../cli/harness.js'
import { tableOf } from '../salvage/produce/incident.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { type JavaClients, startJavaClients } from './harness/java-clients.js'
import { runWithTools } from './harness/tools-in-path.js'

// Broker 3 is elected with the shortest logs. Broker 2's tails are saved by the election, and broker 1's from its disk.
// Kafka's own read_committed consumer then has to see what the applications wrote.

const own = ownFolder()
const COMPACT = { 'cleanup.policy': 'compact' }
const CLEAN_AT_ONCE = { ...COMPACT, 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '1' }
const CONFIGS: Record<string, Record<string, string>> = {
  forward: COMPACT,
  backward: COMPACT,
  split: {},
  aborted: COMPACT,
  cleaned: CLEAN_AT_ONCE,
  purged: {},
  checked: {},
  elsewhere: {},
  stamped: { 'message.timestamp.type': 'LogAppendTime' },
  together: {},
  table: COMPACT,
}
/** Replayed from several machines. */
const SHARED = ['elsewhere', 'stamped', 'together', 'table']
const POLL = { timeout: 120_000, interval: 300 }

/** The writes of one phase to 100 keys: each phase skips some keys and deletes others. */
const phase = (n: number) =>
  Array.from({ length: 100 }, (_, key) => key)
    .filter((key) => key % (n + 2) !== 0 && (n < 3 || key < 20))
    .map((key) => ((key + n) % 7 === 0 ? `k${key}` : `k${key}=${n}`))
const TABLE = tableOf([0, 1, 2, 3].flatMap(phase))

let kafka: TestCluster
let clients: JavaClients
const server = () => ['--bootstrap-server', kafka.bootstrapServers]
const read = async (topic: string) => (await clients.ask(`${kafka.bootstrapServers} ${topic} read`)).split(' ')
const produce = (folder: string, topic: string, ...options: string[]) =>
  recovery('salvage', 'produce', own.path(folder), '--topic', topic, '--yes', '--json', ...options, ...server())

async function ask(topic: string, ...commands: string[]) {
  for (const command of commands) expect(await clients.ask(`${kafka.bootstrapServers} ${topic} ${command}`)).toBe('ok')
}

async function produced(folder: string, topic: string, ...options: string[]) {
  const ran = await produce(folder, topic, ...options)
  expect(ran.exit, ran.stderr).toBe(0)
  return documentOf(ran)
}

async function writePhase(n: number) {
  for (const topic of ['forward', 'backward']) await ask(topic, `write ${phase(n).join(' ')}`)
}

async function kill(broker: number) {
  await kafka.broker(broker).kill()
  await kafka.untilFenced(broker)
}

beforeAll(async () => {
  // Broker 4 stays up as the transaction coordinator.
  kafka = await startCluster({
    version: '4.4.0',
    brokers: 4,
    config: { 'log.cleaner.backoff.ms': '200', 'transaction.state.log.num.partitions': '1' },
  })
  clients = await startJavaClients('4.4.0', 'KeyedClients')
  await kafka.createTopics([
    { name: '__transaction_state', assignment: [[4]] },
    ...Object.entries(CONFIGS).map(([name, config]) => ({ name, assignment: [[1, 2, 3]], config })),
  ])
  await writePhase(0)
  await ask('split', 'begin', 'write a=1 b=1')
  for (const topic of ['aborted', 'cleaned', 'purged', 'checked']) await ask(topic, 'write a=0 b=0')
  for (const topic of SHARED) await ask(topic, 'write z=0')
  await kill(3)
  await writePhase(1)
  await ask('split', 'write c=1')
  for (const topic of ['aborted', 'cleaned', 'purged', 'checked']) await ask(topic, 'write a=1 b=1')
  for (const topic of SHARED) await ask(topic, 'write a=1 a=1 b=1')
  await kill(2)
  for (const topic of SHARED) await ask(topic, 'write a=1 a=1')
  await writePhase(2)
  await ask('split', 'write d=1', 'commit', 'begin', 'write e=1', 'abort', 'write f=1')
  await vi.waitUntil(async () => (await read('split')).includes('f=1'), POLL)
  await kill(1)
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3, 4])
  const leaders = Object.keys(CONFIGS).flatMap((topic) => ['--leader', `${topic}-0=3`])
  const elected = await recovery(
    'elect',
    ...leaders,
    '--salvage',
    own.path('saved'),
    ...ACCEPT_ALL,
    '--yes',
    ...server(),
  )
  expect(elected.exit, elected.stderr).toBe(0)
  await writePhase(3)
  for (const topic of ['forward', 'split']) await produced('saved', topic)
  const disks = ['--log-dir', kafka.broker(1).logDirs.join(), '--report', reportPathOf(elected)]
  const taken = await recovery('salvage', 'take', ...disks, '--output', own.path('found'))
  expect(taken.exit, taken.stderr).toBe(0)
})

afterAll(async () => {
  await clients?.stop()
  await kafka?.dispose()
})

test.each(['forward', 'backward'])('every compacted key has its last value: %s', async (topic) => {
  for (const folder of ['found', 'saved']) await produced(folder, topic)
  const consumed = await read(topic)
  expect(tableOf(consumed)).toEqual(TABLE)
  const values = consumed.filter((text) => text.includes('='))
  expect(values).toEqual([...new Set(values)])
})

test('a transaction whose COMMIT only the dead disk has comes whole after the printed abort', async () => {
  const blocked = await produce('found', 'split')
  expect(blocked).toMatchObject({ exit: 1, stderr: expect.stringContaining('offsets 0 to 1 was committed') })
  await writeFile(own.path('abort.sh'), /kafka-transactions.sh --.*/.exec(blocked.stderr)![0])
  expect(await runWithTools(own.path(''), own.path('abort.sh'))).toMatchObject({ exit: 0 })
  expect((await produced('found', 'split')).findings).toMatchObject([
    { code: 'wronglyAborted', ranges: [{ from: 0, to: 1 }] },
    { code: 'committedElsewhere', ranges: [{ from: 2, to: 2 }] },
  ])
  await produced('saved', 'split')
  expect(await read('split')).toEqual(['a=1', 'b=1', 'c=1', 'd=1', 'f=1'])
})

/** A copy of a folder without its journal, and a state folder that knows nothing. */
async function onAnotherMachine(machine: string, folder: string, topic: string, ...options: string[]) {
  const copy = own.path(`${machine}/${folder}`)
  await mkdir(own.path(machine))
  await cp(own.path(folder), copy, { recursive: true })
  await rm(`${copy}/produced.jsonl`, { force: true })
  const words = ['salvage', 'produce', copy, '--topic', topic, '--yes', '--json', ...options, ...server()]
  return () =>
    command('kafka-recovery', words, { executable: true, env: { KAFKA_RECOVERY_HOME: own.path(`${machine}/state`) } })
}

test.each(['elsewhere', 'stamped'])('other machines replay only what the topic lacks: %s', async (topic) => {
  const counts = []
  for (const [machine, folder] of ['saved', 'saved', 'found', 'found'].entries()) {
    const ran = await (await onAnotherMachine(`${topic}-${machine}`, folder, topic))()
    expect(ran.exit, ran.stderr).toBe(0)
    const { records, byEarlierRuns } = documentOf(ran)
    counts.push(records - byEarlierRuns)
  }
  expect(counts).toEqual([3, 0, 2, 0])
  expect(await read(topic)).toEqual(['z=0', 'a=1', 'a=1', 'b=1', 'a=1', 'a=1'])
})

test('three machines that replay at the same time store each record once', async () => {
  const replays = await Promise.all(
    [1, 2, 3].map((machine) => onAnotherMachine(`at-once-${machine}`, 'saved', 'together')),
  )
  const exits = (await Promise.all(replays.map((replay) => replay()))).map(({ exit }) => exit)
  expect(exits).toContain(0)
  expect(await read('together')).toEqual(['z=0', 'a=1', 'a=1', 'b=1'])
})

test('another compacted topic keeps its own values, whichever machine replays to it', async () => {
  await kafka.createTopics([{ name: 'live', assignment: [[2, 3]], config: COMPACT }])
  await ask('live', 'write a=live')
  for (const machine of ['to-1', 'to-2']) {
    const ran = await (await onAnotherMachine(machine, 'saved', 'table', '--to', 'live'))()
    expect(ran.exit, ran.stderr).toBe(0)
  }
  expect(await read('live')).toEqual(['a=live', 'b=1'])
})

test('an aborted write does not hide a saved value', async () => {
  await ask('aborted', 'begin', 'write a=2', 'abort', 'write b=2')
  await expect.poll(() => read('aborted'), POLL).toContain('b=2')
  await produced('saved', 'aborted')
  expect(tableOf(await read('aborted'))).toEqual({ a: '1', b: '2' })
})

test('a key stays deleted after the cleaner has removed its tombstone', async () => {
  await ask('cleaned', 'write a')
  await expect
    .poll(async () => {
      await ask('cleaned', 'write roll=1')
      return (await read('cleaned')).filter((text) => text.startsWith('a'))
    }, POLL)
    .toEqual([])
  expect(await produced('saved', 'cleaned')).toMatchObject({ records: 1, leftOut: { keyMaybeDeleted: 1 } })
  expect(tableOf(await read('cleaned'))).toEqual({ b: '1', roll: '1' })
})

test('records below the log start are produced only on request', async () => {
  await ask('purged', 'write x=1 y=1 z=1', 'delete 4')
  expect(await produced('saved', 'purged')).toMatchObject({ records: 0, leftOut: { belowLogStart: 2 } })
  await produced('saved', 'purged', '--include-deleted')
  expect(await read('purged')).toEqual(['z=1', 'a=1', 'b=1'])
})

test.each([
  ['min.insync.replicas', '3', '1'],
  ['message.timestamp.before.max.ms', '1000', '86400000'],
  ['retention.ms', '1000', '-1'],
])('%s is checked before anything is sent', async (name, strict, lenient) => {
  const obstacle = async () => (await produced('saved', 'checked', '--dry-run')).partitions[0].obstacle
  await ask('checked', `set ${name} ${strict}`)
  await expect.poll(obstacle, POLL).toContain(name)
  expect(await produce('saved', 'checked')).toMatchObject({ exit: 1, stderr: expect.stringContaining(name) })
  await ask('checked', `set ${name} ${lenient}`)
  await expect.poll(obstacle, POLL).toBe(null)
  expect(await read('checked')).not.toContain('a=1')
})
