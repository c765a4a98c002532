import { expect, it } from 'vitest'
import { acknowledgementsOf } from '../../../src/assessment/plan/election-policy.js'
import { GRAVEST_WARNINGS, leadsEmpty, worstFirst } from '../../../src/assessment/plan/gravity.js'
import type { PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { isPlanned } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import { planningContext, replicaLog } from '../../recovery/scenario-evidence.js'

const CONTEXT = planningContext(
  new Map([
    [1, 'up'],
    [2, 'up'],
  ]),
)

function planned(topic: string, ends: readonly [number, number], more: object = {}, committed = 0): PlannedPartition {
  const log = (broker: number, end: number) =>
    replicaLog(broker, {
      logStartOffset: 0,
      logEndOffset: end,
      epochs: end === 0 ? [] : [[3, 0]],
      highWatermark: broker === 2 ? committed : 0,
    })
  const state = {
    topic,
    topicId: null,
    partition: 0,
    leader: null,
    leaderEpoch: 4,
    replicas: [1, 2],
    isr: [],
    elr: [],
    lastKnownElr: [],
    offlineReplicas: [],
    ...more,
  }
  const evidence = { state, replicas: [log(1, ends[0]), log(2, ends[1])], readAt: new Date(0) }
  const decided = planPartition(evidence, CONTEXT, { designatedLeader: 1, by: 'hand' })
  if (!isPlanned(decided)) throw new Error(decided.reason)
  return decided
}

it('a plan shows committed loss first, then empty leaders, missing better replicas, other losses', () => {
  const nothing = planned('a-nothing', [100, 100])
  const some = planned('b-some', [90, 100])
  const missing = planned('c-missing', [100, 100], { replicas: [1, 2, 7], elr: [7], offlineReplicas: [7] })
  const empty = planned('d-empty', [0, 0])
  // One committed record is enough.
  const committed = planned('e-committed', [90, 100], {}, 91)
  const topics = worstFirst([nothing, some, missing, empty, committed]).map(({ topic }) => topic)
  expect(topics).toEqual(['e-committed', 'd-empty', 'c-missing', 'b-some', 'a-nothing'])
  expect([empty, some].map(leadsEmpty)).toEqual([true, false])
})

it('the warnings of a partition name committed loss before a missing replica, as do the acknowledgements', () => {
  const both = planned('both', [90, 100], { replicas: [1, 2, 7], elr: [7], offlineReplicas: [7] }, 95)
  const named = both.warnings.map(({ code }) => code).filter((code) => GRAVEST_WARNINGS.includes(code))
  expect(named).toEqual(['committedLoss', 'betterMissing'])
  const acknowledged = acknowledgementsOf(both, { isRuledOut: () => false, tool: 'kafka-recovery' })
  expect(acknowledged).toEqual(['committedLoss', 'betterMissing'])
})
