import { expect, test } from 'vitest'
import { kindOfBrokerStop } from '../../../../src/recovery/drive/inspection/kind-of-stop.js'
import { assessed, USUAL } from '../../../assessment/steps/assessed.js'
import { judged } from '../../../disks/inspection/judged-disk.js'

const markerOf = (brokerEpoch: number | null) => ({
  '.kafka_cleanshutdown': brokerEpoch === null ? null : JSON.stringify({ version: 0, brokerEpoch }),
})

test('a stop is clean only if the controllers confirm the epoch of every marker', async () => {
  const { snapshot } = (await assessed({ ...USUAL, operator: { readsControllers: true } })).reading
  const withoutControllers = (await assessed(USUAL)).reading.snapshot
  const { epoch } = snapshot.controllers!.history!.brokers.get(1)!
  const cases = [
    ['the controllers confirm it', snapshot, [epoch, epoch], false, 'clean'],
    ['the controllers are not read', withoutControllers, [epoch, epoch], false, undefined],
    ['the controllers do not know that epoch', snapshot, [epoch + 1, epoch + 1], false, undefined],
    ['a directory may be unread', snapshot, [epoch, epoch], true, undefined],
    ['one marker has no epoch', snapshot, [epoch, -1], false, undefined],
    ['the broker has registered since', snapshot, [epoch - 1, epoch - 1], false, 'unclean'],
    ['the markers disagree', snapshot, [epoch, epoch + 1], false, 'unclean'],
    ['the last start never registered', snapshot, [-1, -1], false, 'unclean'],
    ['one marker is missing', snapshot, [epoch, null], false, 'unclean'],
  ] as const
  for (const [name, cluster, [a, b], isPartial, stop] of cases) {
    const { inspection } = await judged({ a: markerOf(a), b: markerOf(b) })
    expect.soft(kindOfBrokerStop(cluster, inspection, isPartial).stop, name).toBe(stop)
  }
})

test('markers that a failed start can have written after a power loss vouch for nothing', async () => {
  const { snapshot } = (await assessed({ ...USUAL, operator: { readsControllers: true } })).reading
  const { epoch } = snapshot.controllers!.history!.brokers.get(1)!
  const withElr = (elr: number[] | null) => ({
    ...snapshot,
    partitions: snapshot.partitions.map((state) => ({ ...state, elr, isr: elr?.length ? [] : [1] })),
  })
  const cases = [
    ['in ZooKeeper mode', 'zookeeper', null, markerOf(-1), {}],
    ['before Kafka 3.7', 'zookeeper', null, { '.kafka_cleanshutdown': '' }, {}],
    ['in a cluster without ELR', 'kraft', [], markerOf(epoch), {}],
    ['of a broker that has left the ELR', 'kraft', [2], markerOf(epoch), {}],
    ['of a broker that is still in the ELR', 'kraft', [1], markerOf(epoch), { stop: 'clean', isFlushed: true }],
  ] as const
  for (const [name, line, elr, marker, facts] of cases) {
    const { inspection } = await judged({ line, a: marker, b: marker })
    expect.soft(kindOfBrokerStop(withElr(elr && [...elr]), inspection, false), name).toEqual(facts)
  }
})
