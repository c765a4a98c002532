import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { epochTimers } from '../../../../../src/lib/clock.js'
import { buildCluster } from '../../../../../src/simulator/build.js'
import { ChangeBatch } from '../../../../../src/simulator/controller/change-batch.js'
import { Controller } from '../../../../../src/simulator/controller/controller.js'
import { reassign } from '../../../../../src/simulator/controller/reassignments.js'
import { Events } from '../../../../../src/simulator/events.js'
import type { SimulatedCluster } from '../../../../../src/simulator/model/cluster.js'
import type { SimulatedPartition } from '../../../../../src/simulator/model/partition.js'
import type { Registration } from '../../../../../src/simulator/model/registration.js'
import { runs } from '../../../../runs.js'
import { log, scenarioOf } from '../../../../simulator/client.js'
import { replayMetadata } from './replay-whole.js'

const BROKERS = [1, 2, 3, 4]
const broker = fc.constantFrom(...BROKERS)
const directory = fc.record({ broker, path: fc.constantFrom('/data/a', '/data/b') })
const event = fc.oneof(
  { weight: 3, arbitrary: fc.record({ brokerUp: broker }) },
  { weight: 4, arbitrary: fc.record({ brokerDown: fc.record({ broker, kill: fc.boolean() }) }) },
  fc.record({ brokerFenced: broker }),
  fc.record({ failLogDir: directory }),
  fc.record({ repairLogDir: directory }),
  {
    weight: 3,
    arbitrary: fc.record({
      replaceLogDir: fc.record({ broker, path: fc.constant('/data/a'), electedAtOnce: fc.boolean() }),
    }),
  },
)
const step = fc.oneof(
  { weight: 12, arbitrary: fc.record({ event }) },
  fc.record({ elect: fc.constant(true) }),
  fc.record({ reassign: fc.uniqueArray(broker, { minLength: 1 }) }),
)

/** Which replicas are emptied, from the disks and not from the log: it watches the model's own changes. */
class EmptiedTruth {
  readonly emptied = new Set<number>()
  /** The disk that each replica lay on when its broker last ran with it. */
  readonly #disks = new Map<number, string>()

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly partition: SimulatedPartition,
  ) {
    const register = cluster.register.bind(cluster)
    cluster.register = (changed, next) => {
      this.look()
      register(changed, next)
      this.#settle(next)
    }
    this.look()
  }

  look(): void {
    for (const id of this.partition.registration.current.replicas) {
      const host = this.cluster.brokers.get(id)!
      const path = this.partition.log(id)!.logDir
      const disk = host.directoryId(path)
      const known = this.#disks.get(id)
      if (known !== undefined && host.state.current === 'down') continue
      if (known !== undefined && known !== disk) this.emptied.add(id)
      this.#disks.set(id, disk)
    }
  }

  #settle({ leader, isr, replicas }: Registration): void {
    for (const id of BROKERS) {
      const isRefilled = leader >= 0 && isr.includes(id) && (leader !== id || isr.length === replicas.length)
      if (isRefilled || !replicas.includes(id)) this.emptied.delete(id)
      if (!replicas.includes(id)) this.#disks.delete(id)
    }
  }
}

test('the replay of any history equals the cluster, and calls exactly the emptied replicas emptied', async () => {
  let emptiedSeen = 0
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25, size: 'max' }), fc.boolean(), async (steps, elr) => {
      const logs = Object.fromEntries([1, 2, 3].map((id) => [id, log(0, 10, [[0, 0]])]))
      const partitions = [{ partition: 0, assignment: [1, 2, 3], leader: 1, isr: [1, 2, 3], logs }]
      const brokers = BROKERS.map((id) => ({ id, logDirs: ['/data/a', '/data/b'] }))
      const scenario = scenarioOf({ elr, brokers, topics: [{ name: 't', partitions }] })
      const cluster = buildCluster(scenario, { ...epochTimers, after: () => () => {} })
      const controller = new Controller(cluster, null)
      const events = new Events(controller, { open: async () => {}, close: async () => {} })
      const partition = cluster.partition('t', 0)!
      const truth = new EmptiedTruth(cluster, partition)
      for (const next of steps) {
        if ('event' in next) await events.apply(next.event)
        else if ('elect' in next) controller.touch(partition, { election: 'unclean' })
        else {
          const batch = new ChangeBatch(controller)
          reassign(controller, batch, 't', 0, next.reassign, true)
          batch.commit()
        }
        truth.look()
        const image = replayMetadata(cluster.decodedMetadataLog()!)
        const { leader, leaderEpoch, replicas, isr, lastKnownElr, ...rest } = partition.registration.current
        const offlineReplicas = replicas.filter((id) => !cluster.isReplicaOnline(partition, id))
        expect(image.partitions).toMatchObject([
          {
            leader: leader < 0 ? null : leader,
            leaderEpoch,
            replicas,
            isr,
            elr: rest.elr,
            lastKnownElr,
            offlineReplicas,
          },
        ])
        expect(image.pendingMoves.get('t-0')?.adding ?? []).toEqual(rest.adding)
        const reported = image.history.partitions.get('t-0')?.replicas.filter(({ emptied }) => emptied !== null) ?? []
        expect(reported.map((replica) => replica.broker).sort()).toEqual([...truth.emptied].sort())
        emptiedSeen += reported.length
      }
    }),
    { numRuns: runs(600) },
  )
  expect(emptiedSeen).toBeGreaterThan(0)
})
