import { expect, onTestFinished, test } from 'vitest'
import { NOTHING_SEEN } from '../../../src/incident/state/seen-placements.js'
import { PartitionMap } from '../../../src/kafka/cluster/partition-map.js'
import { LeaderStarts } from '../../../src/recovery/read/leader-starts.js'
import { LeftOutDirSearch } from '../../../src/recovery/read/left-out-dirs.js'
import type { ClusterToRead } from '../../../src/recovery/read/ports.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { played } from '../../cli/played.js'
import { connectTo } from '../../election/apply/simulated.js'
import { logOn } from '../../hosts/on-hosts.js'
import { memoryStore } from '../../memory-store.js'
import { portsInMemory } from '../../read-status.js'

const SILENCES: [string, Partial<ClusterToRead>][] = [
  ['start', { leaderStarts: async () => new PartitionMap() }],
  ['size', { readReplicaLogs: async () => [] }],
]

test.each(SILENCES)('a directory is searched for again if a leader has not reported its log %s', async (_, silence) => {
  const partition = { partition: 0, assignment: [1], leader: 1, leaderEpoch: 0, isr: [1], logs: { 1: logOn('/b', 90) } }
  const { simulator, runAsColleague } = await played({
    clusterId: 'SIMULATED-volume',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/a', '/b'] })),
    topics: [{ name: 'orders', partitions: [partition] }],
  })
  const directories = memoryStore(NOTHING_SEEN)
  const leftOutDirs = new LeftOutDirSearch({ directories }, undefined)
  const ports = { ...portsInMemory(), directories, leftOutDirs, leaderStarts: new LeaderStarts() }
  const read = async (changes: Partial<ClusterToRead> = {}, options = {}) => {
    const cluster = await connectTo(simulator.bootstrapServers, true)
    onTestFinished(() => cluster.close())
    const { reading } = await readAssessment({ ...cluster, ...changes }, ports, { durationMs: 5_000, ...options })
    return reading.leftOutDirs?.get(1)?.map(({ path }) => path)
  }
  await read({}, { directories: {} })
  await simulator.apply({ brokerDown: 1 })
  await simulator.apply({ removeLogDir: { broker: 1, path: '/b' } })
  await simulator.apply({ brokerUp: 1 })
  await runAsColleague('recover', '--yes', '--accept', 'empty')
  expect([await read(silence), await read()]).toEqual([undefined, ['/b']])
})
