import { expect, test } from 'vitest'
import type { Assessment } from '../../../src/assessment/assessment.js'
import { withEarlierTears } from '../../../src/incident/losses/torn-logs.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { replicaLogOf } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { tearEvents } from '../../../src/recovery/read/tears.js'

const state = { topic: 't', partition: 0, leaderEpoch: 9 } as PartitionState

/** The events for a log that was loaded with end offset 45, and now has 70 offsets in epochs that begin at `starts`. */
function eventsFor(starts: Readonly<Record<number, number>>, earlier: readonly object[] = []) {
  const epochs = Object.entries(starts).map(([epoch, startOffset]) => ({ epoch: Number(epoch), startOffset }))
  const log = replicaLogOf(1, '/a', { logStartOffset: 0, logEndOffset: 70, epochs } as never)
  const assessment = { incident: { progress: { ...NO_PROGRESS, earlier } }, reading: { snapshot: {} } }
  const ends = [{ state, offset: 45, brokers: [1] }]
  return tearEvents(assessment as unknown as Assessment, ends, null, [{ state, log, matters: true }])
}

test('a tear has the leader epoch before the one that uses its offsets again', async () => {
  expect(await eventsFor({ 0: 0, 4: 45, 7: 60 })).toMatchObject([{ reused: [{ offset: 45, leaderEpoch: 3 }] }])
})

test('a tear has cost nothing if a log continues in the same leader epoch', async () => {
  expect(await eventsFor({ 0: 0, 7: 60 })).toEqual([])
})

test.each([
  [4, 0],
  [3, 1],
])(
  'a tear in epoch 3 is no news after an incident that has seen a later one (epoch %i)',
  async (leaderEpoch, events) => {
    const { partitions } = withEarlierTears(NO_PROGRESS, [{ topic: 't', partition: 0, broker: 1 }])
    const earlier = { partitions: partitions.map((watched) => ({ ...watched, state: { leaderEpoch } })) }
    expect(await eventsFor({ 0: 0, 4: 45 }, [earlier])).toHaveLength(events)
  },
)
