import { expect, it } from 'vitest'
import { interruptedRuns } from '../../../src/recovery/history/interrupted-runs.js'
import type { EarlierRun } from '../../../src/recovery/history/list-runs.js'
import { interruptedSince } from '../../../src/recovery/history/read-history.js'
import { type End, journalsAfter } from './journals.js'

async function listed(end: End, reportedAt?: string) {
  const { storage, processes } = await journalsAfter(end)
  const runs = reportedAt === undefined ? [] : [{ planId: 'plan', endedAt: new Date(reportedAt) } as EarlierRun]
  return interruptedRuns(storage, processes, runs)
}

const interrupted = [expect.objectContaining({ clusterId: 'c', planId: 'plan', partitions: 1, salvage: '/saved' })]

it('lists an election that was killed, also once its orders were restored', async () => {
  expect(await listed('killed')).toEqual(interrupted)
  expect(await listed('restored')).toEqual(interrupted)
  // The same plan was elected again afterwards.
  expect(await listed('restored', '2026-01-01T09:00:00Z')).toEqual(interrupted)
})

it('lists none that runs, has finished, or gave up and kept a report', async () => {
  expect(await listed('running')).toEqual([])
  expect(await listed('finished')).toEqual([])
  expect(await listed('restored', '2026-01-01T00:01:30Z')).toEqual([])
})

it('knows whether an election was killed after the newest report', async () => {
  const journals = await journalsAfter('killed')
  expect(await interruptedSince(journals, new Date('2025-12-31'))).toEqual({ interrupted, problem: null })
  expect(await interruptedSince(journals, new Date('2026-01-02'))).toEqual({ interrupted: [], problem: null })
})
