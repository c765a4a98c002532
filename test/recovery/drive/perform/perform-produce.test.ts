import { expect, onTestFinished, test, vi } from 'vitest'
import { ProducedBefore } from '../../../../src/salvage/produce/produce-journal.js'
import { ACCEPT, logTo, onePartition, RECOVER } from '../../../cli/one-partition.js'

test('a recovery whose saved records have expired finishes, counts them, and can still send them', async () => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const logs = { 1: logTo(120, { 0: 0 }, { lastTimestamp: Date.now() - 3_600_000 }), 2: newer, 3: newer }
  const { run, json } = await onePartition(logs, { config: { 'retention.ms': '60000' } })
  await run('declare', '--broker', '3', '--disks', 'gone')
  expect(await run(...RECOVER)).toMatchObject({
    exit: 0,
    stdout: expect.stringContaining('Expired: 20 offsets of t-0'),
  })
  const { folders, totals } = await json('incident', 'show')
  expect(totals).toMatchObject({ saved: 20, produced: 0 })

  expect(await run('salvage', 'produce', ...folders, '--include-deleted', '--yes')).toMatchObject({ exit: 0 })
  const [{ produced, expired }] = (await json('incident', 'show')).partitions
  expect([produced, expired]).toEqual([20, undefined])
})

test('of two replays that send the same batch at the same moment, only one reports it as its own', async () => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const { run, runAsColleague, beforeEachRequest } = await onePartition({ 1: logTo(120), 2: newer, 3: newer })
  for (const operator of [run, runAsColleague]) {
    await operator('declare', '--broker', '3', '--disks', 'gone')
    await operator('recover', '--step', 'save', '--yes')
  }
  await run('recover', '--step', 'elect', '--yes', ...ACCEPT)
  let colleague: ReturnType<typeof run> | undefined
  beforeEachRequest(async (api) => {
    if (api !== 'Produce' || colleague !== undefined) return
    colleague = runAsColleague(...RECOVER)
    await colleague
  })
  expect((await run(...RECOVER)).stdout).toContain('Replayed 0 records; another run has replayed 20 meanwhile.')
  expect((await colleague)?.stdout).toContain('Replayed 20 records.')
})

test('an unattended replay is planned once, although the cluster is read again before it', async () => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const { run } = await onePartition({ 1: logTo(120), 2: newer, 3: newer })
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run('recover', '--step', 'save', '--yes')
  await run('recover', '--step', 'elect', '--yes', ...ACCEPT)
  const journalReads = vi.spyOn(ProducedBefore, 'read')
  onTestFinished(() => journalReads.mockRestore())
  expect((await run('recover', '--step', 'produce', '--yes')).stdout).toContain('Replayed 20 records.')
  // Each plan reads the folder's journal, and the run reads it again under the lock.
  expect(journalReads).toHaveBeenCalledTimes(2)
})
