import { expect, onTestFinished, test, vi } from 'vitest'
import { moveReplicas } from '../../../../src/election/apply/move-replicas.js'
import { NO_THROTTLE, throttleChanges } from '../../../../src/kafka/cluster/throttles.js'
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.js'
import { WRITES } from '../../../cli/harness.js'
import { lostRack, MIB, topicOn } from './lost-rack.js'

const GIB = 1024 * MIB
/** ledger refuses writes, payments only lacks a copy, and metrics has no replica left. */
const ledger = (bytes?: number) => topicOn('ledger', [3, 1, 2], 2, bytes)
const payments = (bytes?: number, partitions = 2) => topicOn('payments', [3, 1, 5], partitions, bytes)
const metrics = topicOn('metrics', [1, 2], 1)
const SLOWLY = ['--yes', '--move-rate', '1KiB', '--time-limit-ms', '1']

const idsOf = (steps: readonly { id: string }[]) => steps.map(({ id }) => id)

test.each([{}, { personality: 'zookeeper' as const }])(
  'one run makes the cluster whole, and leaves no throttle (%o)',
  async (options) => {
    const rack = await lostRack([ledger(), payments()], options)
    const { exit, stdout } = await rack.recover('--yes', '--json')
    const { state, offers } = JSON.parse(stdout)
    expect([exit, state, await rack.throttles()]).toEqual([0, 'whole', []])
    expect([rack.replicasOf('ledger'), rack.replicasOf('payments')]).toEqual([
      [3, 5, 4],
      [3, 5, 4],
    ])
    expect(idsOf(offers)).toEqual(options.personality ? [] : ['unregister-1', 'unregister-2'])
  },
)

test('the optional steps run only on request', async () => {
  const rack = await lostRack([payments()])
  await rack.cluster.reorder([{ topic: 'payments', partition: 0, replicas: [5, 3, 1] }], 5_000)
  expect((await rack.recover('--yes')).text).toMatch(
    /is whole.*Optional: Elect the preferred .* --step preferLeaders.*--step unregister-2/,
  )
  expect(rack.simulator.inspect().partition('payments', 0)!.leader).toBe(3)
  for (const id of ['preferLeaders', 'unregister-1', 'unregister-2'])
    expect((await rack.run('recover', '--yes', '--step', id)).exit).toBe(0)
  expect(rack.simulator.inspect().partition('payments', 0)!.leader).toBe(5)
  const status = await rack.run('status', '--exit-code')
  expect([status.exit, status.text]).toEqual([0, expect.stringMatching(/whole.*3 of 3 up/)])
})

test('moves that are unconfirmed, read-only or skipped fail no run, and a skip can be undone', async () => {
  const rack = await lostRack([payments()])
  const writes: string[] = []
  rack.onRequest((api) => WRITES.includes(api) && writes.push(api))
  const state = 'online, but not fully replicated: 2 of 2 partitions are under-replicated'
  for (const flags of [[], ['--yes', '--read-only']])
    expect(await rack.recover(...flags)).toMatchObject({ exit: 0, text: expect.stringContaining(state) })
  await rack.recover('--step', 'replicate', '--skip')
  expect(await rack.recover('--yes')).toMatchObject({
    exit: 0,
    text: expect.stringContaining('--step replicate takes'),
  })
  expect([writes, JSON.parse((await rack.run('status', '--json')).stdout).state]).toEqual([[], 'underReplicated'])
  expect((await rack.recover('--yes', '--step', 'replicate')).text).toContain('is whole')
})

test('neither writes nor full replication wait for the decision to empty another topic', async () => {
  const rack = await lostRack([ledger(), payments(), metrics])
  await rack.recover('--step', 'reassign', '--skip')
  expect((await rack.recover('--yes', '--step', 'reassign')).text).toContain('Reassigned 2 partitions')
  expect((await rack.recover()).text).toMatch(/--accept recreateEmpty.*Possible meanwhile: .*--step replicate/)
  const stopped = await rack.recover('--yes')
  expect([stopped.exit, stopped.text]).toEqual([
    1,
    expect.stringMatching(/run meanwhile.*Restored full replication.*--step recreate --yes --accept recreateEmpty/),
  ])
  const { state } = JSON.parse((await rack.run('status', '--json')).stdout)
  expect([state, ...['ledger', 'payments', 'metrics'].map((topic) => rack.replicasOf(topic))]).toEqual([
    'offline',
    [3, 5, 4],
    [3, 5, 4],
    [1, 2],
  ])
})

test('a run whose moves time out beside an undecided step says both', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1), metrics])
  const { stopped, performed } = JSON.parse((await rack.recover(...SLOWLY, '--json')).stdout)
  expect([stopped, idsOf(performed)]).toEqual(['timedOut', ['replicate']])
  expect((await rack.recover(...SLOWLY)).text).toMatch(/in time.*--step replicate --skip.*Still open: /)
})

test('a dry run names the topics, targets, bytes and rate of each move', async () => {
  const rack = await lostRack([ledger(50 * GIB), payments(GIB)])
  const { text } = await rack.recover('--dry-run')
  expect(text).toMatch(/copies 200 GiB of ledger to brokers 4 and 5\. It sets no throttle/)
  expect(text).toMatch(
    /copies 2\.0 GiB of payments to broker 4\. It throttles each broker to 50 MiB\/s .* at least 40 s/,
  )
})

test('a new replica goes to another rack, then to the most free space, and never fills a disk', async () => {
  const topics = [topicOn('lone', [3, 1], 1, 10 * MIB), topicOn('wide', [3, 1, 5], 3, 300 * MIB)]
  const rack = await lostRack(topics, { brokers: 6, diskBytes: { 3: 2 * GIB, 4: 500 * MIB, 5: 2 * GIB, 6: 400 * MIB } })
  const { exit, text } = await rack.recover('--yes', '--move-rate', '0')
  expect([rack.replicasOf('lone'), ...[0, 1, 2].map((index) => rack.replicasOf('wide', index))]).toEqual([
    [3, 5],
    [3, 5, 4],
    [3, 5, 6],
    [3, 1, 5],
  ])
  expect([exit, text]).toEqual([
    0,
    expect.stringMatching(/not fully replicated.*wide-2 would fill a disk of brokers 4 and 6/),
  ])
})

test.each([
  { flags: [], order: ['c', 'a', 'b'] },
  { flags: ['--topic', 'b'], order: ['b', 'c', 'a'] },
])('large moves run one after the other, by choice and then by copies: $order', async ({ flags, order }) => {
  const lone = { ...topicOn('c', [3, 1, 2], 1, 3 * GIB), config: { 'min.insync.replicas': '1' } }
  const rack = await lostRack([topicOn('a', [3, 1, 5], 1, 3 * GIB), topicOn('b', [3, 1, 5], 1, 3 * GIB), lone])
  const batches: string[] = []
  rack.onRequest(() => {
    const moving = [...rack.simulator.inspect().partitions()].filter(({ adding }) => adding.length > 0)
    if (moving.length > 0) batches.push(moving.map(({ topic }) => topic).join())
  })
  await rack.recover('--yes', '--move-rate', '0', ...flags)
  expect([...new Set(batches)]).toEqual(order)
})

test('a chosen topic comes online, and takes writes, before the others', async () => {
  const rack = await lostRack([ledger(), topicOn('orders', [4, 1, 2]), metrics, topicOn('traces', [2, 1], 1)])
  const { stdout } = await rack.recover('--yes', '--accept', 'recreateEmpty', '--topic', 'traces,orders', '--json')
  const done: { kind: string; partitions: { topic: string }[] }[] = JSON.parse(stdout).steps
  const topicsOf = (kind: string) =>
    done
      .filter((step) => step.kind === kind)
      .map(({ partitions }) => [...new Set(partitions.map(({ topic }) => topic))])
  expect([topicsOf('reassign'), topicsOf('recreate')]).toEqual([
    [['orders'], ['ledger']],
    [['traces'], ['metrics']],
  ])
})

test("another machine goes on at the same rate, and removes only this program's throttles", async () => {
  const rack = await lostRack([payments(MIB)])
  const theirs = [
    { of: 'broker', name: '3', side: 'leader', value: '900000000', operation: 'set' },
    { of: 'topic', name: 'payments', side: 'follower', value: '0:4,7:5', operation: 'set' },
  ] as const
  await rack.cluster.alterThrottles(theirs, 5_000)
  const before = await rack.throttles()
  expect(await rack.recover(...SLOWLY)).toMatchObject({
    exit: 1,
    text: expect.stringContaining('Kafka goes on with the 2 moves'),
  })
  expect(await rack.throttles()).toEqual([
    '3 leader.replication.throttled.rate=900000000',
    '4 follower.replication.throttled.rate=001024',
    '5 leader.replication.throttled.rate=001024',
    'payments follower.replication.throttled.replicas=0:4,7:5,000:4,001:4',
    'payments leader.replication.throttled.replicas=000:3,000:5,001:3,001:5',
  ])
  rack.changeMachine()
  expect((await rack.recover('--dry-run')).text).toMatch(/throttles each broker to 1\.0 KiB\/s/)
  expect((await rack.recover('--yes', '--move-rate', '1GiB')).text).toContain('is whole')
  expect(await rack.throttles()).toEqual(before)
})

test('throttles that outlast their moves are removed without any incident state', async () => {
  const rack = await lostRack([topicOn('fine', [3, 4, 5])])
  const slowed = [{ topic: 'fine', partition: 0, leader: 3, follower: 4 }]
  await rack.cluster.alterThrottles(throttleChanges([], { ...NO_THROTTLE, bytesPerSecond: 1_024, slowed }), 5_000)
  expect((await rack.run('status')).text).toContain('Remove the replication throttles')
  expect([(await rack.run('recover', '--yes')).exit, await rack.throttles()]).toEqual([0, []])
})

test('a partition for whose gone replicas too few brokers are left takes writes with fewer replicas', async () => {
  const rack = await lostRack([topicOn('a', [3, 1, 2], 1, MIB)])
  await rack.simulator.apply({ brokerDown: { broker: 5, kill: true } })
  await rack.run('declare', '--broker', '5', '--disks', 'gone')
  const { stdout } = await rack.recover('--yes', '--json', '--accept', 'fewerReplicas')
  expect(idsOf(JSON.parse(stdout).performed)).toContain('reassign')
  expect(rack.simulator.inspect().partition('a', 0)!.isr).toEqual([3, 4])
})

test('the throttle lets go of a partition that comes to refuse writes', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)])
  await rack.recover(...SLOWLY)
  await rack.simulator.apply({ brokerDown: { broker: 5, kill: true } })
  const { stdout } = await rack.run(
    'recover',
    '--yes',
    '--json',
    '--disks',
    '1=gone,2=gone,5=gone',
    '--accept',
    'fewerReplicas',
  )
  expect(idsOf(JSON.parse(stdout).performed)).toContain('unthrottle')
  expect(rack.simulator.inspect().partition('payments', 0)!.isr).toEqual([3, 4])
})

test('a broker that dies during the moves is asked about, also before it is fenced', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)])
  const run = rack.recover('--yes', '--move-rate', '1KiB')
  await expect.poll(() => rack.replicasOf('payments')).toContain(4)
  await rack.simulator.apply({ brokerDown: { broker: 5, kill: true, fencedAfterMs: 1_000 } })
  expect((await run).text).toMatch(/worked out again.*Declare the state of the disks of broker 5/)
})

test('no move is planned while the pending ones are unknown', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)], { brokers: 6 })
  await rack.recover(...SLOWLY)
  const moving = rack.replicasOf('payments')
  rack.simulator.addFault({ api: 'ListPartitionReassignments', error: ErrorCode.NOT_CONTROLLER })
  const { exit, text } = await rack.recover(...SLOWLY)
  expect([exit, text, rack.replicasOf('payments')]).toEqual([
    1,
    expect.stringContaining('report the pending reassignments'),
    moving,
  ])
})

test("someone's target is not replaced by a plan that has not seen it", async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)], { brokers: 6 })
  await rack.recover(...SLOWLY)
  const from = rack.replicasOf('payments')
  const move = { topic: 'payments', partition: 0, topicId: null, from, replaces: from, to: [3, 5, 4, 6] }
  const results = await moveReplicas(rack.cluster, [move], {
    clusterId: 'SIMULATED-rack',
    timeoutMs: 5_000,
    stop: null,
  })
  expect([results[0]?.problem, rack.replicasOf('payments')]).toEqual([expect.stringContaining('someone else'), from])
})

test("our rate lets go of a partition in someone else's list that refuses writes", async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1), topicOn('other', [3, 4], 1, 1_000 * MIB)])
  await rack.cluster.alterThrottles(
    [{ of: 'topic', name: 'other', side: 'follower', value: '*', operation: 'set' }],
    5_000,
  )
  await rack.recover('--step', 'replicate', ...SLOWLY)
  const run = rack.recover('--yes', '--time-limit-ms', '5000')
  await new Promise((resolve) => rack.onRequest((api) => api === 'AlterPartitionReassignments' && resolve(api)))
  // Broker 4 leaves the ISR and is back before the next look, with 1,000 MiB to copy.
  await rack.simulator.apply({ brokerFenced: 4 })
  await rack.simulator.apply({ appendRecords: { topic: 'other', partition: 0, records: 100 } })
  await rack.simulator.apply({ brokerUp: 4 })
  await run
  expect(rack.simulator.inspect().partition('other', 0)!.isr).toEqual([3, 4])
})

test('the throttles of moves that are skipped after a kill are removed', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)])
  await rack.recover(...SLOWLY)
  await rack.recover('--step', 'replicate', '--skip')
  expect([(await rack.recover('--yes')).exit, await rack.throttles()]).toEqual([0, []])
})

test('throttles that one broker does not report are named, and the others are removed', async () => {
  const rack = await lostRack([payments(1_000 * MIB, 1)])
  await rack.recover(...SLOWLY)
  await rack.recover('--step', 'replicate', '--skip')
  rack.simulator.addFault({ api: 'DescribeConfigs', broker: 5, error: ErrorCode.UNKNOWN_SERVER_ERROR })
  expect((await rack.recover('--yes')).text).toContain('Not checked: whether a replication throttle is left')
  rack.simulator.clearFaults()
  expect(await rack.throttles()).toEqual(['5 leader.replication.throttled.rate=001024'])
})

test('the replicas of a gone directory move, and its broker keeps running', async () => {
  const rack = await lostRack([topicOn('pair', [3, 4]), topicOn('lone', [4], 1)], { hasSecondDisk: true })
  await rack.simulator.apply({ failLogDir: { broker: 4, path: '/d' } })
  const { exit, text } = await rack.run('recover', '--yes', '--disks', '4=gone', '--accept', 'recreateEmpty')
  expect([exit, text]).toEqual([
    0,
    expect.stringMatching(/is whole.*Remove the gone directories from log.dirs of broker 4/),
  ])
  expect([rack.replicasOf('pair'), rack.replicasOf('lone').includes(4)]).toEqual([[3, 5], false])
})

test.each([
  [[6], 'broker 6', '6'],
  [[5, 6], 'brokers 5 and 6', 'ID'],
])('replicas that no broker can take from a gone directory of %j get their way out', async (failed, named, id) => {
  const rack = await lostRack([topicOn('wide', [3, 4, 5, 6])], { brokers: 6, hasSecondDisk: true })
  for (const broker of failed) await rack.simulator.apply({ failLogDir: { broker, path: '/d' } })
  const { text } = await rack.run('recover', '--yes', '--disks', failed.map((broker) => `${broker}=gone`).join())
  expect(text).toContain(`Replicas are left in the gone directories of ${named}.`)
  expect(text).toContain(`run "declare --broker ${id} --disks emptied --log-dir DIR"`)

  for (const broker of failed)
    await rack.run('declare', '--broker', `${broker}`, '--disks', 'emptied', '--log-dir', '/d')
  expect((await rack.run('status')).text).toMatch(/DO NOW (Stop|Restart) broker [56]/)
})

test('in one batch, only the partitions that take writes are throttled', async () => {
  const rack = await lostRack([ledger(100 * MIB), payments(100 * MIB)])
  await rack.recover('--step', 'reassign', '--skip')
  await rack.recover(...SLOWLY)
  const inSync = (topic: string) => rack.simulator.inspect().partition(topic, 1)!.isr.length
  await expect.poll(() => inSync('ledger')).toBe(3)
  expect(inSync('payments')).toBe(2)
})

test('a move that its producers outrun says so', async () => {
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '2000')
  const rack = await lostRack([payments(10_000, 1)])
  const producer = setInterval(
    () => rack.simulator.apply({ appendRecords: { topic: 'payments', partition: 0, records: 50 } }),
    50,
  )
  onTestFinished(() => clearInterval(producer))
  const { exit, text } = await rack.recover('--yes', '--move-rate', '1KiB')
  expect([exit, text]).toEqual([1, expect.stringMatching(/payments-0 cannot catch up.*higher --move-rate/)])
})
