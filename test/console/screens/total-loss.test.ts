import { expect, it } from 'vitest'
import { lossOver } from '../../../src/assessment/drafts/topic-roll-up.js'
import { type GateHold, gateLines } from '../../../src/assessment/repair/gate.js'
import { lossCell, lossText } from '../../../src/console/screens/listing/partition-cells.js'
import { outcomeOfStart } from '../../../src/incident/detectors/if-started.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { groupCollector } from '../../../src/recovery/diagnosis/decision-groups.js'
import { diagnosedPartitions } from '../../recovery/diagnosed.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'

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
  const partition = diagnosedPartitions([offline(replicas)], CONTEXT)[0]!
  const collector = groupCollector(new Set())
  collector.add(partition)
  expect(lossCell(partition, undefined)).toBe(cell)
  expect(
    [lossOver([partition]), collector.groups().find(({ id }) => id === partition.group)!.loss!].map(lossText),
  ).toEqual([sum, sum])
})

it('starting the only holder with a new disk loses all, not 0', () => {
  for (const replicas of [[DOWN], [DOWN, log(2, 0, 0)]]) {
    expect(outcomeOfStart(offline(replicas), 1, 'new', CONTEXT).lost).toEqual({ kind: 'all', atLeast: 0, open: true })
  }
})

it('a write-off says that all records are given up, and which partition has no other copy', () => {
  const writtenOff = (['no', 'yes', 'unknown'] as const).map(
    (otherCopies, partition): GateHold => ({ topic: 'notes', partition, reason: 'named', namedIn: [], otherCopies }),
  )
  const gate = { open: true, holds: [], writtenOff, heldUnknown: false, blockers: [], noGoAhead: null }
  expect(gateLines(gate, 1).slice(1, 3)).toEqual([
    'ALL records of notes-0 are given up: the only copy is on the failed disk',
    expect.stringMatching(/^ALL records of notes-1 and notes-2 are given up: .* every other copy is deleted$/),
  ])
})
