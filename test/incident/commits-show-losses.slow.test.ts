import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo, RECOVER } from '../cli/one-partition.js'
import { type Played, played, unwrapped } from '../cli/played.js'

const OFFSETS = {
  name: '__consumer_offsets',
  partitions: [{ partition: 0, assignment: [1], leader: 1, leaderEpoch: 0, isr: [1], logs: { 1: logTo(1) } }],
}

/** The only replica of t-0 was killed, and its disk has offsets 0-9. A group has committed `offset`. */
function killedWithCommit(offset: number, leaderEpoch: number | undefined): Promise<Played> {
  const offline = { assignment: [3], leader: -1, leaderEpoch: 1, isr: [], elr: [3], lastKnownElr: [3] }
  return played({
    clusterId: 'SIMULATED-commits',
    brokers: [
      { id: 1, logDirs: ['/d'] },
      { id: 3, logDirs: ['/d'], state: 'down', stopped: 'kill' },
    ],
    topics: [{ name: 't', partitions: [{ partition: 0, ...offline, logs: { 3: logTo(10) } }] }, OFFSETS],
    groups: [{ id: 'reader', offsets: [{ topic: 't', partition: 0, offset, leaderEpoch }] }],
  })
}

async function statusAfterStart(offset: number, leaderEpoch: number | undefined): Promise<string> {
  const { run, simulator } = await killedWithCommit(offset, leaderEpoch)
  await run('declare', '--broker', '3', '--disks', 'intact')
  await run('recover', '--dry-run')
  await simulator.apply({ brokerUp: 3 })
  await run(...RECOVER)
  return unwrapped((await run('status')).stdout)
}

test.each([0, undefined])('a commit beyond the returned log is a doubt, with leader epoch %s', async (leaderEpoch) => {
  const status = await statusAfterStart(31, leaderEpoch)
  expect(status).toContain('t-0 may have lost records')
  expect(status).toContain('Missing: 21 offsets of t-0, which a consumer group had consumed')
  expect(status).toContain('all is well apart from that loss:')
})

test('a group that no one has moved shows no second loss at the next outage, and is listed once', async () => {
  const { run, simulator } = await killedWithCommit(31, undefined)
  for (const isSecond of [false, true]) {
    if (isSecond) await simulator.apply({ brokerDown: 3 })
    await run('declare', '--broker', '3', '--disks', 'intact')
    await run('recover', '--dry-run')
    await simulator.apply({ brokerUp: 3 })
    await run('recover', '--step', 'rewind', '--skip')
    const { totals, outcome } = JSON.parse((await run('incident', 'show', '--json')).stdout)
    expect(outcome).toBe(isSecond ? 'recovered' : 'lost')
    expect(unwrapped((await run('status')).stdout).match(/Missing: 21 offsets/g)).toHaveLength(1)
    expect([totals.unknown, totals.consumers.groups.length]).toEqual([isSecond ? 0 : 1, 1])
  }
  expect(unwrapped((await run('status')).stdout)).toContain('recover --rewind-consumers')
})

test('a commit at the end of the returned log is no doubt', async () => {
  expect(await statusAfterStart(10, 0)).toContain('all is well:')
})

test.each([
  ['a commit', { offset: 31, followerEnd: 10 }, true],
  ['a follower', { offset: 10, followerEnd: 31 }, true],
  ['nothing', { offset: 10, followerEnd: 10 }, false],
])('if %s shows that a broker lost the end of one log, its only replicas are in doubt', async (_, ends, isDoubted) => {
  const offline = { partition: 0, leader: -1, leaderEpoch: 1, isr: [], elr: [3], lastKnownElr: [3] }
  const { run, simulator } = await played({
    clusterId: 'SIMULATED-unwitnessed',
    brokers: [
      { id: 1, logDirs: ['/d'] },
      { id: 3, logDirs: ['/d'], state: 'down', stopped: 'kill' },
    ],
    topics: [
      {
        name: 't',
        partitions: [{ ...offline, assignment: [3, 1], logs: { 3: logTo(10), 1: logTo(ends.followerEnd) } }],
      },
      { name: 'only', partitions: [{ ...offline, assignment: [3], logs: { 3: logTo(10) } }] },
      OFFSETS,
    ],
    groups: [{ id: 'reader', offsets: [{ topic: 't', partition: 0, offset: ends.offset, leaderEpoch: 0 }] }],
  })
  await run('declare', '--broker', '3', '--disks', 'intact')
  await run('recover', '--dry-run')
  await simulator.apply({ brokerUp: 3 })
  await run(...RECOVER)
  const { stdout } = await run('incident', 'show')
  expect(/^only-0 +unknown /m.test(stdout), stdout).toBe(isDoubted)
  expect(unwrapped(stdout).includes('the log on broker 3 may be shortened'), stdout).toBe(isDoubted)
})

test('before a readable disk is read, a dry run gives neither a loss nor a number of repeated records', async () => {
  const { simulator, folder, run } = await killedWithCommit(5, 0)
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', join(folder, 'disk'))
  const { dryRun } = JSON.parse((await run('recover', '--dry-run', '--json')).stdout)
  expect(dryRun).toMatchObject({ lostEntirely: [], unknown: [{ topic: 't' }] })
  const shown = unwrapped((await run('recover', '--dry-run', '--all')).stdout)
  expect(shown).toContain('is moved back in t-0')
  expect(shown).not.toContain('In,fin,ity')
})

test.each([
  [750, undefined, [400]],
  [750, 2, [400]],
  [750, 6, [400, 700]],
  // Without an epoch, a commit within the new log may still be one of the other branch, which broker 1 has served.
  [650, undefined, [400]],
  [650, 2, [400]],
  [650, 6, [400]],
  [350, undefined, []],
])(
  'a forecast and the summary agree on a group at %i with epoch %s in diverged logs',
  async (offset, leaderEpoch, expected) => {
    const logs = {
      1: logTo(900, { 0: 0, 2: 500 }, { highWatermark: 660 }),
      2: logTo(700, { 0: 0, 3: 400, 6: 600 }),
      3: logTo(760, { 0: 0, 3: 400, 6: 600 }),
    }
    const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 7, isr: [], elr: [3], lastKnownElr: [3] }
    const { run } = await played({
      clusterId: 'SIMULATED-branches',
      brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && { state: 'down', stopped: 'kill' }) })),
      topics: [{ name: 't', partitions: [{ partition: 0, ...offline, logs }] }, OFFSETS],
      groups: [{ id: 'reader', offsets: [{ topic: 't', partition: 0, offset, leaderEpoch }] }],
    })
    const rowsOf = async (...words: string[]) => {
      const { stdout } = await run(...words)
      const rows = [...stdout.matchAll(/^reader +t-0 +\S+ +(\d+) +\d+ +(\d+)/gm)]
      return {
        truncatedTo: rows.map(([, to]) => Number(to)).sort(),
        repeats: rows.map(([, , twice]) => Number(twice)).sort(),
        isMoved: /reader (is|was) moved back/.test(unwrapped(stdout)),
      }
    }
    await run('declare', '--broker', '3', '--disks', 'gone')
    const forecast = await rowsOf('recover', '--dry-run', '--all')
    await run(...RECOVER)
    expect(forecast).toEqual(await rowsOf('incident', 'show'))
    expect(forecast.truncatedTo).toEqual(expected)
  },
)
