import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { MaybeWiped } from '../../../src/assessment/repair/affected-partitions.js'
import type { RecoveryReport } from '../../../src/election/apply/outcome.js'
import { reportToJson } from '../../../src/election/files/report-json.js'
import { electedKnowingly } from '../../../src/recovery/read/read-directories.js'
import { partition } from '../../assessment/repair/night.js'

// Proves that only what a report of this machine explains is taken out of a warning that a log was wiped.

/** Broker 2 was elected with 800 offsets, where 900 had been seen. */
const report: RecoveryReport = {
  clusterId: 'c',
  outcome: [
    {
      topic: 'orders',
      partition: 0,
      result: 'elected',
      code: null,
      error: null,
      leader: 2,
      designatedLeader: 2,
      attempts: 1,
      loss: { predicted: 100, committed: 0, measured: 100 },
      leaderLog: { topicId: 'id', logStartOffset: 0, logEndOffset: 800, epochs: [], epochCoverage: 'whole' },
    },
  ],
  summary: { elected: 1 },
  durationMs: 1,
  requests: 1,
  ordersLeft: [],
  ordersReplaced: [],
  openJournal: null,
}
const leads = partition({ leader: 2, leaderEpoch: 6, isr: [2, 3], elr: [], lastKnownElr: [] })
const shorter: MaybeWiped = {
  topic: 'orders',
  partition: 0,
  kind: 'shorter',
  leader: 2,
  leaderEpoch: 6,
  logEndOffset: 800,
  seenEndOffset: 900,
  hadRecords: true,
  copiesAway: [1],
}

test.each([
  ['the log that was elected', {}, {}, true],
  ['that log, with records written since', { logEndOffset: 850 }, {}, true],
  ['a log that is shorter than the elected one', { logEndOffset: 799 }, {}, false],
  ['an empty log', { kind: 'empty', logEndOffset: 0 }, {}, false],
  ['the log of others, without the elected replica', { leader: 3 }, { leader: 3, isr: [3] }, false],
  ['a topic that was created again', {}, { topicId: 'another' }, false],
] as const)('%s', async (_, wiped, state, isExplained) => {
  const folder = await mkdtemp(join(tmpdir(), 'elected-knowingly-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const path = join(folder, 'report.json')
  await writeFile(path, JSON.stringify(reportToJson(report)))
  const { topic, partition: number, topicId } = leads
  const disks = [path, join(folder, 'gone.json'), null].map((of) => ({
    broker: 1,
    report: of,
    partitions: [{ topic, partition: number, topicId, leaderEpoch: 5 }],
  }))
  const explained = await electedKnowingly([{ ...shorter, ...wiped }], disks, [{ ...leads, ...state }])
  expect([...explained]).toEqual(isExplained ? ['orders-0'] : [])
})
