import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { cellsOf } from '../../views/partition-cells.js'
import { offlinePartitions } from '../evidences.js'
import { notRead, planningContext, replicaLog, scenarioCase, scenarioNames } from '../scenario-evidence.js'
import { inGroups, outageOf } from './outage-of.js'

const CONTEXT = planningContext(
  new Map([
    [1, 'up'],
    [2, 'up'],
    [7, 'down'],
  ]),
)

function partition(topic: string, number: number, lastEpoch: number, elr: readonly number[]): PartitionEvidence {
  return {
    state: {
      topic,
      topicId: null,
      partition: number,
      leader: null,
      leaderEpoch: 9,
      replicas: [7, 1, 2],
      isr: [],
      elr,
      lastKnownElr: elr,
      offlineReplicas: [7],
    },
    replicas: [
      notRead(7, 'down'),
      replicaLog(1, { logStartOffset: 0, logEndOffset: 100, epochs: [[lastEpoch, 0]] }),
      replicaLog(2, { logStartOffset: 0, logEndOffset: 90, epochs: [[lastEpoch, 0]] }),
    ],
    readAt: new Date(0),
  }
}

const names = (partitions: readonly { topic: string; partition: number }[]) => partitions.map(partitionName)

describe('the groups', () => {
  it.each(scenarioNames())('never call a partition of %s ready that a plan leaves to the operator', (name) => {
    const { evidences, context, expected } = scenarioCase(name)
    const groups = inGroups(outageOf(evidences, context))
    const ready = groups.A ?? []
    const left = expected.filter(({ left: codes }) => codes.some((code) => code !== 'blocked'))
    expect(names(left).filter((one) => ready.includes(one))).toEqual([])
    expect(Object.values(groups).flat().sort()).toEqual(names(expected).sort())
  })
})

describe('a row of the list', () => {
  it('tells its step, its replicas, the best log read, and what is lost at least', () => {
    const [one] = outageOf([partition('orders', 31, 7, [7])], CONTEXT).partitions
    expect(cellsOf(one!)).toMatchObject({
      verdict: 'waits for broker 7',
      replicas: '7 down, 1, 2',
      best: '1, ends at 100',
      loss: '0 + ?',
    })
  })

  it('never has a bare number for a loss while a replica is unread, and says why unless it is ready', () => {
    fc.assert(
      fc.property(offlinePartitions(), ({ evidence, context }) => {
        const one = outageOf([evidence], context).partitions[0]!
        if (evidence.replicas.some(({ kind }) => kind !== 'read')) expect(one.loss?.known ?? null).toBeNull()
        expect(one.loss === null).toBe(one.best === null)
        expect(/^elect\b/.test(cellsOf(one).verdict)).toBe(one.group === 'A')
      }),
    )
  })
})
