import {
  NO_PROGRESS,
  type Progress,
  type StepSummary,
  type WatchedPartition,
} from '../../src/incident/state/progress.js'

export const BEGAN = new Date('2026-03-01T02:00:00Z')

export const minutesIn = (minutes: number): Date => new Date(BEGAN.getTime() + minutes * 60_000)

export const START_STEP: StepSummary = {
  id: 'start-2',
  kind: 'start',
  title: 'Start broker 2',
  reason: 'It holds the longest log.',
  broker: 2,
  partitions: [{ topic: 'orders', partition: 0 }],
}

/** A partition of which 10 offsets were cut, 6 of them saved, and 4 records produced again. */
export function watchedPartition(topic: string, changes: Partial<WatchedPartition> = {}): WatchedPartition {
  const name = { topic, partition: 0 }
  return {
    ...name,
    state: {
      ...name,
      topicId: 'id',
      leader: 1,
      leaderEpoch: 6,
      replicas: [1, 2],
      isr: [1],
      elr: null,
      lastKnownElr: [],
      offlineReplicas: [2],
    },
    logs: [
      {
        log: {
          kind: 'read',
          broker: 2,
          logStartOffset: 0,
          logEndOffset: 20,
          lastWrittenEpoch: { kind: 'epoch', epoch: 4 },
          epochs: [{ epoch: 4, startOffset: 0 }],
          epochCoverage: 'whole',
          highWatermark: null,
          sizeBytes: 2000,
          logDir: '/data',
        },
        leaderEpoch: 5,
        source: 'broker',
        isGrowing: true,
      },
    ],
    held: [{ from: 0, to: 19, epoch: 4 }],
    cut: [{ from: 10, to: 19, epoch: 4 }],
    saved: [{ folder: '/salvages/first', leaderEpoch: 5, ranges: [{ from: 10, to: 15, epoch: 4 }] }],
    givenUp: [],
    produced: [{ from: 10, to: 13, epoch: 4 }],
    producedRecords: 4,
    unknownLosses: [],
    ...changes,
  }
}

/** An open incident with every part filled. */
export const SAMPLE_PROGRESS: Progress = {
  ...NO_PROGRESS,
  id: BEGAN.toISOString(),
  servers: ['127.0.0.1:1'],
  brokers: [{ id: 2, host: null, port: null, rack: null, state: 'down', error: null }],
  failedDirs: [{ broker: 2, path: '/data', partitions: ['orders-0'] }],
  partitions: [watchedPartition('orders')],
  disks: [{ broker: 2, read: ['/mnt/2'], isGivenUp: false }],
  nodes: [
    { id: 3, isUnread: true },
    { id: 4, silentSince: minutesIn(1) },
  ],
  settings: [{ topic: 'orders', before: true }],
  asked: { step: START_STEP, at: minutesIn(5) },
  timeline: [
    { at: BEGAN, text: 'Broker 2 is down.', step: null },
    { at: minutesIn(10), text: 'Started broker 2.', step: { ...START_STEP, result: 'done' } },
  ],
}
