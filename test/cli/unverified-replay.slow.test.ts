import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { checkedLine } from '../../src/election/journal/line.js'
import { JOURNAL_NAME } from '../../src/salvage/produce/produce-journal.js'
import { openSalvage } from '../../src/salvage/reading/open-salvage.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played, unwrapped } from './played.js'

test('offsets that a killed replay could not check reach the summary and every exit code', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  let step = ''
  await night.walk(async ({ id, kind }) => {
    step = id
    return kind !== 'produce'
  })
  const folder = join(night.folder, 'saved', ...(await readdir(join(night.folder, 'saved'))))
  // The simulator has no log cleaner; test/real-brokers/salvage-cleaner.test.ts has a real one cause this entry.
  const route = { clusterId: (await openSalvage(folder)).manifest.clusterId, from: 'orders-0', to: 'orders-0' }
  const facts = { kept: [], settled: [], closed: [], unverified: [{ epoch: 9, from: 7, to: 8 }] }
  const entry = { type: 'followed', route, ...facts }
  await writeFile(join(folder, JOURNAL_NAME), checkedLine({ seq: 0, format: 2, entry }))

  const reported = { exit: 1, stderr: expect.stringContaining('an application wrote at offsets 7 to 8') }
  expect(await night.run('recover', '--step', step, '--yes')).toMatchObject(reported)
  expect(await night.run('salvage', 'produce', folder, '--yes')).toMatchObject(reported)
  const { exit, stdout } = await night.run('recover', '--yes')
  expect([exit, unwrapped(stdout)]).toEqual([1, expect.stringMatching(/No step is left.* up to 2 keys of orders-0/)])

  vi.useFakeTimers({ now: Date.now() + 13 * 3_600_000, toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  expect((await night.run('recover', '--yes')).exit).toBe(0)
})
