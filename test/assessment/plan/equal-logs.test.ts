import { describe, expect, it } from 'vitest'
import { leadershipOf, NO_PLACEMENT, type Spread } from '../../../src/assessment/plan/equal-logs.js'
import { makePlan } from '../../../src/assessment/plan/make-plan.js'
import type { Placement, Plan, PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import { changedSince } from '../../../src/assessment/plan/stale.js'
import { FakeCluster } from '../../election/apply/fake-cluster.js'
import { offlinePartition } from '../../election/apply/recovery-bench.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'
import { planningContext } from '../../recovery/scenario-evidence.js'

const DOWN = 1
const CONTEXT = planningContext(new Map([1, 2, 3, 4, 5, 6].map((id) => [id, id === DOWN ? 'down' : 'up'] as const)))

/** Offline partitions with these assignments. Every log ends at 100, but that of `shorter`. */
function evidencesOf(assignments: readonly (readonly number[])[], shorter: number | null = null) {
  const log = (end: number) => ({ logStartOffset: 0, logEndOffset: end, epochs: [{ epoch: 4, startOffset: 0 }] })
  const partitions = assignments.map((replicas, partition) =>
    offlinePartition(partition, {
      replicas: [...replicas],
      elr: [],
      lastKnownElr: [],
      logs: new Map(replicas.map((broker) => [broker, log(broker === shorter ? 90 : 100)])),
    }),
  )
  const cluster = new FakeCluster(new VirtualClock(), new Set([2, 3, 4, 5, 6]), partitions, new Map(), 0)
  return partitions.map((partition) => cluster.evidenceOf({ ...partition, offlineReplicas: [DOWN] } as never))
}

function planned(evidences: ReturnType<typeof evidencesOf>, spread?: Partial<Spread>): Plan {
  const base = { leaders: new Map(), racks: new Map(), placement: NO_PLACEMENT }
  return makePlan({
    clusterId: 'fake',
    decided: evidences.map((evidence) => planPartition(evidence, CONTEXT)),
    context: CONTEXT,
    now: new Date(0),
    planId: 'plan',
    ...(spread === undefined ? {} : { spread: { ...base, ...spread } }),
  })
}

const leadersOf = ({ partitions }: Plan) => partitions.map(({ designatedLeader }) => designatedLeader)

function largestShare(plan: Plan): number {
  const leaders = leadersOf(plan)
  return Math.max(...[2, 3, 4, 5, 6].map((id) => leaders.filter((one) => one === id).length)) / leaders.length
}

describe('among equal logs', () => {
  it('a thousand partitions do not get one leader, whatever their assignments are', () => {
    const same = evidencesOf(Array.from({ length: 1_000 }, () => [1, 2, 3]))
    expect([largestShare(planned(same)), largestShare(planned(same, {}))]).toEqual([1, 0.5])
    const crowded = evidencesOf(Array.from({ length: 1_000 }, (_, index) => [1, index % 10 === 0 ? 3 : 2, 4, 5]))
    expect([largestShare(planned(crowded)), largestShare(planned(crowded, {}))]).toEqual([0.9, 0.3])
  })

  it('the preferred replica comes first, then the fewest leaders, those that lead already counted', () => {
    const evidences = evidencesOf([
      [2, 1, 3],
      [1, 2, 3],
      [1, 2, 3],
      [1, 3, 2],
    ])
    const plan = planned(evidences, { leaders: new Map([[2, 1]]) })
    expect(plan.partitions.map(({ designatedLeader, equalLogs }) => [designatedLeader, equalLogs?.reason])).toEqual([
      [2, 'preferredReplica'],
      [3, 'fewestLeaders'],
      [3, 'fewestLeaders'],
      [3, 'fewestLeaders'],
    ])
  })

  it.each<[Partial<Placement>, number, string]>([
    [{ preferBrokers: [4] }, 4, 'preferBroker'],
    [{ avoidBrokers: [2, 3] }, 4, 'avoidBroker'],
    [{ preferRacks: ['c'] }, 4, 'preferRack'],
    [{ preferBrokers: [9], avoidBrokers: [2, 3, 4] }, 2, 'fewestLeaders'],
  ])('%o: broker %i leads', (placement, leader, reason) => {
    const racks = new Map([2, 3, 4].map((id) => [id, id === 4 ? 'c' : 'a']))
    const plan = planned(evidencesOf([[1, 2, 3, 4]]), { racks, placement: { ...NO_PLACEMENT, ...placement } })
    expect(plan.partitions).toMatchObject([{ designatedLeader: leader, equalLogs: { reason } }])
  })

  it('a better log leads whatever is preferred', () => {
    const placement = { preferBrokers: [2], avoidBrokers: [3], preferRacks: [] }
    const [only] = planned(evidencesOf([[1, 2, 3]], 2), { placement, leaders: new Map([[3, 1_000]]) }).partitions
    expect(only?.designatedLeader).toBe(3)
    expect(only?.equalLogs).toBeUndefined()
  })

  it('a choice among equal logs gives way where another log turns out to be better', () => {
    const choice = { designatedLeader: 2, by: 'equalLogs' } as const
    const [equal] = evidencesOf([[1, 3, 2]])
    const [shorter] = evidencesOf([[1, 3, 2]], 2)
    expect(planPartition(equal!, CONTEXT, choice)).toMatchObject({ designatedLeader: 2, byHand: false })
    expect(planPartition(shorter!, CONTEXT, choice)).toMatchObject({ designatedLeader: 3, byHand: false })
  })

  it('what was planned stays: for a part of the partitions, and when it is read again before a write', () => {
    const evidences = evidencesOf(Array.from({ length: 9 }, () => [1, 2, 3, 4]))
    const whole = planned(evidences, {})
    const part = planned(evidences.slice(4), { before: whole.partitions, leaders: new Map([[4, 100]]) })
    expect(leadersOf(part)).toEqual(leadersOf(whole).slice(4))
    const changes = whole.partitions.map((one: PlannedPartition, index) =>
      changedSince(one, evidences[index]!, CONTEXT),
    )
    expect(changes).toEqual(changes.map(() => null))
  })
})

it('counts who leads now', () => {
  const partitions = [2, 2, 3, null, 'notOnListener'].map((leader) => ({ leader }))
  expect(leadershipOf({ partitions, brokers: [] } as never).leaders).toEqual(
    new Map([
      [2, 2],
      [3, 1],
    ]),
  )
})
