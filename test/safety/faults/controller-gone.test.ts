import { expect, test } from 'vitest'
import { type PendingMove, RequestFailedError } from '../../../src/kafka/cluster/cluster.js'
import type { TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import { FakeCluster } from '../../election/apply/fake-cluster.js'
import { offlinePartition, outcomeFor, planOf, run } from '../../election/apply/recovery-bench.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'

/** Loses its controller at the first election that it carries out: any broker still tells who leads, no one tells of reassignments. */
class WithoutController extends FakeCluster {
  override async pendingMoves(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, PendingMove>> {
    if (this.writes.some(({ api }) => api === 'elect')) {
      throw new RequestFailedError('no controller', true, 'timeout', true)
    }
    return super.pendingMoves(partitions)
  }
}

test('who leads is told by any broker: the controller may go right after the election', async () => {
  // The better one leads it already by the order as it is: nothing is to be restored, for which a controller would be needed.
  const partition = offlinePartition(0, { replicas: [3, 1, 2] })
  const cluster = new WithoutController(new VirtualClock(), new Set([2, 3]), [partition])
  const { report } = await run(cluster, await planOf(cluster, ['t-0']))
  expect(outcomeFor(report, 't-0')).toMatchObject({ result: 'elected', leader: 3, error: null })
})

test('and a leader that was lost again before the end is told, also without a controller', async () => {
  const partition = offlinePartition(0, { replicas: [3, 1, 2] })
  const cluster = new WithoutController(new VirtualClock(), new Set([2, 3]), [partition])
  const plan = await planOf(cluster, ['t-0'])
  let shown = 0
  const read = cluster.readPartitions.bind(cluster)
  cluster.readPartitions = async (partitions, parts) => {
    const answer = await read(partitions, parts)
    if (cluster.leaders.has('t-0') && ++shown === 1) {
      cluster.brokerDown(3)
      cluster.leaderAppears('t-0', 2)
    }
    return answer
  }
  const { report } = await run(cluster, plan)
  expect(outcomeFor(report, 't-0')).toMatchObject({ result: 'failed', code: 'otherLeader', leader: 2 })
})
