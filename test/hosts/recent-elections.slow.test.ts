import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runInProcess } from '../cli/in-process.js'
import { played, unwrapped } from '../cli/played.js'
import { logOn, OUTAGE, onHosts } from './on-hosts.js'

/** Broker 2 leads alone and dies. Broker 1 starts, and only `orders` lets Kafka elect it. Then broker 2 returns. */
async function healed() {
  const led = { partition: 0, assignment: [2, 1], leader: 2, leaderEpoch: 1, isr: [2] }
  const partitions = [{ ...led, logs: { 1: logOn('/a', 60), 2: logOn('/a', 90) } }]
  const topics = [
    { name: 'orders', config: { 'unclean.leader.election.enable': 'true' }, partitions },
    { name: 'clean', partitions },
  ]
  const staged = await onHosts({ ...OUTAGE, topics })
  const { simulator } = staged.night
  for (const event of [{ brokerFenced: 2 }, { brokerUp: 1 }, { brokerUp: 2 }]) await simulator.apply(event)
  await expect
    .poll(() => topics.map(({ name }) => simulator.inspect().partition(name, 0)?.isr.length), { timeout: 20_000 })
    .toEqual([2, 2])
  await simulator.writeMetadataLog(staged.disk.a)
  return { ...staged, controllers: ['--bootstrap-controller', simulator.bootstrapControllers!] }
}

test.each(['hosts', 'controllers'] as const)('the %s show an unclean election for 12 hours', async (source) => {
  const staged = await healed()
  const run = (...words: string[]) => staged.night.run(...words, ...staged[source])
  for (const words of [
    ['status', '--exit-code'],
    ['status', '--all'],
    ['recover', '--yes'],
  ]) {
    const { exit, stdout } = await run(...words)
    expect([exit, unwrapped(stdout)]).toEqual([
      0,
      expect.stringMatching(/orders-0 may have lost .* an unclean election at/),
    ])
  }
  const listed = async () => JSON.parse((await run('status', '--json')).stdout).recentUncleanElections
  expect(await listed()).toMatchObject([{ topic: 'orders', partition: 0, leader: 1 }])
  vi.setSystemTime(Date.now() + 13 * 3_600_000)
  onTestFinished(() => void vi.useRealTimers())
  expect(await listed()).toEqual([])
})

test('an election that no reading saw is an unknown loss in every account, also without its source', async () => {
  const { night, hosts } = await healed()
  const [status, recover] = [await night.run('status', ...hosts), await night.run('recover', '--yes', ...hosts)]
  const [later, shown] = [await night.run('status'), await runInProcess(['kafka-recovery', 'incident', 'show'])]
  for (const { stdout } of [status, later]) expect(stdout).toContain('all is well apart from that doubt')
  for (const { stdout } of [recover, shown]) expect(stdout).toMatch(/Lost +unknown in orders-0/)
})

test('such an election stays in view while steps are left', async () => {
  const { night, controllers } = await healed()
  await night.simulator.apply({ brokerDown: 2 })
  const { stdout } = await night.run('status', '--all', ...controllers)
  expect(unwrapped(stdout)).toMatch(/orders-0 may have lost .* an unclean election .* DO NOW/)
  const shown = await runInProcess(['kafka-recovery', 'incident', 'show'])
  expect(shown.stdout).toMatch(/^orders-0 .* unseen election$/m)
})

test('elections are unknown if no host reports them, and the cluster stays healthy', async () => {
  const { disk, run } = await healed()
  rmSync(join(disk.a, '__cluster_metadata-0'), { recursive: true })
  const { exit, stdout } = await run('status', '--exit-code', '--json')
  expect([exit, JSON.parse(stdout)]).toMatchObject([
    0,
    { recentUncleanElections: null, problems: [{ code: 'controllers' }] },
  ])
})

test.each(['with', 'without'])(
  'an election that was watched %s the controllers is no warning, but a later one is',
  async (way) => {
    const logs = { 1: logOn('/a', 60), 2: logOn('/a', 60) }
    const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 1, isr: [1], logs }]
    const topics = [{ name: 'orders', config: { 'unclean.leader.election.enable': 'true' }, partitions }]
    const brokers = [1, 2].map((id) => ({ id, state: 'down', logDirs: ['/a'], startFaults: [] }))
    const { simulator, run, server } = await played({
      ...OUTAGE,
      bootstrapController: true,
      brokers: [...brokers, { id: 3, logDirs: ['/a'] }],
      topics,
    })
    const listedAfter = async (...events: object[]) => {
      for (const event of events) await simulator.apply(event as never)
      await expect.poll(() => simulator.inspect().partition('orders', 0)?.isr.length, { timeout: 20_000 }).toBe(2)
      if (way === 'without') await runInProcess(['kafka-recovery', 'status', ...server.slice(0, 2)])
      return JSON.parse((await run('status', '--json')).stdout).recentUncleanElections
    }
    await run('recover', '--yes', '--step', 'disableUnclean', '--skip')
    for (const id of [1, 2]) await run('recover', '--yes', '--step', `inspect-${id}`)
    expect(await listedAfter({ brokerUp: 2 }, { brokerUp: 1 })).toEqual([])
    // The next incident must not take that election for one that no reading saw.
    for (const event of [{ brokerDown: 1 }, { brokerDown: 2 }]) await simulator.apply(event)
    await run('status')
    expect(await listedAfter({ brokerUp: 2 }, { brokerUp: 1 })).toEqual([])
    const unseen = [{ brokerDown: 1 }, { brokerDown: 2 }, { brokerUp: 1 }, { brokerUp: 2 }]
    expect(await listedAfter(...unseen)).toMatchObject([{ topic: 'orders', leader: 1 }])
  },
)
