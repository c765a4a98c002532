import { expect, test } from 'vitest'
import { statusOf } from '../../../src/assessment/status.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { ServiceReader } from '../../../src/recovery/service/service-reader.js'
import { snapshotOf } from '../../assessment/repair/night.js'
import { observedNight } from '../../assessment/repair/night-guide.js'

const snapshot = { ...snapshotOf({ brokers: [1, 2].map((id) => [id, 'up']) }), partitions: [], quorum: null }

function clusterWith(config: object, answers: readonly (boolean | null)[] = []) {
  return {
    brokerConfig: async () => ({ kind: 'read', ...config }),
    reachesController: async (broker: number) => answers[broker - 1],
    unloadedCoordinators: async () => ({ unloaded: [], notChecked: [] }),
    topicConfigs: async () => new Map(),
  } as never
}

test.each([
  [3, false],
  [2, true],
])('two brokers that need %i replicas for __consumer_offsets are healthy: %s', async (offsetsReplicas, healthy) => {
  const service = await new ServiceReader(undefined).read(
    clusterWith({ offsetsReplicas }),
    snapshot,
    NO_PROGRESS,
    false,
  )
  expect(service.faults.map(({ cause }) => cause)).toEqual(
    healthy ? [] : [expect.stringContaining('offsets.topic.replication.factor is 3')],
  )
  expect(statusOf({ ...observedNight(snapshot, []).reading, service }).healthy).toBe(healthy)
})

test.each([
  [[false, null], ['noQuorum']],
  [[false, true], []],
  [[null, null], []],
])('in a migration whose brokers reach a controller as %j, the problems are %j', async (answers, codes) => {
  const cluster = clusterWith({ zookeeper: [], isMigrating: true }, answers)
  const { problems } = await new ServiceReader(undefined).withZookeeper(cluster, snapshot)
  expect(problems.map(({ code }) => code)).toEqual(codes)
})
