import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { ACCEPT_ALL, command, documentOf, ownFolder, simulators } from './harness.js'

// Each command that elects saves the records that it truncates, without any option that asks for it.

const folder = ownFolder()
const simulated = simulators()
afterEach(() => void vi.unstubAllEnvs())

const log = (logDir: string, logEndOffset: number, ...later: number[][]) => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0], ...later],
})
const offline = { assignment: [3, 1, 2], leader: -1, leaderEpoch: 3, isr: [], elr: [3], lastKnownElr: [3] }

/** Broker 2 has the best logs. Its election truncates 30 records of orders-0 on broker 1, and none of orders-1. */
const DIVERGED = {
  brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a', '/b'], failedLogDirs: id === 3 ? ['/b'] : [] })),
  topics: [
    {
      name: 'orders',
      config: { 'retention.ms': '-1' },
      partitions: [
        { ...offline, partition: 0, logs: { 1: log('/a', 130), 2: log('/a', 105, [2, 100]), 3: log('/b', 100) } },
        { ...offline, partition: 1, logs: { 1: log('/a', 40), 2: log('/a', 50), 3: log('/b', 50) } },
      ],
    },
  ],
}

const REPAIR = 'kafka-recovery repair --broker 3 --log-dir /b --method replace'
const COMMANDS = {
  elect: `kafka-recovery elect --leader orders-0=2 --leader orders-1=2 --yes ${ACCEPT_ALL.join(' ')}`,
  'kafka-unclean-recovery': 'kafka-unclean-recovery --all-offline-partitions --automated-recovery --accept contested',
}
const RECOVER = `kafka-recovery recover --yes ${ACCEPT_ALL.join(' ')}`

let nights = 0

async function night(more: object = {}) {
  const home = folder.path(`home-${++nights}`)
  vi.stubEnv('KAFKA_RECOVERY_HOME', home)
  const { simulator, server } = await simulated({ ...DIVERGED, ...more, clusterId: 'SIMULATED-saves' })
  const run = (line: string) => {
    const [program, ...words] = line.split(' ')
    return command(program as 'kafka-recovery', [...words, ...server])
  }
  await run(REPAIR)
  await simulator.apply({ brokerDown: 3 })
  const partition = (index: number) => simulator.inspect().partition('orders', index)!
  const leaders = () => [partition(0).leader, partition(1).leader]
  return {
    run,
    simulator,
    salvages: join(home, 'salvages'),
    leaders,
    end: () => partition(0).logs.get(2)!.logEndOffset,
  }
}

describe.each(Object.entries(COMMANDS))('%s', (_, line) => {
  test('saves by default, says where and how to replay, and recover replays the records once', async () => {
    const { run, salvages, leaders, end } = await night()
    const ran = await run(`${line} --json`)
    expect(ran.exit, ran.stderr).toBe(0)
    expect(leaders()).toEqual([2, 2])
    const { salvage } = documentOf(ran)
    expect(salvage).toMatchObject({ saved: 30, lost: 30 })
    expect(dirname(salvage.folder)).toBe(salvages)
    expect(ran.stderr).toContain(`salvage produce ${salvage.folder} --bootstrap-server`)

    await run('kafka-recovery declare --broker 3 --disks gone')
    for (const _again of [1, 2]) {
      const recovered = await run(RECOVER)
      expect(end(), recovered.stdout + recovered.stderr).toBe(105 + 30)
    }
  })

  test('saves nothing with --no-salvage, and says so before the election', async () => {
    const { run, salvages, leaders } = await night()
    const ran = await run(`${line} --no-salvage`)
    expect(ran.stderr).toMatch(/NOT saved +30 offsets on broker 1: leave out --no-salvage/)
    expect([ran.exit, leaders(), existsSync(salvages)]).toEqual([0, [2, 2], false])
  })

  test.each<[string, object, (salvages: string) => void]>([
    ['its records arrive damaged', { faults: [{ broker: 1, api: 'Fetch', records: 'damaged' }] }, () => {}],
    ['the folder cannot be made', {}, (salvages) => writeFileSync(salvages, 'not a folder')],
  ])('elects only the other partitions if %s', async (_cause, faults, spoil) => {
    const { run, salvages, leaders } = await night(faults)
    spoil(salvages)
    const ran = await run(`${line} --json`)
    expect(ran.exit, ran.stderr).toBe(1)
    expect(leaders()).toEqual([-1, 2])
    expect(documentOf(ran).outcome).toContainEqual(expect.objectContaining({ partition: 0, code: 'salvageIncomplete' }))
    expect(ran.stderr).toMatch(/^orders-0: skipped: .*(--no-salvage|accept salvageIncomplete)/m)
  })
})

test('the default is the folder that recover was given for this incident', async () => {
  const { run } = await night()
  const chosen = folder.path('chosen')
  await run(`kafka-recovery recover --salvage ${chosen}`)
  expect(dirname(documentOf(await run(`${COMMANDS.elect} --json`)).salvage.folder)).toBe(chosen)
})

test('an election that truncates nothing makes no folder', async () => {
  const { run, salvages, leaders } = await night()
  await run(`kafka-recovery elect --leader orders-1=2 --yes ${ACCEPT_ALL.join(' ')}`)
  expect([leaders(), existsSync(salvages)]).toEqual([[-1, 2], false])
})

test('a named folder that holds other files is a usage error, and nothing is elected', async () => {
  const { run, leaders } = await night()
  const taken = folder.path('taken')
  mkdirSync(taken)
  writeFileSync(join(taken, 'notes.txt'), '')
  expect([(await run(`${COMMANDS.elect} --salvage ${taken}`)).exit, leaders()]).toEqual([2, [-1, -1]])
})

test.each(['--salvage saved --no-salvage', '--no-salvage --salvage saved'])('%s is refused', async (options) => {
  const { run, leaders } = await night()
  expect([(await run(`${COMMANDS.elect} ${options}`)).exit, leaders()]).toEqual([2, [-1, -1]])
})

test('the id in a plan file cannot move the default folder', async () => {
  const { run, salvages } = await night()
  const file = folder.path('plan.json')
  await run(`kafka-recovery plan --all-offline-partitions --output ${file} ${ACCEPT_ALL.join(' ')}`)
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), planId: '/../../x' }))
  const ran = await run(`kafka-recovery elect --plan ${file} --yes --json ${ACCEPT_ALL.join(' ')}`)
  expect(dirname(documentOf(ran).salvage.folder)).toBe(salvages)
})
