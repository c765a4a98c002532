import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { risksOfPartition } from '../../../src/assessment/steps/findings.js'
import { ElectOrWaitCosts, electOrWaitCostsOf } from '../../../src/assessment/steps/outlook.js'
import type { Partition, Replica } from '../../../src/assessment/steps/partition.js'
import { partitionClassOf, type World } from '../../../src/assessment/steps/world.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'
import { runs } from '../../runs.js'

const BROKERS = [1, 2, 3]

/** Few shapes and many logs, so that partitions of one class differ in their offsets. */
const shape = fc.record({
  access: fc.constantFrom('live', 'away'),
  isRead: fc.boolean(),
  isSuspect: fc.boolean(),
  stop: fc.constantFrom(null, 'clean', 'unclean'),
})
const log = fc.record({ end: fc.constantFrom(0, 10, 20, 20, 30), uncommitted: fc.nat(5), hasDiverged: fc.boolean() })
const three = <T>(one: fc.Arbitrary<T>) => fc.array(one, { minLength: 3, maxLength: 3 })
const partitions = fc
  .record({
    shapes: three(shape),
    isLed: fc.boolean(),
    elr: fc.subarray(BROKERS),
    last: fc.constantFrom(...BROKERS),
    logs: fc.array(three(log), { minLength: 30, maxLength: 30 }),
  })
  .map(({ shapes, isLed, elr, last, logs }) =>
    logs.map((own, partition): Partition => {
      const replicas = shapes.map(({ access, isRead, isSuspect, stop }, index): Replica => {
        const { end, uncommitted, hasDiverged } = own[index]!
        const broker = index + 1
        const epochs: [number, number][] =
          end === 0
            ? []
            : hasDiverged
              ? [
                  [0, 0],
                  [broker, 5],
                ]
              : [[0, 0]]
        const read = {
          ...replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs }),
          highWatermark: Math.max(0, end - uncommitted),
        }
        const known = access === 'live' || isRead ? read : null
        const source = access === 'live' ? 'broker' : isRead ? 'disk' : null
        return {
          broker,
          access,
          returns: true,
          fate: 'kept',
          log: known,
          held: known,
          source,
          stop,
          isSuspect,
          passedByRetention: null,
        } as Replica
      })
      const offlineReplicas = replicas.filter(({ access }) => access === 'away').map(({ broker }) => broker)
      const leader = isLed ? (replicas.find(({ access }) => access === 'live')?.broker ?? null) : null
      const secured = partition % 3 === 0 ? [{ from: 0, to: 24, epoch: 0 }] : []
      const roles = {
        isr: leader === null ? [] : [leader],
        elr: elr.filter((id) => offlineReplicas.includes(id)),
        lastKnownElr: [last],
      }
      const state = {
        topic: 't',
        partition,
        leader,
        leaderEpoch: 5,
        replicas: BROKERS,
        offlineReplicas,
        ...roles,
      }
      return {
        state,
        replicas,
        secured,
        saves: 0,
        findings: null,
        isInternal: partition % 2 === 0,
      } as unknown as Partition
    }),
  )

function costsOf(outlook: ElectOrWaitCosts) {
  const orders = [outlook.brokers, outlook.brokers.toReversed()]
  return { election: outlook.election, waiting: orders.map((order) => outlook.costOfWaiting(order)) }
}

/** Without the representative's logs, which a class shares and no rule may read. */
function findingsIn(partition: Partition) {
  const { touched, dangers, ...rest } = risksOfPartition(partition)
  const holders = dangers.map((danger) => [danger.broker, danger.holders.map(({ broker }) => broker)])
  return { ...rest, touched: touched?.broker, holders }
}

test('partitions share findings and outlooks only if each would have the same alone', async () => {
  const shared = { classes: 0, outlooks: 0 }
  const property = fc.property(partitions, (generated) => {
    const view = { planning: { elections: 'stock' }, snapshot: {} }
    const world = {
      reading: view,
      incident: { progress: NO_PROGRESS },
      settled: new Set(),
      classes: new Map(),
    } as unknown as World
    const outlooks: ElectOrWaitCosts[] = []
    for (const one of generated) {
      const partition = { ...one, peers: partitionClassOf(world, one) }
      const alone = { ...one, peers: { findings: null } }
      expect(findingsIn(partition)).toEqual(findingsIn(alone))
      if (one.state.leader !== null) continue
      outlooks.push(electOrWaitCostsOf(world, partition))
      expect(costsOf(electOrWaitCostsOf(world, partition))).toEqual(costsOf(new ElectOrWaitCosts(alone, world, true)))
    }
    shared.classes += generated.length - world.classes.size
    shared.outlooks += outlooks.length - new Set(outlooks).size
  })
  await fc.assert(property, { numRuns: runs(300) })
  expect(shared.classes).toBeGreaterThan(0)
  expect(shared.outlooks).toBeGreaterThan(0)
})
