import { join } from 'node:path'
import { expect, test } from 'vitest'
import { contentsOf } from '../cli/harness.js'
import { runInProcess } from '../cli/in-process.js'
import { logTo, onePartition, RECOVER } from '../cli/one-partition.js'
import { type Played, played, unwrapped } from '../cli/played.js'

const statusOf = async ({ run }: Played) => JSON.parse((await run('status', '--json')).stdout)

/** Broker 2 is down with 20 records. Broker 1 has led last, and has lost its disk. */
async function replacedLastLeader(recordsOnNewDisk: number, answer = 'emptied'): Promise<Played> {
  const night = await played({
    clusterId: 'SIMULATED-replaced',
    bootstrapController: answer === 'emptied',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      {
        name: 't',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2],
            leader: 1,
            leaderEpoch: 0,
            isr: [1, 2],
            logs: { 1: logTo(20), 2: logTo(20) },
          },
        ],
      },
    ],
  })
  const { simulator, run } = night
  for (const brokerDown of [2, 1]) await simulator.apply({ brokerDown })
  await simulator.apply({ replaceLogDir: { broker: 1, path: '/d', electedAtOnce: true } })
  if (recordsOnNewDisk > 0) {
    await simulator.apply({ brokerUp: 1 })
    await simulator.apply({ appendRecords: { topic: 't', partition: 0, records: recordsOnNewDisk } })
    await simulator.apply({ brokerDown: 1 })
  }
  await run('declare', '--broker', '1', '--disks', answer)
  await run('declare', '--broker', '2', '--disks', 'intact')
  await simulator.apply({ brokerUp: 2 })
  await run(...RECOVER)
  expect(contentsOf(simulator)[0]?.leader).toBe(answer === 'emptied' ? 2 : -1)
  return night
}

test.each([7, 70])('the %i records that a broker took on its new disk are saved before it starts', async (records) => {
  const night = await replacedLastLeader(records)
  const { simulator, folder, run } = night
  expect((await run(...RECOVER)).stdout).toContain('Declare where this machine can read the disk of broker 1')
  await simulator.writeDisk(1, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '1', '--disks', 'emptied', '--log-dir', join(folder, 'disk'))
  const said = unwrapped((await run(...RECOVER)).stdout)
  expect(said).toContain(`Saved ${records} records`)
  expect(said).toContain('Start broker 1. Leave its disks as they are')
})

test.each([7, 70])(
  'without the controllers, a refilled broker starts only once its %i records are saved',
  async (records) => {
    const { simulator, folder, run } = await replacedLastLeader(records, 'refilled')
    expect((await run(...RECOVER)).stdout).toContain('Declare where this machine can read the disk of broker 1')
    await simulator.writeDisk(1, '/d', join(folder, 'disk'))
    await run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
    const said = unwrapped((await run(...RECOVER)).stdout)
    expect(contentsOf(simulator)[0]?.leader, said).toBe(2)
    expect(said).toContain(`Saved ${records} records`)
    expect(said).toContain('Start broker 1. Leave its disks as they are')
  },
)

test.each([
  ['emptied', false],
  ['refilled', true],
])('beside a broker that is %s, a log whose first record came late is doubted: %s', async (answer, isDoubted) => {
  const late = logTo(1, { 2: 0 })
  const night = await played({
    clusterId: 'SIMULATED-late',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      {
        name: 't',
        partitions: [
          { partition: 0, assignment: [1, 2], leader: 1, leaderEpoch: 2, isr: [1, 2], logs: { 1: late, 2: late } },
        ],
      },
    ],
  })
  const { simulator, folder, run } = night
  for (const brokerDown of [2, 1]) await simulator.apply({ brokerDown })
  await simulator.writeDisk(1, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '2', '--disks', answer)
  await run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
  await run(...RECOVER)
  const said = unwrapped((await run('recover', '--dry-run')).stdout)
  expect(/is unknown: [^.]*brokers? 1/.test(said), said).toBe(isDoubted)
})

test('no one is asked for a new disk on which its broker has not run', async () => {
  const { run } = await replacedLastLeader(0)
  expect((await run(...RECOVER)).stdout).toContain('Start broker 1 with its empty disks')
})

test.each(['emptied', 'readable'])(
  'a failed directory that is %s casts no doubt on the logs beside it',
  async (disks) => {
    const led = (partition: number, log: object) => ({
      partition,
      assignment: [1, 2],
      leader: 1,
      leaderEpoch: 3,
      isr: [1],
      logs: { 1: log, 2: log },
    })
    const night = await played({
      clusterId: 'SIMULATED-beside',
      brokers: [1, 2].map((id) => ({ id, logDirs: ['/d', '/e'], ...(id === 2 && { state: 'down' }) })),
      topics: [
        {
          name: 't',
          partitions: [led(0, logTo(0, {})), led(1, logTo(5)), led(2, logTo(5, { 0: 0 }, { logDir: '/e' }))],
        },
      ],
    })
    await night.simulator.apply({ failLogDir: { broker: 1, path: '/e' } })
    expect((await night.run('declare', '--broker', '1', '--disks', disks, '--log-dir', '/e')).stdout).toContain(
      'Recorded',
    )
    expect((await statusOf(night)).alarms).toEqual([])
  },
)

test('no command reports the total loss of a partition whose other replicas are empty too', async () => {
  const blank = logTo(0, {})
  const state = { elr: [], lastKnownElr: [3] }
  const { run, text } = await onePartition({ 1: blank, 2: blank, 3: blank }, { state, down: {} })
  await run('declare', '--broker', '3', '--disks', 'emptied')
  const said = [
    await text('plan', '--all-offline-partitions'),
    await text(...RECOVER),
    (await runInProcess(['kafka-recovery', 'history'])).stdout,
  ]
  expect(said[2]).toContain('1/1')
  expect(said.join()).not.toMatch(/\bALL\b/)
})

test.each([5, 7, 8, 30])(
  'a declared leader that has led on its new disk since epoch 5 is stopped in epoch %i, before the old log can follow it',
  async (leaderEpoch) => {
    const { run, json } = await onePartition(
      { 1: logTo(2, { 5: 0 }), 3: logTo(20) },
      { state: { leader: 1, leaderEpoch, isr: [1], elr: [], lastKnownElr: [] }, down: { 3: 'kill' } },
    )
    await run('declare', '--broker', '1', '--disks', 'emptied')
    await run('declare', '--broker', '3', '--disks', 'intact')
    const { steps } = await json('status')
    const changes = steps.filter(({ kind }) => ['stop', 'start', 'giveUp'].includes(kind))
    expect(changes[0]).toMatchObject({ kind: 'stop', broker: 1 })
  },
)
