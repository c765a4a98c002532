import { expect, it } from 'vitest'
import { emptiedLeaderAlarmText, wipedAlarmText } from '../../../src/incident/detectors/alarm-lines.js'

const leader = { broker: 1, partitions: [{ topic: 'p', partition: 0 }], directories: [], whole: [4], writtenSince: 0 }
const line = (cut: readonly number[]) => emptiedLeaderAlarmText({ ...leader, cut }, { host: null, cost: null })

it('the alarm about an emptied leader names the followers that cut their logs, and has them stopped, too', () => {
  expect(line([])).toContain('NOW stop broker 1 and whatever restarts it ')
  expect(line([2])).toContain(
    'Broker 2 has truncated its logs already. NOW stop brokers 1 and 2 and whatever restarts them ',
  )
  expect(line([2, 3])).toContain('Brokers 2 and 3 have truncated their logs already. NOW stop brokers 1, 2 and 3 ')
})

it('after a wipe, status and repair stop no broker for files that may not exist', () => {
  const partition = { topic: 'p', topicId: null, partition: 0, leaderEpoch: 3 }
  const wiped = { ...partition, broker: 1, seenAt: new Date(0), noticedAt: new Date(0) }
  for (const text of [
    wipedAlarmText([{ ...wiped, held: [] }]),
    wipedAlarmText([{ ...wiped, held: [{ broker: 2, logEndOffset: 13 }] }]),
  ]) {
    expect(text).toMatch(/hard-link .* unknown: a log with one segment from offset 0 leaves none/)
    expect(text).not.toMatch(/\bstop \w/i)
  }
})
