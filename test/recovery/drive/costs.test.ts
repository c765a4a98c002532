import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { ConfirmationRequest } from '../../../src/recovery/drive/ports/operator.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { played, unwrapped } from '../../cli/played.js'

const log = (logEndOffset: number, more: object = {}) => ({
  logDir: '/a',
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0]],
  ...more,
})
const topic = (name: string, partition: object, minIsr = 1) => ({
  name,
  config: { 'retention.ms': '-1', 'unclean.leader.election.enable': 'false', 'min.insync.replicas': `${minIsr}` },
  partitions: [{ partition: 0, ...partition }],
})
const named = (name: string) => [{ topic: name, partition: 0 }]

async function incident(brokers: Readonly<Record<number, object>>, rest: object) {
  const night = await played({
    clusterId: 'SIMULATED-costs',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a', '/b'], ...brokers[id] })),
    ...rest,
  })
  const json = async (...args: string[]) => JSON.parse((await night.run(...args, '--json')).stdout)
  return {
    ...night,
    json,
    dryRun: async (...args: string[]) => (await json('recover', '--dry-run', ...args)).dryRun,
    text: async (...args: string[]) => unwrapped((await night.run(...args)).stdout),
  }
}

describe('the stop of a broker with a failed directory', () => {
  async function failedDirectory(served: object, minIsr: number) {
    const failed = {
      assignment: [2],
      leader: -1,
      isr: [],
      elr: [2],
      lastKnownElr: [2],
      logs: { 2: log(5, { logDir: '/b' }) },
    }
    const topics = [topic('failed', failed), topic('served', { leader: 2, ...served }, minIsr)]
    const night = await incident({ 2: { failedLogDirs: ['/b'] } }, { topics, catchUpOffsetsPerSecond: 1 })
    await night.run('declare', '--broker', '2', '--disks', 'intact', '--log-dir', '/b')
    return night
  }
  const long = log(1_000_000)
  const NO_OUTAGE = { offline: [], unwritable: [], minIsrUnknown: [] }

  test.each([
    [
      'unwritable',
      { assignment: [2, 1, 3], isr: [2, 1], logs: { 1: long, 2: long, 3: log(1) } },
      2,
      'refuses acks=all writes',
    ],
    ['offline', { assignment: [2, 3], isr: [2], logs: { 2: long, 3: log(1) } }, 1, 'is offline'],
  ])(
    'waits for a follower without which a partition is %s, and shows that cost if the wait is skipped',
    async (cost, served, minIsr, words) => {
      const night = await failedDirectory(served, minIsr)
      expect((await night.dryRun()).steps.slice(0, 2)).toMatchObject([
        { id: 'wait-caughtUp' },
        { id: 'stop-2', outage: NO_OUTAGE },
      ])
      await night.run('recover', '--step', 'wait-caughtUp', '--skip')
      expect((await night.dryRun()).steps[0].outage).toEqual({ ...NO_OUTAGE, [cost]: named('served') })
      const shown = await night.text('recover', '--dry-run')
      expect(shown).toContain(`${words} (served-0)`)
      expect(shown).toMatch(
        cost === 'offline' ? /Goes offline 1 partition .* -1 / : /Goes offline no partition; 1 may refuse writes/,
      )
      expect(shown).toContain('bring 1 partition online')
    },
  )

  test.each([
    [1, []],
    [2, named('served')],
  ])('knows what it does to a healthy topic of two replicas with min ISR %i', async (minIsr, unwritable) => {
    const night = await failedDirectory({ assignment: [2, 1], isr: [2, 1], logs: { 1: long, 2: long } }, minIsr)
    for (const flags of [[], ['--skip-replay', 'served']])
      expect((await night.dryRun(...flags)).steps[0].outage).toEqual({ ...NO_OUTAGE, unwritable })
  })

  test.each([
    ['intact', 'start-4'],
    ['readable', 'copyTarget'],
  ])('keeps no partition of another broker, whose disk is %s, waiting for the follower', async (disks, next) => {
    const offline = (broker: number, logs: object) => ({
      assignment: Object.keys(logs).map(Number),
      leader: -1,
      isr: [],
      elr: [broker],
      lastKnownElr: [broker],
      logs,
    })
    const night = await incident(
      {},
      {
        brokers: [{}, { failedLogDirs: ['/b'] }, {}, { state: 'down' }].map((more, at) => ({
          id: at + 1,
          logDirs: ['/a', '/b'],
          ...more,
        })),
        topics: [
          ...['failed', 'failed-too'].map((name) => topic(name, offline(2, { 2: log(5, { logDir: '/b' }) }))),
          topic('other', offline(4, { 1: log(5), 4: log(9) })),
          topic('served', { assignment: [2, 1, 3], leader: 2, isr: [2, 1], logs: { 1: long, 2: long, 3: log(1) } }, 2),
        ],
        catchUpOffsetsPerSecond: 1,
      },
    )
    await night.simulator.writeDisk(4, '/a', join(night.folder, 'disk'))
    await night.run('declare', '--broker', '2', '--disks', 'intact', '--log-dir', '/b')
    await night.run('declare', '--broker', '4', '--disks', disks, '--log-dir', join(night.folder, 'disk'))
    await night.run('recover', '--time-limit-ms', '1')
    const ids = (await night.dryRun()).steps.map(({ id }: { id: string }) => id)
    expect([ids[0], ids]).toEqual([next, expect.arrayContaining(['wait-caughtUp'])])
  })

  test('does not wait for a follower that spares nothing', async () => {
    const night = await failedDirectory(
      { assignment: [2, 1, 3], isr: [2, 1], logs: { 1: long, 2: long, 3: log(1) } },
      1,
    )
    expect((await night.dryRun()).steps[0]).toMatchObject({ id: 'stop-2', outage: NO_OUTAGE })
  })
})

const RISKS = ['--yes', '--accept', 'betterMissing,committedLoss,contested,fewerReplicas']

describe('the room for saves', () => {
  /** The election comes first, and then the save from the dead leader's disk. */
  async function deadLeader() {
    const partition = {
      assignment: [3, 1],
      leader: -1,
      leaderEpoch: 1,
      isr: [],
      elr: [3],
      lastKnownElr: [3],
      logs: { 1: log(100), 3: log(900) },
    }
    const night = await incident({ 3: { state: 'down', stopped: 'kill' } }, { topics: [topic('t', partition)] })
    const disk = join(night.folder, 'disk')
    await night.simulator.writeDisk(3, '/a', disk)
    await night.run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', disk)
    await night.run('recover', '--step', 'inspect-3')
    await night.run('recover', '--step', 'copyTarget', '--skip')
    return night
  }

  test('is shown with a size close to the real one, and a later run keeps the folder', async () => {
    const night = await deadLeader()
    const folder = join(night.folder, 'roomy')
    const { saves, obstacles } = await night.dryRun('--salvage', folder)
    expect([saves.folder, obstacles, existsSync(folder)]).toEqual([folder, [], false])
    expect((await night.dryRun()).saves.folder).not.toBe(folder)
    await night.run('recover', '--salvage', folder)
    expect((await night.json('recover', ...RISKS)).totals).toMatchObject({ saved: 800 })
    const { files } = await readManifest(join(folder, readdirSync(folder)[0]!))
    expect(files.reduce((sum, { bytes }) => sum + bytes, 0) / saves.bytes).toBeCloseTo(1, 1)
  })

  test('stops an unattended run before the election if the folder cannot be written to', async () => {
    const night = await deadLeader()
    writeFileSync(join(night.folder, 'file'), '')
    const folder = join(night.folder, 'file', 'saved')
    const stopped = await night.run('recover', ...RISKS, '--salvage', folder)
    expect([stopped.exit, night.writes]).toEqual([1, []])
    expect(unwrapped(stopped.stdout)).toContain('--salvage DIR')
    expect((await night.run('recover', '--step', 'elect', ...RISKS)).exit).toBe(0)
  })

  test('is an obstacle if it is too small, and the dry run then promises no save', async () => {
    const night = await divergedTopics({ sizeBytes: 2 ** 49 })
    expect((await night.dryRun()).obstacles).toMatchObject([{ code: 'noRoom', blocks: true }])
    expect(await night.text('recover', '--dry-run')).toMatch(
      /will be saved only if you fix the obstacle below.*are free\./,
    )
  })
})

/** Broker 1 has 200 offsets of an old epoch in each topic, which the election of broker 2 truncates. */
async function divergedTopics(ofLongLog: object = {}) {
  const newer = log(110, {
    epochs: [
      [0, 0],
      [5, 100],
    ],
  })
  const partition = {
    assignment: [1, 2, 3],
    leader: -1,
    leaderEpoch: 6,
    isr: [],
    elr: [3],
    lastKnownElr: [3],
    logs: { 1: log(300, ofLongLog), 2: newer, 3: newer },
  }
  const partitions = [{ topic: 'output', partition: 0, start: 150, endMarker: 160 }]
  const night = await incident(
    { 3: { state: 'down', stopped: 'kill', disks: 'gone' } },
    {
      topics: [
        topic('input', partition),
        topic('output', partition),
        ...['__transaction_state', '__consumer_offsets'].map((name) => topic(name, { assignment: [1], leader: 1 })),
      ],
      groups: [{ id: 'reader', offsets: ['input', 'output'].map((topic) => ({ topic, partition: 0, offset: 250 })) }],
      transactions: [{ transactionalId: 'app', producerId: 7, state: 'CompleteCommit', partitions }],
    },
  )
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  return night
}

describe('the choice of topics to replay', () => {
  const INPUT_ONLY = [
    { topic: 'input', saved: 200, produced: 200 },
    { topic: 'output', saved: 200, produced: 0, unreplayed: 200 },
  ]

  test('warns of transactional output for as long as it is selected', async () => {
    const night = await divergedTopics()
    expect(await night.text('recover', '--dry-run', '--all', '--skip-replay', 'output')).not.toContain('can duplicate')
    expect(await night.text('recover', '--dry-run')).toMatch(/duplicate the transactional output in output, .* a copy/)
    expect((await night.dryRun('--skip-replay', 'input')).replays).toEqual([
      { topic: 'input', offsets: 200, selected: false, transactional: false },
      { topic: 'output', offsets: 200, selected: true, transactional: true },
    ])
  })

  test('holds for later runs without the flag, and leaves the records saved', async () => {
    const night = await divergedTopics()
    await night.run('recover', '--skip-replay', 'output')
    expect((await night.run('recover', ...RISKS)).exit).toBe(0)
    expect(await night.text('incident', 'show')).toMatch(
      /was moved back in input-0 output-0, and may read up to 150 records twice/,
    )
    expect(await night.text('incident', 'show')).toContain('200 saved offsets of output-0')
    const { partitions, folders } = await night.json('incident', 'show')
    expect(partitions).toMatchObject(INPUT_ONLY)
    expect(await night.text('salvage', 'produce', ...folders, '--dry-run')).toMatch(/200 records of 1 partition/)
  })

  test('refuses a mistyped topic before anything is sent', async () => {
    const night = await divergedTopics()
    await expect(night.run('recover', ...RISKS, '--skip-replay', 'input,ouptut')).rejects.toThrow('no topic "ouptut"')
    expect(night.writes).toEqual([])
  })

  test('is made in the approval, which asks again after a mistake and then shows a new dry run', async () => {
    const night = await divergedTopics()
    const asked: ConfirmationRequest[] = []
    await night.auto({
      confirm: async (request) => (asked.push(request) === 1 ? 'options' : 'yes'),
      askOptions: async ({ current, problem }) => ({
        ...current,
        topicsNotReplayed: [problem === null ? 'ouptut' : 'output'],
      }),
    })
    expect(asked.map(({ kind }) => kind)).toEqual(['dryRun', 'dryRun', 'step'])
    expect((await night.json('incident', 'show')).partitions).toMatchObject(INPUT_ONLY)
  })

  test('shows transactions as unknown if no replica reports its producers', async () => {
    const night = await divergedTopics()
    night.simulator.addFault({ api: 'DescribeProducers', error: 29 })
    expect((await night.dryRun()).replays).toMatchObject([{ transactional: null }, { transactional: null }])
  })
})
