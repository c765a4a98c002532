import { expect, test } from 'vitest'
import { startBlockersAssumingDisks } from '../../../src/assessment/steps/advise.js'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { withSession } from '../../../src/cli/tasks/session.js'
import { contextOf } from '../../cli/in-process.js'
import { played, unwrapped } from '../../cli/played.js'

const RECOVER = ['recover', '--yes', '--accept', 'recreateEmpty,betterMissing,committedLoss,unsavedDisk']

/**
 * Brokers 1 and 2 are down, and the first replica of each partition led last. `strays` gives each running broker's
 * unassigned logs, as their sizes by partition.
 */
async function outage(
  assignments: number[][],
  strays: Record<number, Record<number, number>>,
  personality = 'zookeeper',
) {
  const logOf = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const night = await played({
    clusterId: 'SIMULATED-strays',
    personality,
    brokers: [
      ...[1, 2].map((id) => ({ id, state: 'down', logDirs: ['/d'] })),
      ...Object.entries(strays).map(([id, sizes]) => ({
        id: Number(id),
        logDirs: ['/d'],
        strayLogs: Object.entries(sizes).map(([at, sizeBytes]) => ({ topic: 't', partition: Number(at), sizeBytes })),
      })),
    ],
    topics: [
      {
        name: 't',
        partitions: assignments.map((assignment, partition) => ({
          partition,
          assignment,
          leader: assignment[0]! > 2 ? assignment[0] : -1,
          leaderEpoch: 1,
          isr: assignment.slice(0, 1),
          logs: Object.fromEntries(assignment.map((id) => [id, logOf(id > 2 ? 5 : 9)])),
        })),
      },
    ],
  })
  const status = async (): Promise<{ steps: StepJson[]; lostEntirely: unknown[] }> =>
    JSON.parse((await night.run('status', '--json')).stdout)
  return {
    ...night,
    status,
    ready: async () => (await status()).steps.filter(({ state }) => state === 'ready'),
    declare: (disks: string) => night.run('declare', '--broker', '1', '--disks', disks),
    skip: (id: string) => night.run('recover', '--step', id, '--skip'),
  }
}

test.each([null, 'intact', 'emptied', 'gone'])(
  'a renumbered broker is brought back if its old id is declared %s',
  async (disks) => {
    const night = await outage([[1], [1, 3]], { 3: {}, 11: { 0: 900, 1: 900 } })
    if (disks !== null) await night.declare(disks)
    for (const command of [['status'], ['recover', '--dry-run', '--all'], RECOVER]) {
      const text = unwrapped((await night.run(...command)).stdout)
      expect(text).toContain('Bring broker 11 back as broker 1')
      expect(text).not.toMatch(/LOST ENTIRELY|Lost:? +(ALL|at least|\d)|Truncated:? +nothing/)
    }
    await expect(night.run(...RECOVER, '--step', 'recreate')).rejects.toThrow('not ready')
    expect((await night.run('plan', 't-1', '--json')).stdout).toContain('a stray log on broker 11')

    await night.simulator.apply({ brokerDown: 11 })
    await night.run(...RECOVER)
    await night.simulator.apply({ brokerUp: 1 })
    const end = await night.run('recover', '--yes')
    expect(end).toMatchObject({ exit: 0, stdout: expect.not.stringContaining('LOST') })
    expect(night.writes).toEqual([])
  },
)

test('an old id is named only where the logs tell the brokers apart', async () => {
  const distinct = await outage([[1, 2], [2]], { 11: { 0: 9, 1: 0 }, 12: { 0: 9 } })
  expect(await distinct.ready()).toMatchObject([
    { broker: 11, formerIds: [2] },
    { broker: 12, formerIds: [1] },
  ])
  const alike = await outage([[1, 2]], { 11: { 0: 9 } })
  expect(await alike.ready()).toMatchObject([{ formerIds: [1, 2], reason: expect.stringContaining('Do not guess') }])
})

test.each(['gone', 'emptied'])(
  'a part of a disk on another broker counts once the disk is declared %s',
  async (disks) => {
    const night = await outage([[1], [1], [3]], { 3: { 0: 9 } })
    expect(await night.ready()).toMatchObject([{ kind: 'declare' }])
    await night.declare(disks)
    expect(await night.ready()).toMatchObject([{ title: 'Return the stray logs on broker 3 to their old broker.' }])
    expect((await night.status()).lostEntirely).toMatchObject([{ partition: 1 }])
  },
)

test('KRaft reports no stray logs, so a recreation names the brokers that may have some', async () => {
  const night = await outage([[1], [3]], { 3: {}, 11: {} }, 'stock')
  await night.simulator.apply({ brokerUp: 2 })
  await night.declare('gone')
  expect(await night.ready()).toMatchObject([
    { kind: 'recreate', reason: expect.stringContaining('If brokers 2 and 11 started') },
  ])
})

test('an empty stray log holds nothing up', async () => {
  const night = await outage([[1]], { 11: { 0: 0 } })
  await night.declare('gone')
  expect(await night.ready()).toMatchObject([{ kind: 'recreate' }])
})

test('after a skip, a partition is recreated only on brokers without a stray log of it', async () => {
  const night = await outage([[1], [1]], { 11: { 0: 9, 1: 9 }, 12: { 1: 9 } })
  expect(unwrapped((await night.run('recover', '--dry-run')).stdout)).toMatch(
    /1 step is left.*Lost not known yet.*unknown until any stray logs are returned/s,
  )
  await night.skip('returnLogs-11')
  await night.declare('gone')
  await night.skip('returnLogs-12')
  expect(await night.ready()).toMatchObject([{ reason: expect.stringContaining('Stray logs on broker 11 still hold') }])
  expect(unwrapped((await night.run(...RECOVER)).stdout)).toContain('Every running broker has a stray log of t-1')
  expect(JSON.parse((await night.run('replicas', 't-0', '--json')).stdout).partitions).toMatchObject([{ leader: 12 }])
})

test('a broker that cannot be asked may hold the logs, until the operator skips that step', async () => {
  const night = await outage([[1]], { 3: {}, 11: { 0: 9 } })
  night.simulator.addFault({ broker: 11, api: 'DescribeLogDirs', error: 31 })
  await night.declare('gone')
  expect(await night.ready()).toMatchObject([{ id: 'findLogs-11' }])
  expect((await night.status()).lostEntirely).toEqual([])
  await night.skip('findLogs-11')
  expect(await night.ready()).toMatchObject([{ kind: 'recreate' }])
  night.simulator.clearFaults()
  expect(await night.ready()).toMatchObject([{ id: 'returnLogs-11' }])
  expect((await night.status()).lostEntirely).toEqual([])
})

test('nothing is recreated if a holder starts while the operator confirms', async () => {
  const night = await outage([[1]], { 3: {}, 11: { 0: 9 } })
  await night.simulator.apply({ brokerDown: 11 })
  await night.declare('gone')
  const said = await night.walk(async ({ kind }) => kind === 'recreate', {
    confirm: () => night.simulator.apply({ brokerUp: 11 }).then(() => 'yes'),
  })
  expect(said).toContain('The cluster has changed')
  expect(night.writes).toEqual([])
})

test("a snapshot without placements, as the console's, has the strays of offline partitions only", async () => {
  const night = await outage([[1], [3]], { 3: {}, 11: { 0: 9, 1: 9 } })
  const { strayLogs } = await withSession(
    contextOf('kafka-recovery', false, [], []),
    { bootstrapServer: night.server[1]! },
    async (session) =>
      (await session.read()).connected!.cluster.snapshot({ logDirs: true, elr: true, configs: true, quorum: true }),
  )
  expect([...strayLogs!]).toMatchObject([[11, { logs: [{ partition: 0 }] }]])
})

test('a repair may not start the old id while another broker has its logs', async () => {
  const night = await outage([[1]], { 11: { 0: 9 } })
  const context = contextOf('kafka-recovery', false, [], [])
  const { assessment } = await withSession(context, { bootstrapServer: night.server[1]! }, (session) => session.read())
  expect(startBlockersAssumingDisks(assessment.reading, assessment.incident, 1, [])).toMatchObject([
    { code: 'stray', holder: 11 },
  ])
})
