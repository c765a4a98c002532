import { expect, onTestFinished, test } from 'vitest'
import { takeSnapshot } from '../../../src/kafka/cluster/cluster.js'
import { PartitionMap } from '../../../src/kafka/cluster/partition-map.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { LeaderStarts } from '../../../src/recovery/read/leader-starts.js'
import type { ClusterToRead } from '../../../src/recovery/read/ports.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { played } from '../../cli/played.js'
import { connectTo } from '../../election/apply/simulated.js'
import { logOn } from '../../hosts/on-hosts.js'
import { portsInMemory } from '../../read-status.js'

/** Broker 3 is down. Broker 1 leads t-0 with a follower, and t-1 without an unavailable replica. */
async function withBrokerDown({ hasOffline = false, isZookeeper = false } = {}) {
  const logs = (ids: number[]) => Object.fromEntries(ids.map((id) => [id, logOn('/a', 10)]))
  const partitions = [
    { assignment: [1, 2, 3], leader: 1, isr: [1, 2] },
    { assignment: [1, 2], leader: 1, isr: [1, 2] },
    ...(hasOffline ? [{ assignment: [3], leader: -1, isr: [3] }] : []),
  ].map((state, partition) => ({ ...state, partition, leaderEpoch: 9, logs: logs(state.assignment) }))
  const brokers = [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/a'] }))
  const { simulator } = await played({ clusterId: 'SIMULATED-starts', brokers, topics: [{ name: 't', partitions }] })
  const real = await connectTo(simulator.bootstrapServers, true)
  onTestFinished(() => real.close())
  const ports = { ...portsInMemory(), leaderStarts: new LeaderStarts() }
  /** Makes one reading, and returns the partitions whose leaders it has asked for their log starts. */
  return async ({ isAnswered = true, isWatched = false } = {}) => {
    const asked: string[] = []
    const cluster: ClusterToRead = {
      ...real,
      snapshot: async (...args) => ({ ...(await real.snapshot(...args)), ...(isZookeeper && { quorum: null }) }),
      async leaderStarts(states, ...rest) {
        asked.push(...states.map(partitionName))
        return isAnswered ? real.leaderStarts(states, ...rest) : new PartitionMap()
      },
    }
    const watched = isWatched ? { snapshot: await takeSnapshot(cluster, true) } : {}
    await readAssessment(cluster, ports, { durationMs: 5_000, ...watched })
    return asked
  }
}

test.each([
  ['all partitions have a leader', false, ['t-0', 't-1']],
  ['a partition is offline', true, ['t-0']],
])('while %s, no leader is asked twice in an epoch', async (_, hasOffline, asked) => {
  const read = await withBrokerDown({ hasOffline })
  expect([await read(), await read()]).toEqual([asked, []])
})

test('a leader that has not answered is asked again', async () => {
  const read = await withBrokerDown({ hasOffline: true })
  expect([await read({ isAnswered: false }), await read()]).toEqual([['t-0'], ['t-0']])
})

test('in ZooKeeper mode, a leader that may be emptied is asked again unless the cluster was watched', async () => {
  const read = await withBrokerDown({ isZookeeper: true })
  expect([await read(), await read({ isWatched: true }), await read()]).toEqual([['t-0', 't-1'], [], ['t-0']])
})
