import { expect, it } from 'vitest'
import { nextWithoutCandidate } from '../../../src/assessment/plan/no-candidate.js'
import { notRead } from '../../recovery/scenario-evidence.js'

const evidence = {
  state: {
    topic: 'clicks',
    topicId: null,
    partition: 0,
    leader: null,
    leaderEpoch: 4,
    replicas: [6, 1],
    isr: [],
    elr: [],
    lastKnownElr: [6],
    offlineReplicas: [],
  },
  replicas: [notRead(6, 'down'), notRead(1, 'down')],
  readAt: new Date(0),
}

it('leaves every start to the steps', () => {
  expect(nextWithoutCandidate(evidence)).toBe('follow the steps of kafka-recovery status')
})

it('names the option that gives a late broker more time', () => {
  expect(nextWithoutCandidate({ ...evidence, replicas: [notRead(6, 'down'), notRead(1, 'late')] })).toBe(
    'read again with a longer --recovery-duration-ms',
  )
})
