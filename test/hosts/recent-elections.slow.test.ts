import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { unwrapped } from '../cli/played.js'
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
    expect([exit, unwrapped(stdout)]).toEqual([0, expect.stringMatching(/unclean election .* of orders-0 at/)])
  }
  const listed = async () => JSON.parse((await run('status', '--json')).stdout).recentUncleanElections
  expect(await listed()).toMatchObject([{ topic: 'orders', partition: 0, leader: 1 }])
  vi.setSystemTime(Date.now() + 13 * 3_600_000)
  onTestFinished(() => void vi.useRealTimers())
  expect(await listed()).toEqual([])
})

test('elections that no host gives are unknown, and the cluster stays healthy', async () => {
  const { disk, run } = await healed()
  rmSync(join(disk.a, '__cluster_metadata-0'), { recursive: true })
  const { exit, stdout } = await run('status', '--exit-code', '--json')
  expect([exit, JSON.parse(stdout)]).toMatchObject([
    0,
    { recentUncleanElections: null, problems: [{ code: 'controllers' }] },
  ])
})
