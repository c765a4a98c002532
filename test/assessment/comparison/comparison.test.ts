import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { comparePartition } from '../../../src/assessment/comparison/comparison.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { offlinePartitions } from '../../recovery/evidences.js'
import { notRead, planningContext, replicaLog, scenarioCase, scenarioNames } from '../../recovery/scenario-evidence.js'

/** One partition: 8 is down and led last, 2 and 3 were read. */
const SKETCH: PartitionEvidence = {
  state: {
    topic: 'orders-eu',
    topicId: null,
    partition: 12,
    leader: null,
    leaderEpoch: 8,
    replicas: [2, 3, 8, 9],
    isr: [],
    elr: [],
    lastKnownElr: [8],
    offlineReplicas: [8, 9],
  },
  replicas: [
    replicaLog(2, {
      logStartOffset: 0,
      logEndOffset: 1_204_331,
      epochs: [
        [5, 0],
        [7, 1_199_870],
      ],
    }),
    replicaLog(3, {
      logStartOffset: 0,
      logEndOffset: 1_200_231,
      epochs: [
        [5, 0],
        [6, 1_199_870],
      ],
    }),
    notRead(8, 'down'),
    notRead(9, 'down'),
  ],
  readAt: new Date(0),
}
const CONTEXT = planningContext(
  new Map([
    [2, 'up'],
    [3, 'up'],
    [8, 'down'],
    [9, 'down'],
  ]),
)
const BROKERS = [
  { id: 8, host: 'kafka-8.eu-c1', port: 9092, rack: 'c', state: 'down' as const, error: null },
  { id: 2, host: 'kafka-2.eu-a1', port: 9092, rack: 'a', state: 'up' as const, error: null },
]

describe('one partition side by side', () => {
  it('is as the sketch shows it', () => {
    const compared = comparePartition(SKETCH, CONTEXT, { brokers: BROKERS })
    expect(
      compared.replicas.map(({ broker, host, rank, ledLast, isAwaited }) => [broker, host, rank, ledLast, isAwaited]),
    ).toEqual([
      [8, 'kafka-8.eu-c1', null, true, true],
      [2, 'kafka-2.eu-a1', 1, false, false],
      [3, null, 2, false, false],
      [9, null, null, false, false],
    ])
    expect(compared.parting).toEqual({ at: 1_199_870, sameFrom: 0, compared: [2, 3] })
    expect(compared.candidates.map(({ broker, loss }) => [broker, loss])).toEqual([
      [
        2,
        {
          known: null,
          atLeast: 361,
          perReplica: [{ broker: 3, offsets: 361, ranges: [{ from: 1_199_870, to: 1_200_230, epoch: 6 }] }],
        },
      ],
      [
        3,
        {
          known: null,
          atLeast: 4_461,
          perReplica: [{ broker: 2, offsets: 4_461, ranges: [{ from: 1_199_870, to: 1_204_330, epoch: 7 }] }],
        },
      ],
    ])
    expect(compared.kafkaTakes).toEqual({ kind: 'broker', broker: 2, by: 'order' })
    expect([compared.chosen, comparePartition(SKETCH, CONTEXT, { brokers: [], choice: 3 }).chosen]).toEqual([2, 3])
  })

  it('finds no difference where nothing parts', () => {
    const [first] = SKETCH.replicas
    const same = { ...SKETCH, replicas: [first!, { ...first!, broker: 3 }, ...SKETCH.replicas.slice(2)] }
    const compared = comparePartition(same, CONTEXT, { brokers: [] })
    expect(compared.parting).toEqual({ at: 1_204_331, sameFrom: 0, compared: [2, 3] })
    expect(compared.differing).toEqual([])
  })

  it.each(scenarioNames())('agrees with the right outcomes of %s', (name) => {
    const { evidences, context, expected } = scenarioCase(name)
    for (const outcome of expected) {
      const evidence = evidences.find(
        ({ state }) => state.topic === outcome.topic && state.partition === outcome.partition,
      )
      const compared = comparePartition(evidence!, context, { brokers: [] })
      expect(compared.candidates.map(({ broker }) => broker)).toEqual(outcome.order)
      const [first] = compared.candidates
      if (first !== undefined && outcome.lossAtLeast !== null && outcome.designatedLeader !== null) {
        expect(first.loss).toMatchObject({ atLeast: outcome.lossAtLeast, known: outcome.lossKnown })
      }
      const takes = compared.kafkaTakes.kind === 'broker' ? compared.kafkaTakes.broker : null
      expect(takes).toBe(outcome.kafkaWouldElect)
    }
  })

  it('works for any partition: every replica once, every candidate as planned by hand, losses before any choice', async () => {
    await fc.assert(
      fc.property(offlinePartitions(), ({ evidence, context }) => {
        const compared = comparePartition(evidence, context, { brokers: [] })
        const { replicas } = evidence.state
        expect(compared.replicas.map(({ broker }) => broker).sort()).toEqual([...replicas].sort())
        const ranks = compared.replicas.flatMap(({ rank }) => rank ?? [])
        expect(ranks).toEqual(ranks.map((_, index) => index + 1))
        for (const { broker, decided, loss } of compared.candidates) {
          expect(decided).toEqual(planPartition(evidence, context, { designatedLeader: broker, by: 'hand' }))
          if (compared.replicas.some(({ log }) => log === null)) expect(loss.known).toBeNull()
        }
      }),
    )
  })
})
