import { expect, it } from 'vitest'
import { nextStepWithoutCandidate } from '../../../src/recovery/planning/next-step.js'
import { notRead } from '../scenario-evidence.js'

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
const context = { brokers: new Map([[6, 'down' as const]]) }

it('leaves the order of starts to status', () => {
  expect(nextStepWithoutCandidate(evidence, context, { forbidden: false, emptied: new Set() })).toBe(
    'start brokers 1 and 6 with their old disks, in the order that kafka-recovery status gives. If none of this is possible, its data is lost',
  )
})

it('warns against the start of a broker that was seen empty', () => {
  expect(nextStepWithoutCandidate(evidence, context, { forbidden: false, emptied: new Set([6]) })).toMatch(
    /^start broker 1 with its old disk, as kafka-recovery status says\. Do NOT start broker 6 yet/,
  )
})

it('advises no start while an alarm forbids it, nor a restart for a failed directory', () => {
  const failed = {
    ...evidence,
    state: { ...evidence.state, offlineReplicas: [1] },
    replicas: [notRead(6, 'down'), notRead(1, 'offlineLogDir')],
  }
  const brokers = new Map([[1, 'up' as const]])
  expect(nextStepWithoutCandidate(failed, { brokers }, { forbidden: true, emptied: new Set() })).toBe(
    'do what the ALARM says, and start no broker before',
  )
})
