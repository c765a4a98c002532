import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { runPlan } from '../../src/election/apply/apply-plan.js'
import type { ClusterToRecover } from '../../src/election/apply/ports.js'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import { ListPartitionReassignments } from '../../src/kafka/protocol/rpc/list-partition-reassignments.js'
import { systemClock } from '../../src/lib/clock.js'
import { OPTIONS } from '../election/apply/recovery-bench.js'
import { FakeProcesses, MemoryStorage } from '../election/journal/memory-storage.js'
import { planRecovery } from '../read-status.js'
import type { TestCluster } from './harness/cluster.js'
import { leaveTwoBehind } from './harness/diverge.js'
import { reusedCluster } from './harness/reused-cluster.js'

// Somebody else changes assignments between our last look and our write, on real brokers: what Kafka lets through, and what is reported about it.

const ASSIGNMENT = Array.from({ length: 10 }, () => [1, 3, 2])
const TOPICS = ['reordered', 'shrunk']

let kafka: TestCluster
beforeAll(async () => {
  kafka = await reusedCluster()
  await leaveTwoBehind(
    kafka,
    TOPICS.map((name) => ({ name, assignment: ASSIGNMENT })),
  )
})

/** Elects all of a topic, with `theirs` done for each partition right before our first write. */
async function electWhile(topic: string, theirs: readonly number[]) {
  const cluster = await connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: kafka.broker(2).port }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => cluster.close())
  const partitions = ASSIGNMENT.map((_, partition) => ({ topic, partition }))
  const planned = await planRecovery(
    cluster,
    { kind: 'named', partitions },
    { method: 'auto', strategy: 'rank', accepted: new Set(), durationMs: 10_000 },
  )
  expect(planned.plan.partitions).toHaveLength(partitions.length)
  let first = true
  const interrupted: ClusterToRecover = {
    readPartitions: (named, parts) => cluster.readPartitions(named, parts),
    readReplicaLogs: (states, options) => cluster.readReplicaLogs(states, options),
    pendingMoves: (named) => cluster.pendingMoves(named),
    elect: (election, timeoutMs) => cluster.elect(election, timeoutMs),
    async reorder(orders, timeoutMs) {
      if (first) await Promise.all(orders.map((one) => kafka.reorder(one.topic, one.partition, theirs)))
      first = false
      return cluster.reorder(orders, timeoutMs)
    },
  }
  const ports = { journals: { storage: new MemoryStorage(), processes: new FakeProcesses() }, clock: systemClock }
  const report = await runPlan(interrupted, planned.plan, ports, OPTIONS, () => {})
  return { report, views: await kafka.describe(topic) }
}

it('a re-ordering in between is replaced: Kafka says nothing, the right leader is elected, what a view has shown is named', async () => {
  const { report, views } = await electWhile('reordered', [3, 1, 2])
  expect(report.summary, JSON.stringify(report.outcome[0])).toEqual({ elected: ASSIGNMENT.length })
  expect(views.map(({ leader }) => leader)).toEqual(ASSIGNMENT.map(() => 2))
  expect(views.map(({ replicas }) => replicas)).toEqual(ASSIGNMENT)
  for (const { replicas } of report.ordersReplaced) expect(replicas).toEqual([3, 1, 2])
})

it('a shrinking in between is never undone: Kafka refuses our order, and no election is sent', async () => {
  const { report, views } = await electWhile('shrunk', [3, 2])
  // Without an ISR the replica is dropped only later: until then it stands at the end, and their reassignment is in progress.
  const { topics } = await kafka.anyBroker().rpc(ListPartitionReassignments, 0, {
    topics: [{ name: 'shrunk', partitionIndexes: [...ASSIGNMENT.keys()] }],
  })
  const underWay = topics.flatMap(({ partitions }) => partitions)
  expect(underWay.map(({ removingReplicas }) => removingReplicas)).toEqual(ASSIGNMENT.map(() => [1]))
  expect(views.map(({ replicas }) => replicas)).toEqual(ASSIGNMENT.map(() => [3, 2, 1]))
  expect(views.map(({ leader }) => leader)).toEqual(ASSIGNMENT.map(() => -1))
  for (const one of report.outcome)
    expect(one).toMatchObject({ result: 'failed', code: 'INVALID_REPLICATION_FACTOR', attempts: 0 })
  expect([report.ordersLeft, report.openJournal]).toEqual([[], null])
})
