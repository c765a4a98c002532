import { expect, it } from 'vitest'
import { lostText } from '../../src/console/console-header.js'
import type { ClusterSnapshot } from '../../src/kafka/cluster/snapshot.js'
import { clockText } from '../../src/views/layout/amounts.js'

// What stands above every view while nothing can be read.

const snapshot = { readAt: new Date('2026-12-01T02:00:00Z') } as ClusterSnapshot
const since = new Date('2026-12-01T02:00:05Z')

it('a lost connection is said with since when, and that what shows is the last known', () => {
  const [text, ...more] = lostText({ failure: 'no broker could be reached: refused', failingSince: since, snapshot })
  expect(more).toEqual([])
  expect(text).toContain(`CONNECTION LOST since ${clockText(since)}`)
  expect(text).toContain(`shows the state of ${clockText(snapshot.readAt)}`)
  expect(text).toContain('no broker could be reached: refused')
})

it('nothing is said while reads succeed; before the first one only why', () => {
  expect(lostText({ failure: null, failingSince: null, snapshot })).toEqual([])
  expect(lostText({ failure: 'refused', failingSince: since, snapshot: null })).toEqual(['refused'])
})
