import { expect, test } from 'vitest'
import { logTo } from './one-partition.js'
import { played, unwrapped } from './played.js'

/** Broker 1 led two partitions, and is down. The best running replica ends at 180. */
async function outage(committed: number, disks: 'gone' | 'intact', epochs: Record<number, number> = { 0: 0 }) {
  const logs = { 1: logTo(250, epochs), 2: logTo(180, epochs), 3: logTo(120, { 0: 0 }, { highWatermark: 100 }) }
  const offline = { assignment: [3, 1, 2], leader: -1, leaderEpoch: 3, isr: [], elr: [1], lastKnownElr: [1], logs }
  const night = await played({
    clusterId: 'SIMULATED-consumed',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 1 && { state: 'down', stopped: 'kill' }) })),
    topics: [
      { name: 'orders', partitions: [0, 1].map((partition) => ({ partition, ...offline })) },
      { name: '__consumer_offsets', partitions: [{ partition: 0, assignment: [2], leader: 2, isr: [2] }] },
    ],
    groups: [committed, committed - 10].map((offset, index) => ({
      id: `group-${index}`,
      offsets: [0, 1].map((partition) => ({ topic: 'orders', partition, offset, leaderEpoch: 0 })),
    })),
  })
  await night.run('declare', '--broker', '1', '--disks', disks)
  const text = (...args: string[]) => night.run(...args).then(({ stdout, stderr }) => unwrapped(`${stdout} ${stderr}`))
  return { ...night, text }
}

const PLAN = ['plan', '--all-offline-partitions']
const MISSING = 'At least 122 offsets of orders-0 and orders-1 will be missing'

test.each([
  [PLAN, ['Truncates at least 122 offsets in 2 partitions; 122 committed', 'truncates committed records']],
  [['status'], [MISSING]],
  [
    ['recover', '--dry-run'],
    ['Lost at least 122 offsets', MISSING, 'truncates committed records'],
  ],
  [
    ['recover', '--step', 'elect'],
    ['Lost: at least 122 offsets', MISSING],
  ],
])('%j shows what the commits prove before the election', async (command, statements) => {
  const said = await (await outage(241, 'gone')).text(...command)
  for (const statement of statements) expect(said).toContain(statement)
})

test('that loss is a risk to accept, and the summary gives the same figure', async () => {
  const { text, writes } = await outage(241, 'gone')
  expect(await text('recover', '--yes')).toContain('--accept committedLoss')
  expect(await text('elect', '--leader', 'orders-0=2', '--yes', '--accept', 'betterMissing')).toContain('committedLoss')
  expect(writes).toEqual([])
  expect(await text('recover', '--yes', '--accept', 'committedLoss')).toMatch(
    /No step is left.*Lost at least 122 offsets; unknown in .*Missing: 122 offsets/,
  )
})

test('commits that the new leader reaches prove nothing', async () => {
  const { text } = await outage(180, 'gone')
  expect(await text('recover', '--dry-run')).not.toMatch(/! |--accept/)
  expect(await text(...PLAN)).toContain('Truncates nothing in the logs that were read')
})

test('consumed offsets count for an election by hand, and not for the start of a broker that may have them', async () => {
  const { text } = await outage(241, 'intact')
  for (const said of [await text('status'), await text('recover', '--dry-run')]) expect(said).not.toContain('122')
  expect(await text(...PLAN)).toContain('Truncates at least 122 offsets')
})

test('the first confirmation has the figure also if a save comes before the election', async () => {
  const said = await (await outage(241, 'gone', { 0: 0, 1: 100 })).text('recover')
  expect(said).toMatch(/Saved 40 .*Elect /)
  expect(said).toContain(MISSING)
})
