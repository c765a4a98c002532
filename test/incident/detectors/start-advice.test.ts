import { describe, expect, it } from 'vitest'
import { startAdvice } from '../../../src/cli/json/start-advice.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { notRead, planningContext, replicaLog, scenarioCase } from '../../recovery/scenario-evidence.js'

const CONTEXT = planningContext(
  new Map([
    [1, 'up'],
    [7, 'down'],
    [8, 'down'],
    [9, 'fenced'],
  ]),
)
const log = (broker: number, end: number) =>
  replicaLog(broker, { logStartOffset: 0, logEndOffset: end, epochs: end === 0 ? [] : [[2, 0]] })

function partition(
  number: number,
  replicas: readonly number[],
  roles: Pick<PartitionState, 'isr' | 'elr' | 'lastKnownElr'>,
  end = 50,
): PartitionEvidence {
  return {
    state: {
      topic: 'orders',
      topicId: null,
      partition: number,
      leader: null,
      leaderEpoch: 4,
      replicas,
      offlineReplicas: replicas.filter((broker) => broker !== 1),
      ...roles,
    },
    replicas: replicas.map((broker) =>
      broker === 1 ? log(1, end) : notRead(broker, broker === 9 ? 'fenced' : 'down'),
    ),
    readAt: new Date(0),
  }
}
const named = (...numbers: number[]) => numbers.map((number) => ({ topic: 'orders', partition: number }))

describe('what the start of a broker does', () => {
  it('is whoever led last and brings back most; others once, or before', () => {
    const advice = startAdvice(
      [
        partition(0, [8, 1], { isr: [8], elr: null, lastKnownElr: null }),
        partition(1, [8, 1], { isr: [], elr: [8], lastKnownElr: [8] }),
        // Both killed: 7 leads only when 8 has come back, too.
        partition(2, [7, 8, 1], { isr: [], elr: [7, 8], lastKnownElr: [7] }),
        partition(3, [7, 1], { isr: [], elr: [7], lastKnownElr: [7] }),
        partition(4, [9, 7, 1], { isr: [], elr: [9, 7], lastKnownElr: [7] }),
      ],
      CONTEXT,
    )
    expect(advice.map(({ broker, state }) => [broker, state])).toEqual([
      [7, 'down'],
      [8, 'down'],
      [9, 'fenced'],
    ])
    const [seven, eight, nine] = advice
    expect(seven).toMatchObject({ bringsBack: named(2, 3, 4), before: [], harms: [] })
    expect(eight).toMatchObject({ bringsBack: named(0, 1), before: [{ broker: 7, partitions: 1 }] })
    expect(nine).toMatchObject({ bringsBack: [], before: [{ broker: 7, partitions: 1 }] })
  })

  it('has no broker wait for one that is not to be started', () => {
    const both = [partition(2, [7, 8, 1], { isr: [], elr: [7, 8], lastKnownElr: [7] })]
    const eight = (notToStart: readonly number[]) =>
      startAdvice(both, CONTEXT, new Set(notToStart)).find(({ broker }) => broker === 8)
    expect(eight([])).toMatchObject({ before: [{ broker: 7, partitions: 1 }] })
    expect(eight([7])).toMatchObject({ before: [] })
  })

  it('says where one is only of use once another is up', () => {
    // The ELR names 8 alone, but 7 led last: 8 must come back and leave the ELR.
    const state = { isr: [], elr: [8], lastKnownElr: [7] }
    const seven = startAdvice([partition(0, [7, 8, 1], state)], CONTEXT).find(({ broker }) => broker === 7)
    expect(seven).toMatchObject({ bringsBack: [], once: [{ broker: 8, partitions: 1 }] })
  })

  it('says what an emptied disk would wipe, unless nobody else can hold anything', () => {
    const roles = { isr: [8], elr: null, lastKnownElr: null }
    const [eight] = startAdvice([partition(0, [8, 1], roles), partition(1, [8, 1], roles, 0)], CONTEXT)
    expect(eight?.emptiedWipes).toEqual(named(0))
  })

  it('warns of a start that wakes state Z', () => {
    const { evidences, context } = scenarioCase('dead-elr-member-holds-the-designation')
    const [two] = startAdvice(evidences, context)
    expect(two).toMatchObject({ broker: 2, harms: [{ topic: 'bar', partition: 0 }] })

    const quiet = partition(5, [8, 1], { isr: [8], elr: null, lastKnownElr: null })
    const emptiedLeader = {
      ...partition(6, [1, 7], { isr: [], elr: [], lastKnownElr: [1] }, 0),
      replicas: [log(1, 0), notRead(7, 'down')],
    }
    const advice = startAdvice([emptiedLeader, quiet], CONTEXT)
    expect(advice).toMatchObject([
      { broker: 7, harms: [{ topic: 'orders', partition: 6 }] },
      { broker: 8, harms: [] },
    ])
  })

  it('says which log it may cut where the last leader is up: elected first, it keeps all that it has', () => {
    const state = { isr: [], elr: [7], lastKnownElr: [1] }
    const [seven] = startAdvice([partition(0, [7, 1], state), partition(1, [7, 1], state, 0)], CONTEXT)
    expect(seven).toMatchObject({ bringsBack: named(0, 1), cuts: [{ broker: 1, partitions: 1 }], harms: [] })
  })

  it('is empty where no broker is missing', () => {
    const { evidences, context } = scenarioCase('never-written')
    expect(startAdvice(evidences, context)).toEqual([])
  })
})
