import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo } from '../cli/one-partition.js'
import { played, unwrapped } from '../cli/played.js'

const RECOVER = ['recover', '--yes', '--accept', 'committedLoss,betterMissing,contested,unsavedDisk']

/** Broker 3 led t-0 last, and is down. Brokers 1 and 2 run. */
async function outage(logs: object) {
  const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 6, isr: [], elr: [3], lastKnownElr: [3] }
  const night = await played({
    clusterId: 'SIMULATED-second',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && { state: 'down', stopped: 'kill' }) })),
    topics: [{ name: 't', config: { 'retention.ms': '-1' }, partitions: [{ partition: 0, ...offline, logs }] }],
  })
  const text = async (...args: string[]) => unwrapped((await night.run(...args)).stdout)
  const json = async (...args: string[]) => JSON.parse((await night.run(...args, '--json')).stdout)
  return { ...night, text, json }
}

async function restartOfFollower({ run, simulator }: Awaited<ReturnType<typeof outage>>, broker: number) {
  await simulator.apply({ brokerDown: broker })
  await run('declare', '--broker', `${broker}`, '--disks', 'intact')
  await simulator.apply({ brokerUp: broker })
  await run(...RECOVER)
}

test('a disk that is read in a later incident settles the doubt, and each incident counts its own replay', async () => {
  const newer = (end: number) => logTo(end, { 0: 0, 5: 80 })
  const night = await outage({ 1: logTo(100), 2: newer(90), 3: newer(120) })
  const disk = join(night.folder, 'disk')
  await night.simulator.writeDisk(3, '/d', disk)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  expect((await night.json(...RECOVER)).totals).toMatchObject({ produced: 20, unknown: 1 })
  await restartOfFollower(night, 1)
  expect(await night.text('status')).toMatch(/From the earlier incident.* t-0 may have lost/)
  await night.run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', disk)
  expect((await night.json(...RECOVER)).totals).toMatchObject({ cut: 30, saved: 30, produced: 30 })
  expect(await night.text('status')).not.toContain('may have lost')
})

test('folders that are replayed one after the other add up', async () => {
  const newer = (end: number) => logTo(end, { 0: 0, 5: 80 })
  const night = await outage({ 1: logTo(100), 2: newer(90), 3: newer(120) })
  const disk = join(night.folder, 'disk')
  await night.simulator.writeDisk(3, '/d', disk)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  await night.run(...RECOVER, '--skip-replay', 't')
  await night.run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', disk)
  const { folders } = (await night.json(...RECOVER, '--skip-replay', 't')).totals.partitions[0]
  expect(folders).toHaveLength(2)
  for (const folder of folders) await night.run('salvage', 'produce', folder, '--yes')
  expect((await night.json('incident', 'show')).totals).toMatchObject({ saved: 50, produced: 50 })
})

test('the dry run of a later outage does not count a disk that was lost in an earlier one', async () => {
  const night = await outage({ 1: logTo(100), 2: logTo(90), 3: logTo(120) })
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  await night.run(...RECOVER)
  for (const broker of [2, 1]) {
    await night.simulator.apply({ brokerDown: broker })
    await night.run('declare', '--broker', `${broker}`, '--disks', 'intact')
  }
  expect(await night.text('recover', '--dry-run')).not.toContain('the data of broker 3 is lost')
})

test('the dry run says that an election brings deleted records back', async () => {
  const night = await outage({ 1: logTo(100), 2: logTo(90, { 0: 40 }, { logStartOffset: 40 }), 3: logTo(100) })
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  expect(await night.text('recover', '--dry-run')).toContain('Records of t-0 that seem to have been deleted are served')
})

test('an only replica that returns empty is not called damaged', async () => {
  const offline = { assignment: [3], leader: -1, leaderEpoch: 3, isr: [], elr: [3], lastKnownElr: [3] }
  const { run, simulator } = await played({
    clusterId: 'SIMULATED-unwritten',
    brokers: [1, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && { state: 'down', stopped: 'clean' }) })),
    topics: [{ name: 't', partitions: [{ partition: 0, ...offline, logs: { 3: { ...logTo(0), epochs: [] } } }] }],
  })
  await run('status')
  await simulator.apply({ brokerUp: 3 })
  await run('status')
  const shown = unwrapped((await run('incident', 'show')).stdout)
  expect(shown).toContain('so it was either never written or emptied')
  expect(shown).not.toMatch(/damaged|deleted records|: not read/)
})
