import { expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { isRefutedByOwnStop, ownStopOf } from '../../../src/incident/losses/own-stops.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { NO_PROGRESS, type Progress } from '../../../src/incident/state/progress.js'
import type { UnknownLoss } from '../../../src/kafka/cluster/replica-log.js'
import type { Broker, PartitionState } from '../../../src/kafka/cluster/snapshot.js'

const LED: PartitionState = {
  topic: 'orders',
  topicId: 'orders-id',
  partition: 0,
  leader: 2,
  leaderEpoch: 4,
  replicas: [2, 1, 3],
  isr: [2, 1, 3],
  elr: null,
  lastKnownElr: null,
  offlineReplicas: [],
}
const FENCED = { leader: null, leaderEpoch: 5, isr: [], elr: [2, 1], lastKnownElr: [2] }
const GONE = { broker: 1, disks: 'gone', logDir: null, mounts: [], at: new Date(0), by: 'operator' } as const

interface Case {
  readonly atStop?: Partial<PartitionState>
  readonly before?: Partial<Progress>
  readonly outage?: Partial<PartitionState>
  readonly loss?: UnknownLoss
  readonly isWhole?: boolean
}

/** Broker 1 is declared gone, and broker 3 is down. The program stops broker 2. */
function isRefuted({ atStop, before, outage, loss = { broker: 1, cause: 'diskLost' }, isWhole = true }: Case): boolean {
  const brokers = [1, 2, 3].map((id) => ({ id, state: id === 2 ? 'up' : 'down' }) as Broker)
  const remembered = { ...NOTHING_REMEMBERED, declarations: [{ ...GONE, phase: 'down', lastLed: null } as const] }
  const progress = { ...NO_PROGRESS, ...before }
  const stop = ownStopOf(2, { brokers, partitions: [{ ...LED, ...atStop }] }, { remembered, progress })
  const offline = { ...LED, leader: null, leaderEpoch: 5, isr: [], ...outage }
  return isRefutedByOwnStop(loss, offline, { ...progress, ownStops: stop === null ? [] : [stop] }, () => isWhole)
}

test.each<[string, Case]>([
  ['the stopped leader is fenced last', {}],
  ['no one has led since, and the replica is only unread', { loss: { broker: 3, cause: 'unread' } }],
  ['the lost broker is fenced last', { outage: { leaderEpoch: 7 } }],
  ['the leader hung, and was fenced before its stop', { atStop: FENCED }],
])('an own stop refutes an unknown loss if %s', (_, given) => {
  expect(isRefuted(given)).toBe(true)
})

test.each<[string, Case]>([
  ['another broker led', { atStop: { leader: 1 } }],
  ['another broker led last', { atStop: { ...FENCED, lastKnownElr: [1] } }],
  ['an earlier crash has cost the broker its place in the ELR', { atStop: { ...FENCED, elr: [1] } }],
  [
    'the log may be in a failed directory',
    { atStop: FENCED, before: { failedDirs: [{ broker: 2, path: '/a', partitions: [] }] } },
  ],
  [
    'the doubt is older than the stop',
    { before: { partitions: [{ ...newlyWatched(LED), unknownLosses: [{ broker: 1, cause: 'unread' }] }] } },
  ],
  ['the disk was lost later, and may have led', { outage: { leaderEpoch: 6 }, loss: { broker: 3, cause: 'diskLost' } }],
  [
    'the lost disk has turned up, and may have led',
    { outage: { leaderEpoch: 6 }, loss: { broker: 1, cause: 'unread' } },
  ],
  ['the outage is a later one', { outage: { leaderEpoch: 8 } }],
  ['the topic was created again', { outage: { topicId: 'other-id' } }],
  ["the loss is the stopped broker's own", { loss: { broker: 2, cause: 'diskLost' } }],
  ['the other log is damaged', { loss: { broker: 1, cause: 'damaged' } }],
  ["the stopped broker's log is unread or has changed", { isWhole: false }],
])('an own stop refutes nothing if %s', (_, given) => {
  expect(isRefuted(given)).toBe(false)
})
