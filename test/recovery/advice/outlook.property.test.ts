import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Outlook, outlookOf } from '../../../src/assessment/steps/outlook.js'
import type { Partition, Replica, World } from '../../../src/assessment/steps/world.js'
import { runs } from '../../runs.js'
import { replicaLog } from '../scenario-evidence.js'

const BROKERS = [1, 2, 3]

/** Few shapes and many logs, so that partitions of one class differ in their offsets. */
const shape = fc.record({
  access: fc.constantFrom('live', 'away'),
  isRead: fc.boolean(),
  stop: fc.constantFrom(null, 'clean', 'unclean'),
})
const log = fc.record({ end: fc.constantFrom(0, 10, 20, 20, 30), uncommitted: fc.nat(5), hasDiverged: fc.boolean() })
const three = <T>(one: fc.Arbitrary<T>) => fc.array(one, { minLength: 3, maxLength: 3 })
const partitions = fc
  .record({
    shapes: three(shape),
    elr: fc.subarray(BROKERS),
    last: fc.constantFrom(...BROKERS),
    logs: fc.array(three(log), { minLength: 30, maxLength: 30 }),
  })
  .map(({ shapes, elr, last, logs }) =>
    logs.map((own, partition): Partition => {
      const copies = shapes.map(({ access, isRead, stop }, index): Replica => {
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
        return { broker, access, returns: true, fate: 'kept', log: known, held: known, source, stop } as Replica
      })
      const offlineReplicas = copies.filter(({ access }) => access === 'away').map(({ broker }) => broker)
      const roles = { isr: [], elr: elr.filter((id) => offlineReplicas.includes(id)), lastKnownElr: [last] }
      const state = {
        topic: 't',
        partition,
        leader: null,
        leaderEpoch: 5,
        replicas: BROKERS,
        offlineReplicas,
        ...roles,
      }
      return { state, copies, secured: [], isInternal: partition % 2 === 0 } as unknown as Partition
    }),
  )

function costsOf(outlook: Outlook) {
  const orders = [outlook.brokers, outlook.brokers.toReversed()]
  return { election: outlook.election, waiting: orders.map((order) => outlook.waiting(order)) }
}

test('partitions share an outlook only if each would have the same costs alone', () => {
  let shared = 0
  const property = fc.property(partitions, (cases) => {
    const world = { view: { planning: { elections: 'stock' } }, incident: {} } as World
    for (const partition of cases) {
      expect(costsOf(outlookOf(world, partition))).toEqual(costsOf(new Outlook(partition, false)))
    }
    shared += cases.length - new Set(cases.map((partition) => outlookOf(world, partition))).size
  })
  fc.assert(property, { numRuns: runs(300) })
  expect(shared).toBeGreaterThan(0)
})
