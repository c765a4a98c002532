import { expect, test } from 'vitest'
import { logTo, onePartition, RECOVER } from '../cli/one-partition.js'

test.each(['gone', 'emptied'])('the dry run counts what a reading saw on a disk that is now %s', async (disks) => {
  const state = { elr: [], lastKnownElr: [] }
  const night = await onePartition({ 1: logTo(100), 2: logTo(100), 3: logTo(107) }, { down: {}, state })
  await night.run('status')
  await night.simulator.apply({ brokerDown: { broker: 3, kill: true } })
  await night.run('declare', '--broker', '3', '--disks', disks)
  expect(await night.text('recover', '--dry-run')).toContain('Lost at least 7 offsets')
  expect(await night.text('plan', 't-0')).toContain('Truncates at least 7 offsets')
  await night.run(...RECOVER)
  expect((await night.json('incident', 'show')).partitions).toMatchObject([{ cut: 7 }])
})
