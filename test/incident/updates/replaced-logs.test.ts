import { describe, expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { ledgerOf } from '../../../src/incident/ledger/ledger.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { type Incident, NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { update } from '../../../src/incident/update.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import { emptyLog } from '../../../src/kafka/replication/return-effect.js'
import { partition, snapshotOf } from '../../assessment/repair/night.js'
import { observedNight } from '../../assessment/repair/night-guide.js'

const logOf = (broker: number, logEndOffset: number): ReplicaLog => ({
  ...emptyLog(broker),
  logEndOffset,
  lastWrittenEpoch: { kind: 'epoch', epoch: 0 },
  epochs: [{ epoch: 0, startOffset: 0 }],
})
const stateWith = (offlineReplicas: number[]) =>
  partition({ replicas: [1, 2], offlineReplicas, isr: [2], leader: 2, leaderEpoch: 6 })

/** Broker 2 was elected with offsets 0-9, while the log of broker 1 was unread in its failed directory. */
function passedOver(brokerState: 'up' | 'down'): Incident {
  const state = stateWith([1])
  const watched = { ...newlyWatched(state), state, unknownLosses: [{ broker: 1, cause: 'unread' as const }] }
  const { brokers } = snapshotOf({
    brokers: [
      [1, brokerState],
      [2, 'up'],
    ],
  })
  const failedDirs = [{ broker: 1, path: '/b', partitions: ['orders-0'] }]
  return { remembered: NOTHING_REMEMBERED, progress: { ...NO_PROGRESS, brokers, failedDirs, partitions: [watched] } }
}

const read = { type: 'diskRead', broker: 1, mounts: ['/mnt'], logs: [], at: new Date(0) } as const

describe('offsets 10-14, which were read in the failed directory of broker 1', () => {
  test.each([
    ['the metadata still lists the replica as offline', [1]],
    ['the replica is online', []],
  ])('stay on that disk once the broker reports a new log, and %s', (_, offlineReplicas) => {
    const logs = [{ state: stateWith([1]), log: logOf(1, 15), matters: true }]
    const state = stateWith(offlineReplicas)
    const snapshot = snapshotOf({ partitions: [state] })
    const at = snapshot.readAt
    const { reading } = observedNight(snapshot, [{ state, readAt: at, replicas: [logOf(1, 4), logOf(2, 10)] }])
    const { progress } = update(update(passedOver('up'), { ...read, logs }), {
      type: 'observed',
      reading,
      servers: [],
      at,
    })
    const [watched] = progress.partitions
    expect(watched?.replacedLogs).toEqual([logOf(1, 15)])
    expect(ledgerOf(watched!, new Set())).toMatchObject({ onDisk: [{ from: 10, to: 14 }], lost: [] })
  })
})

test.each([
  ['up', []],
  ['down', [{ broker: 1, cause: 'unread' }]],
] as const)('a replaced log settles an unknown loss only if the new log can be read too (broker %s)', (state, left) => {
  const replacedLogs = [{ state: stateWith([]), log: logOf(1, 10), matters: false }]
  const { progress } = update(passedOver(state), { ...read, replacedLogs })
  expect(progress.partitions[0]?.unknownLosses).toEqual(left)
})
