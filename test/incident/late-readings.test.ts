import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Assessment } from '../../src/assessment/assessment.js'
import { withSession } from '../../src/cli/tasks/session.js'
import type { Reading } from '../../src/incident/state/reading.js'
import { update } from '../../src/incident/update.js'
import { contextOf } from '../cli/in-process.js'
import { played } from '../cli/played.js'

// The console and a command read the cluster side by side, and either can be the first to record its reading.

test('readings of a growing leader show no loss in any order, but a shorter log in a later epoch does', async () => {
  const log = { logDir: '/a', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }
  const { simulator } = await played({
    clusterId: 'SIMULATED-late-readings',
    brokers: [
      { id: 1, logDirs: ['/a'] },
      { id: 2, logDirs: ['/a'], state: 'down' },
    ],
    topics: [
      {
        name: 't',
        config: { 'min.insync.replicas': '1' },
        partitions: [{ partition: 0, assignment: [1, 2], leader: 1, isr: [1], logs: { 1: log, 2: log } }],
      },
    ],
  })
  const read: Assessment[] = []
  await withSession(
    contextOf('kafka-recovery', false, [], []),
    { bootstrapServer: simulator.bootstrapServers },
    async (session) => {
      while (read.push((await session.read()).assessment) < 4)
        await simulator.apply({ appendRecords: { topic: 't', partition: 0, records: 5 } })
    },
  )
  const { incident, reading: first } = read[0]!
  const hasShrunkAfter = (readings: readonly Reading[]) =>
    readings
      .reduce((known, reading) => update(known, { type: 'observed', reading, servers: [], at: new Date() }), incident)
      .progress.partitions.some(({ logs }) => logs.some(({ hasShrunk }) => hasShrunk))
  const partitions = first.snapshot.partitions.map((state) => ({ ...state, leaderEpoch: state.leaderEpoch + 2 }))
  const afterRestart = { ...first, snapshot: { ...first.snapshot, partitions } }
  await fc.assert(
    fc.property(fc.shuffledSubarray([0, 1, 2, 3], { minLength: 2 }), (order) => {
      const readings = order.map((index) => read[index]!.reading)
      expect([hasShrunkAfter(readings), hasShrunkAfter([...readings, afterRestart])]).toEqual([false, true])
    }),
  )
})
