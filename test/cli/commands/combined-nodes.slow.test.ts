import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import type { Step } from '../../../src/assessment/steps/step.js'
import { type Played, played, unwrapped } from '../played.js'
import { emptiedScenario, logEnds, RECORDS, stepsOf } from './emptied-scenario.js'

afterEach(() => vi.useRealTimers())

const quorumOf = (voters: readonly number[]) => ({ quorum: { voters, requestTimeoutMs: 0 } })
const combined = (ids: readonly number[], emptied: readonly number[], down: readonly number[] = []) =>
  played({ ...emptiedScenario(ids, emptied, down), ...quorumOf(ids) })

const log = (logEndOffset: number) => ({ logDir: '/data', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Three combined nodes with one partition. */
function withPartition(partition: object, brokers: Readonly<Record<number, object>> = {}): Promise<Played> {
  return played({
    clusterId: 'SIMULATED-combined',
    ...quorumOf([1, 2, 3]),
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data', '/more'], ...brokers[id] })),
    topics: [{ name: 'orders', partitions: [{ partition: 0, assignment: [3, 1, 2], leaderEpoch: 1, ...partition }] }],
  })
}
const HEALTHY = { leader: 3, isr: [3, 1, 2], logs: { 1: log(RECORDS), 2: log(RECORDS), 3: log(RECORDS) } }

/** Walks to the end as the demo's operator. A controller must lead before each step. Returns the steps. */
async function walkWithQuorum(night: Played): Promise<Step[]> {
  const steps = new Map<string, Step>()
  await night.walk(async (step) => {
    expect(night.simulator.inspect().controller, step.title).not.toBe(-1)
    if (!steps.has(step.id)) steps.set(step.id, step)
    return true
  })
  expect(await stepsOf(night)).toEqual([])
  return [...steps.values()]
}

const ending = (steps: readonly Step[]) =>
  steps.filter(({ accept }) => accept.includes('endQuorum')).map(({ id }) => id)

describe('a stop', () => {
  test.each([
    { ids: [1, 2, 3], emptied: [1], ends: [] },
    { ids: [1, 2, 3], emptied: [1, 2], ends: ['stop-2'] },
    { ids: [1, 2, 3, 4, 5], emptied: [1, 2], ends: [] },
    { ids: [1, 2, 3, 4, 5], emptied: [1, 2, 3, 4], ends: ['stop-3', 'stop-4'] },
  ])('of $emptied among $ids keeps the quorum and all records', async ({ ids, emptied, ends }) => {
    const night = await combined(ids, emptied)
    const steps = await walkWithQuorum(night)
    expect(ending(steps.filter(({ kind }) => kind === 'stop'))).toEqual(ends)
    const restored = steps.filter(({ action }) => 'restoreRoles' in action).map(({ broker }) => `stop-${broker}`)
    expect(restored).toEqual(ends)
    expect(logEnds(night)).toEqual([RECORDS])
  })

  test('for a repair counts the voters, in recover and in repair', async () => {
    const night = await withPartition({ ...HEALTHY, isr: [3, 1] }, { 2: { state: 'down', disks: 'gone' } })
    await night.simulator.apply({ failLogDir: { broker: 1, path: '/more' } })
    const repair = await night.run('repair', '--broker', '1', '--log-dir', '/more', '--method', 'keep')
    expect(unwrapped(repair.stdout)).toMatch(/Start broker 2\..*Stop broker 1 for the repair/)
    expect(ending(await walkWithQuorum(night))).toEqual(['stop-1', 'start-1'])
  })

  test('of the only node asks for no controller', async () => {
    const night = await played({
      clusterId: 'SIMULATED-one',
      ...quorumOf([1]),
      brokers: [{ id: 1, logDirs: ['/data', '/more'] }],
      topics: [
        { name: 't', partitions: [{ partition: 0, assignment: [1], leader: 1, isr: [1], logs: { 1: log(9) } }] },
      ],
    })
    await night.simulator.apply({ failLogDir: { broker: 1, path: '/more' } })
    await night.run('declare', '--broker', '1', '--disks', 'intact')
    const { steps } = JSON.parse((await night.run('status', '--json')).stdout)
    expect(steps.slice(-2)).toMatchObject([
      { title: 'Stop broker 1 for the repair of its disk.', accept: ['repairDisk'] },
      { title: 'Start broker 1 with /more repaired, not formatted.', reason: 'This can bring 1 partition online.' },
    ])
  })

  const readable = () =>
    withPartition(
      { leader: -1, isr: [], elr: [3], lastKnownElr: [3], logs: { 1: log(400), 2: log(390), 3: log(RECORDS) } },
      { 1: { takesCopy: true }, 3: { state: 'down', stopped: 'kill', disks: 'readable' } },
    )

  test('for a copy counts the voters', async () => {
    const night = await readable()
    expect(ending(await walkWithQuorum(night))).toEqual(['stopForCopy', 'start-1'])
    expect(logEnds(night)).toEqual([RECORDS])
  })

  test('for a copy that a supervisor undoes is not repeated unasked', async () => {
    const night = await readable()
    await night.walk(async ({ kind }) => kind !== 'copy')
    await night.simulator.apply({ brokerUp: 1 })
    await night.walk(async ({ kind }) => kind !== 'stop')
    expect((await stepsOf(night))[0]?.accept).toContain('supervised')
  })

  test('for a copy may leave the node stopped: the copy is made, and its start brings the quorum back', async () => {
    const night = await readable()
    const withoutQuorum: string[] = []
    await night.walk(async ({ kind }) => kind !== 'inspect' || night.simulator.inspect().brokers.get(1) === 'up')
    await night.simulator.apply({ brokerDown: 1 })
    await night.walk(async ({ kind }) => {
      if (night.simulator.inspect().controller === -1) withoutQuorum.push(kind)
      return true
    })
    expect(withoutQuorum).toEqual(['inspect', 'copy', 'start'])
    expect(logEnds(night)).toEqual([RECORDS])
  })

  test("by a profile's command ends the quorum only when that is acknowledged", async () => {
    const night = await combined([1, 2, 3], [1, 2])
    const [script, ran] = [join(night.folder, 'stop.sh'), join(night.folder, 'ran')]
    await writeFile(ran, '')
    await writeFile(script, `echo "$1" >> ${ran}`)
    await night.run('profiles', 'add', 'night', '--repair-stop', `sh ${script} {broker}`)
    await night.walk(async ({ id }) => id !== 'stop-2')
    const refused = await night.run('recover', '--profile', 'night', '--yes')
    expect(unwrapped(refused.stdout)).toMatch(/process\.roles=controller.*is not confirmed.*endQuorum/)
    expect(await readFile(ran, 'utf8')).toBe('')
    const accepted = night.run('recover', '--profile', 'night', '--yes', '--accept', 'endQuorum')
    await expect.poll(() => readFile(ran, 'utf8')).toBe('2\n')
    await night.simulator.apply({ brokerDown: 2 })
    await accepted
    expect(await stepsOf(night)).toMatchObject([{ kind: 'restoreQuorum', broker: 2, controllerOnly: [2] }])
  })

  test('of the last running broker is followed by a start that brings its own majority', async () => {
    const night = await combined([1, 2, 3], [1], [2])
    await night.walk(async ({ kind }) => kind !== 'stop')
    for (const broker of [1, 3]) await night.simulator.apply({ brokerDown: broker })
    for (const broker of ['2', '3']) await night.run('declare', '--broker', broker, '--disks', 'intact')
    const start = (await stepsOf(night)).find(({ kind }) => kind === 'start')
    expect(start?.controllerOnly).toHaveLength(1)
    await night.walk()
    expect(await stepsOf(night)).toEqual([])
    expect(logEnds(night)).toEqual([RECORDS])
  })
})

test('a node that someone else has started as a controller only is found, and restarted with both roles', async () => {
  const night = await withPartition(
    { ...HEALTHY, leader: 1, isr: [1, 2] },
    { 3: { state: 'down', controllerOnly: true } },
  )
  vi.useFakeTimers({ toFake: ['Date'] })
  await night.run('declare', '--broker', '3', '--disks', 'intact')
  expect((await stepsOf(night))[0]).toMatchObject({ kind: 'wait', broker: 3 })
  vi.setSystemTime(Date.now() + 10_000)
  expect((await stepsOf(night))[0]).toMatchObject({ id: 'start-3', restoreRoles: true, accept: ['unreadLog'] })
})

describe('without a quorum', () => {
  async function twoKilled(): Promise<Played> {
    const night = await withPartition(HEALTHY)
    for (const broker of [3, 2])
      await night.simulator.apply({ brokerDown: { broker, kill: true, fencedAfterMs: 90_000 } })
    return night
  }

  test('the healthy-looking metadata is not believed, and the survivor is to keep running', async () => {
    const night = await twoKilled()
    const [step, ...later] = await stepsOf(night)
    expect(step).toMatchObject({ kind: 'restoreQuorum', broker: 2, controllerOnly: [2] })
    expect(step?.reason).toContain('Do not restart broker 1')
    expect(later).toEqual([])
    for (const args of [
      ['status', '--exit-code'],
      ['recover', '--yes'],
    ]) {
      const { exit, stdout } = await night.run(...args)
      expect(exit).toBe(1)
      expect(unwrapped(stdout)).toContain('process.roles=controller')
      expect(stdout).not.toMatch(/all is well|No step is left/)
    }
    const repair = await night.run('repair', '--broker', '1', '--log-dir', '/more')
    expect(unwrapped(repair.stdout)).toContain('process.roles=controller')
  })

  test('a node that will not return is not named', async () => {
    const night = await withPartition(
      { ...HEALTHY, leader: 1, isr: [1] },
      { 2: { state: 'down' }, 3: { state: 'down' } },
    )
    expect((await night.run('declare', '--broker', '2', '--disks', 'gone')).exit).toBe(0)
    expect(await stepsOf(night)).toMatchObject([{ kind: 'restoreQuorum', controllerOnly: [3] }])
  })

  test('a dead broker that is not yet fenced keeps the recovery open, however long the quorum was lost', async () => {
    const night = await twoKilled()
    await stepsOf(night)
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 600_000 })
    await night.simulator.apply({ controllerOnly: 2 })
    expect(night.simulator.inspect().brokers.get(3)).toBe('up')
    expect(await stepsOf(night)).toContainEqual(expect.objectContaining({ kind: 'wait', broker: 3, state: 'ready' }))
  })

  test('the restart of a controller with both roles stays the step while it is under way', async () => {
    const night = await withPartition(
      { ...HEALTHY, leader: 1, isr: [1] },
      { 2: { state: 'down' }, 3: { state: 'down', disks: 'gone' } },
    )
    await night.walk(async ({ kind }) => kind !== 'start')
    expect((await stepsOf(night))[0]).toMatchObject({ id: 'start-2', restoreRoles: true, accept: ['endQuorum'] })
    await night.simulator.apply({ brokerDown: 2 })
    expect(await stepsOf(night)).toMatchObject([{ id: 'start-2' }])
  })
})

test('a majority of lost voters is replaced one node at a time', async () => {
  const night = await withPartition(HEALTHY)
  await night.simulator.apply({ brokerDown: 1 })
  await night.run('status')
  await night.simulator.apply({ brokerDown: 2 })
  for (const id of ['1', '2']) await night.run('declare', '--broker', id, '--disks', 'gone')
  expect(unwrapped((await night.run('recover')).stdout)).toMatch(/Replace node 1.*declare --broker 1 --disks emptied/)

  await night.run('declare', '--broker', '1', '--disks', 'emptied')
  expect(unwrapped((await night.run('recover')).stdout)).toMatch(
    /Start node 1 as a controller only.*kafka-storage format/,
  )
})
