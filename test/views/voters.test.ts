import { expect, test } from 'vitest'
import { formerControllerTexts, quorumSummary } from '../../src/views/voters.js'
import { snapshotOf } from '../assessment/repair/night.js'

test.each([
  [[1, 2], '2 of 2 vote, and node 1 leads; one failure ends the quorum'],
  [[1, 2, 3], '3 of 3 vote, and node 1 leads'],
])('the voters %j are summed up as "%s"', (ids, summary) => {
  const voters = ids.map((id) => ({ id, logEndOffset: 1, caughtUp: true }))
  const quorum = { leader: 1, highWatermark: 1, voters, observers: new Map() }
  expect(quorumSummary(snapshotOf({ quorum }))).toBe(summary)
})

test.each([
  [[101, 102], ['Controller 100 no longer votes']],
  [[101, 102, 103], []],
])('beside the voters %j, a controller that was taken out gets the advice %j', (ids, advice) => {
  const voters = ids.map((id) => ({ id, logEndOffset: 1, caughtUp: true }))
  const snapshot = snapshotOf({ quorum: { leader: 101, highWatermark: 1, voters, observers: new Map() } })
  const incident = { progress: { nodes: [{ id: 100, formerVoter: { listeners: [] } }] } }
  const texts = formerControllerTexts({ reading: { snapshot, isLive: true }, incident } as never)
  expect(texts.map((text) => text.split(',')[0])).toEqual(advice)
})
