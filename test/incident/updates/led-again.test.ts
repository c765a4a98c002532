import { expect, test } from 'vitest'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { mergeProgress } from '../../../src/incident/updates/merge.js'

test('an import keeps the partitions that either machine has seen get a leader, each at its last time', () => {
  const seen = (seconds: number, ...partitions: string[]) => ({ at: new Date(seconds * 1000), partitions })
  const first = { ...NO_PROGRESS, id: new Date(0).toISOString(), ledAgain: [seen(1, 'a-0', 'a-1')] }
  const second = { ...first, ledAgain: [seen(2, 'a-1', 'b-0')] }
  const both = [seen(1, 'a-0'), seen(2, 'a-1', 'b-0')]
  expect([mergeProgress(first, second).ledAgain, mergeProgress(second, first).ledAgain]).toEqual([both, both])
})
