import { expect, test } from 'vitest'
import { totalsOf } from '../../../src/incident/outcome/totals.js'
import { withUnseenElections } from '../../../src/incident/outcome/unseen-elections.js'
import { NO_PROGRESS, type Progress } from '../../../src/incident/state/progress.js'
import type { ClusterSnapshot } from '../../../src/kafka/cluster/snapshot.js'

const at = (seconds: number) => new Date(Date.UTC(2030, 0, 1) + seconds * 1000)
const ORDERS = { topic: 'orders', topicId: 'id', partition: 0, replicas: [1, 2] }

/** The incident began at second 0, and orders-0 was seen with a leader again at second 100. */
const PROGRESS: Progress = {
  ...NO_PROGRESS,
  id: at(0).toISOString(),
  ledAgain: [{ at: at(100), partitions: ['orders-0'] }],
}

test.each([
  ['before the incident', -60, true],
  ['that ended the outage', 99, false],
  ['that ended it, by a clock that is ahead', 110, false],
  ['long after it', 500, true],
])('an election %s (second %i) is unseen: %s', (_, seconds, isUnseen) => {
  const uncleanElections = [{ topicId: 'id', partition: 0, leader: 2, at: at(seconds) }]
  const snapshot = { readAt: at(600), partitions: [ORDERS], uncleanElections } as unknown as ClusterSnapshot
  const after = withUnseenElections(PROGRESS, snapshot)
  expect(totalsOf(after, new Set()).unknown).toBe(Number(isUnseen))
  expect(withUnseenElections(after, snapshot)).toBe(after)
})
