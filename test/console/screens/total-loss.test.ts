import { expect, it } from 'vitest'
import { checkStarts } from '../../../src/assessment/comparison/starts.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { lossText } from '../../../src/lib/text/wording.js'
import { lossOver } from '../../../src/recovery/watch/outage.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'
import { outageOf } from '../../recovery/watch/outage-of.js'
import { cellsOf } from '../../views/partition-cells.js'

const CONTEXT: PlanningContext = {
  ...planningContext(new Map([1, 2, 3].map((id) => [id, id === 1 ? 'down' : 'up']))),
  accepted: new Set(['empty']),
}
const DOWN = notRead(1, 'down')

function log(broker: number, logStartOffset: number, logEndOffset: number): PartitionEvidence['replicas'][number] {
  const epochs: [number, number][] = logStartOffset === logEndOffset ? [] : [[0, logStartOffset]]
  return replicaLog(broker, { logStartOffset, logEndOffset, epochs, highWatermark: logEndOffset })
}

/** The first replica led last. */
function offline(replicas: PartitionEvidence['replicas']): PartitionEvidence {
  const brokers = replicas.map(({ broker }) => broker)
  const roles = {
    isr: [],
    elr: [],
    lastKnownElr: brokers.slice(0, 1),
    offlineReplicas: brokers.filter((id) => id === 1),
  }
  const state = {
    topic: 'notes',
    topicId: 'id',
    partition: 0,
    leader: null,
    leaderEpoch: 4,
    replicas: brokers,
    ...roles,
  }
  return { state, replicas, readAt: new Date(0) }
}

it.each([
  ['an empty log beside an unread one', 'ALL', 'ALL in 1', [DOWN, log(2, 0, 0)]],
  ['an expired log beside an unread one', 'ALL', 'ALL in 1', [DOWN, log(2, 7, 7)]],
  ['a single replica on a new disk', 'ALL', 'ALL in 1', [log(2, 0, 0)]],
  ['a log with records beside an unread one', '0 + ?', '0 + ?', [DOWN, log(2, 0, 7)]],
  ['one of two expired logs', '0', '0', [log(2, 7, 7), log(3, 7, 7)]],
])('electing %s shows the loss as %s, and its sums as %s', (_, cell, sum, replicas) => {
  const { partitions, groups } = outageOf([offline(replicas)], CONTEXT)
  const partition = partitions[0]!
  expect(cellsOf(partition).loss).toBe(cell)
  const sums = [lossOver(partitions), groups.find(({ id }) => id === partition.group)!.loss]
  expect(sums.map((loss) => lossText(loss!, 'cell'))).toEqual([sum, sum])
})

it('Compare forbids starting the only holder with a new disk', () => {
  for (const replicas of [[DOWN], [DOWN, log(2, 0, 0)]]) {
    const { assessment, partitions } = outageOf([offline(replicas)], CONTEXT)
    expect(checkStarts(assessment!, partitions[0]!)).toEqual([
      { broker: 1, disk: 'old', objections: [] },
      {
        broker: 1,
        disk: 'new',
        objections: expect.arrayContaining([expect.stringContaining('the only copy of notes-0')]),
      },
    ])
  }
})
