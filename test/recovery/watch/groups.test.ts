import * as fc from 'fast-check'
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
    const ready = groups.ready ?? []
    const left = expected.filter(({ left: codes }) => codes.some((code) => code !== 'blocked'))
    expect(names(left).filter((one) => ready.includes(one))).toEqual([])
    expect(Object.values(groups).flat().sort()).toEqual(names(expected).sort())
  })
})

describe('a row of the list', () => {
  it('tells its step and its replicas', () => {
    const outage = outageOf([partition('orders', 31, 7, [7])], CONTEXT)
    expect(cellsOf(outage.partitions[0]!, outage)).toMatchObject({
      verdict: 'waits for broker 7',
      replicas: '7 down, 1, 2',
    })
  })

  it('says why it is not elected, unless it is ready', async () => {
    await fc.assert(
      fc.property(offlinePartitions(), ({ evidence, context }) => {
        const outage = outageOf([evidence], context)
        expect(/^elect\b/.test(cellsOf(outage.partitions[0]!, outage).verdict)).toBe('ready' in inGroups(outage))
      }),
    )
  })
})
