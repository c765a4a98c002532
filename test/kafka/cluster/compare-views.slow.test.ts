import { expect, test } from 'vitest'
import { runInProcess } from '../../cli/in-process.js'
import { played } from '../../cli/played.js'
import { logOn } from '../../hosts/on-hosts.js'

const NAMED = /Broker 1 gives its clients stale metadata/
const NEVER = 600_000

/** Broker 1 learns of each change after `metadataDelayMs`. The first of `replicas` leads the only partition. */
async function lagging(isZookeeper: boolean, metadataDelayMs: number, replicas: readonly number[]) {
  const logs = Object.fromEntries(replicas.map((id) => [id, logOn('/a', 5)]))
  const { simulator } = await played({
    clusterId: 'SIMULATED-views',
    ...(isZookeeper && { personality: 'zookeeper' }),
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/m', '/a'], ...(id === 1 && { metadataDelayMs }) })),
    topics: [
      {
        name: 't',
        partitions: [{ partition: 0, assignment: replicas, leader: replicas[0], leaderEpoch: 1, isr: replicas, logs }],
      },
    ],
  })
  const through = (ids: readonly number[], ...words: string[]) =>
    runInProcess([...words, '--bootstrap-server', ids.map((id) => `127.0.0.1:${simulator.ports.get(id)}`).join()])
  return { simulator, through }
}

test.each([true, false])('each command sees past a broker that was dropped unawares (ZooKeeper: %s)', async (mode) => {
  const { simulator, through } = await lagging(mode, NEVER, [1])
  await simulator.apply({ brokerFenced: 1 })
  const [recover, ...others] = await Promise.all([
    through([1], 'kafka-recovery', 'recover', '--dry-run'),
    through([1], 'kafka-recovery', 'status'),
    through([2, 1], 'kafka-recovery', 'status'),
    through([1], 'kafka-unclean-recovery', '--all-offline-partitions', '--show-replica-info'),
  ])
  expect(recover.stdout).toMatch(/Reconnect broker 1/)
  for (const { stdout, stderr } of others)
    expect([stdout, stderr]).toEqual([expect.stringContaining('t-0'), expect.stringMatching(NAMED)])
})

test.each([true, false])('a live broker that misses a new leader is named (ZooKeeper: %s)', async (mode) => {
  const { simulator, through } = await lagging(mode, NEVER, [2, 3])
  await simulator.apply({ brokerFenced: 2 })
  await simulator.apply({ brokerUp: 2 })
  for (const { exit, stderr } of await Promise.all(
    [1, 3].map((id) => through([id], 'kafka-recovery', 'status', '--exit-code')),
  )) {
    expect([exit, stderr.match(/Broker \d gives/g)]).toEqual([1, ['Broker 1 gives']])
  }
})

test.each([true, false])('a change that is still on its way raises nothing (ZooKeeper: %s)', async (mode) => {
  const { simulator, through } = await lagging(mode, 700, [2, 3])
  await simulator.apply({ brokerFenced: 2 })
  await simulator.apply({ brokerUp: 2 })
  expect(await through([3], 'kafka-recovery', 'status', '--exit-code')).toMatchObject({ exit: 0, stderr: '' })
})
