import { rmSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { played, unwrapped } from './played.js'

const log = (logEndOffset: number, more: object = {}) => ({
  logDir: '/a',
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0]],
  ...more,
})

/** Broker 3 led the partition last. */
function offline(logs: Readonly<Record<number, object>>, elr = [3]) {
  const assignment = Object.keys(logs).map(Number).reverse()
  return { assignment, leader: -1, leaderEpoch: 6, isr: [], elr, lastKnownElr: [3], logs }
}

/** Three brokers with these partitions of topic t. Only broker 3 has the `furtherDirs`. */
async function outage(partitions: readonly object[], down = [3], furtherDirs: readonly string[] = []) {
  const night = await played({
    clusterId: 'SIMULATED-at-stake',
    brokers: [1, 2, 3].map((id) => ({
      id,
      logDirs: ['/a', '/b', ...(id === 3 ? furtherDirs : [])],
      ...(down.includes(id) && { state: 'down', stopped: 'kill' }),
    })),
    topics: [
      {
        name: 't',
        config: { 'retention.ms': '-1' },
        partitions: partitions.map((one, partition) => ({ ...one, partition })),
      },
    ],
  })
  const { run, simulator, folder } = night
  const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).stdout)
  const next = async (): Promise<StepJson> =>
    (await json('status')).steps.find(({ state }: StepJson) => state === 'ready')
  return {
    ...night,
    json,
    next,
    text: async (...args: string[]) => unwrapped((await run(...args)).stdout),
    declare: (disks: string, dirs: readonly string[] = [], broker = 3) =>
      run('declare', '--broker', `${broker}`, '--disks', disks, ...dirs.flatMap((dir) => ['--log-dir', dir])),
    async image(path: string, broker = 3) {
      const image = join(folder, `disk-${broker}-${path.slice(1)}`)
      await simulator.writeDisk(broker, path, image)
      return image
    },
    /** Does the ready steps while they are of these kinds, and returns the next one. */
    async doOnly(...kinds: string[]) {
      let step = await next()
      for (; kinds.includes(step?.kind); step = await next()) {
        expect((await run('recover', '--step', step.id, '--yes', '--accept', step.accept.join())).exit).toBe(0)
      }
      return step
    },
  }
}

const about = ({ kind, question, partitions }: StepJson) => `${question ?? kind} ${partitions.map(partitionName)}`

describe('a follower that an earlier election has left with an old tail', () => {
  const elected = log(120, {
    epochs: [
      [0, 0],
      [5, 100],
    ],
  })
  const led = { assignment: [1, 2, 3], leader: 1, leaderEpoch: 5, isr: [1, 2] }
  const diverged = { ...led, logs: { 1: elected, 2: elected, 3: log(300) } }
  const neverMoved = { ...led, leaderEpoch: 0, logs: { 1: log(9), 2: log(9), 3: log(5) } }
  const first = [{ topic: 't', partition: 0 }]

  test('is named as unread by the question, the start, the dry run and the summary', async () => {
    const night = await outage([diverged, neverMoved])
    expect(await night.next()).toMatchObject({ question: 'down', unread: first })
    await night.declare('intact')
    expect(await night.next()).toMatchObject({ kind: 'start', unread: first })
    expect((await night.json('recover', '--dry-run')).dryRun.unread).toEqual(first)
    expect(await night.text('recover', '--dry-run', '--all')).not.toMatch(/Truncated nothing(?! in)|This is safe/)
    await night.simulator.apply({ brokerUp: 3 })
    expect(await night.text('recover', '--yes')).toContain('Truncated nothing in the logs that were read')
  })

  test.each([true, false])(
    'counts as committed only with a checkpoint, and is a risk either way (%s)',
    async (isKept) => {
      const night = await outage([diverged])
      const image = await night.image('/a')
      if (!isKept) rmSync(join(image, 'replication-offset-checkpoint'))
      await night.declare('intact', [image])
      await night.doOnly('inspect')
      expect((await night.json('recover', '--dry-run')).dryRun).toMatchObject({
        truncated: 200,
        committed: isKept ? 200 : 0,
      })
      expect(await night.text('recover', '--dry-run')).toMatch(
        new RegExp(`! Step \\d+: This ${isKept ? 'truncates' : 'may truncate'} committed records`),
      )
    },
  )

  test('stays unread until its own directory is mounted, and is then saved', async () => {
    const night = await outage([diverged, { ...led, logs: { 1: elected, 2: elected, 3: log(50, { logDir: '/b' }) } }])
    const other = await night.image('/b')
    await night.declare('intact', [other])
    expect(await night.doOnly('inspect')).toMatchObject({ kind: 'start', unread: first })
    await night.declare('intact', [await night.image('/a'), other])
    expect(await night.doOnly('inspect', 'save')).toMatchObject({ kind: 'start', unread: [] })
    await night.simulator.apply({ brokerUp: 3 })
    expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut: 200, saved: 200, produced: 200 })
  })

  test.each([
    ['fails the run if its broker starts before the save', false, 1, 'NOT SAVED: 200 offsets of t-0'],
    ['does not fail the run once the operator has given it up', true, 0, 'Given up: 200 offsets of t-0'],
  ])('%s', async (_, givesUp, exit, line) => {
    const night = await outage([diverged])
    await night.declare('intact', [await night.image('/a')])
    const { id } = await night.doOnly('inspect')
    if (givesUp) await night.run('recover', '--step', id, '--skip', '--accept', 'salvageIncomplete')
    await night.simulator.apply({ brokerUp: 3 })
    const ended = await night.run('recover', '--yes')
    expect([ended.exit, unwrapped(ended.stdout)]).toEqual([exit, expect.stringContaining(line)])
    expect((await night.run('recover', '--yes')).exit).toBe(0)
  })

  test.each([200, 400])(
    "is saved whole although the leader's retention has reached offset %i since",
    async (offset) => {
      const night = await outage([diverged])
      await night.declare('intact', [await night.image('/a')])
      await night.doOnly('inspect')
      await night.simulator.apply({ appendRecords: { topic: 't', partition: 0, records: 300 } })
      await night.simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset } })
      await night.doOnly('save')
      await night.simulator.apply({ brokerUp: 3 })
      const { exit, stdout } = await night.run('recover', '--yes', '--json')
      expect([exit, JSON.parse(stdout).totals]).toMatchObject([0, { cut: 200, saved: 200 }])
    },
  )

  test('is saved after all if the operator takes a skipped save back', async () => {
    const night = await outage([diverged])
    await night.declare('intact', [await night.image('/a')])
    await night.run('recover', '--step', (await night.doOnly('inspect')).id, '--skip', '--accept', 'salvageIncomplete')
    expect(await night.next()).toMatchObject({
      kind: 'start',
      reason: expect.stringMatching(/^The broker .* given-up records of t-0/),
    })
    expect((await night.json('recover', '--yes', '--take-back')).totals).toMatchObject({ cut: 200, saved: 200 })
    expect(await night.text('recover', '--yes', '--take-back')).toContain('nothing to take back')
  })
})

test('the start of a broker whose unread log is given up is never shown to lose nothing', async () => {
  const night = await outage([offline({ 1: log(100), 3: log(200) })])
  await night.declare('intact')
  await night.run('elect', '--leader', 't-0=1', '--yes', '--accept', 'betterMissing,committedLoss,unread')
  await night.declare('intact')
  expect(await night.doOnly('giveUp')).toMatchObject({ kind: 'start', reason: expect.stringContaining('given-up') })
  expect((await night.json('recover', '--dry-run')).dryRun.unknown).toEqual([{ topic: 't', partition: 0 }])
  expect(await night.text('recover', '--dry-run')).not.toMatch(/(Truncated|Lost) nothing/)
  await night.simulator.apply({ brokerUp: 3 })
  expect(await night.text('recover', '--yes')).toContain('may also serve deleted records again')
})

test('brokers with an unwritten log are not asked about if the failed directory of the third replica is lost', async () => {
  const empty = log(0, { epochs: [] })
  const logs = { 1: empty, 2: empty, 3: { ...empty, logDir: '/b' } }
  const night = await outage([{ assignment: [1, 2, 3], leader: 1, leaderEpoch: 4, isr: [1, 2, 3], logs }], [])
  await night.simulator.apply({ failLogDir: { broker: 3, path: '/b' } })
  const questions = async () => (await night.json('status')).steps.flatMap(({ question }: StepJson) => question ?? [])
  expect((await questions())[0]).toBe('directory')
  await night.declare('emptied', ['/b'])
  expect(await questions()).not.toContain('returned')
})

test.each([150, 350])(
  "a dead broker's records are saved although retention reaches offset %i right after the election",
  async (offset) => {
    const night = await outage([offline({ 1: log(100), 3: log(200) })])
    await night.declare('readable', [await night.image('/a')])
    await night.run('recover', '--step', (await night.doOnly('inspect')).id, '--skip')
    let isDue = true
    night.beforeEachRequest(async (api) => {
      if (!isDue || api === 'ElectLeaders' || !night.writes.includes('ElectLeaders')) return
      isDue = false
      await night.simulator.apply({ appendRecords: { topic: 't', partition: 0, records: 300 } })
      await night.simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset } })
    })
    await night.doOnly('elect')
    const { exit, stdout } = await night.run('recover', '--yes', '--json')
    expect([isDue, exit, JSON.parse(stdout).totals]).toMatchObject([false, 0, { cut: 100, saved: 100 }])
  },
)

describe.each([
  ['with one replica', {}, 300],
  ['with a stale second replica', { 1: log(50) }, 200],
])('a dead broker of which one directory is mounted, %s', (_, others, records) => {
  async function halfMounted() {
    const night = await outage([
      offline({ ...others, 3: log(100) }),
      offline({ ...others, 3: log(200, { logDir: '/b' }) }),
    ])
    const [a, b] = [await night.image('/a'), await night.image('/b')]
    await night.declare('readable', [a])
    expect(about(await night.doOnly('inspect', 'save'))).toBe('mount t-1')
    expect(night.writes).toEqual([])
    await night.declare('readable')
    const step = await night.doOnly('inspect', 'save', 'elect')
    if (step.question === 'copy') await night.run('recover', '--step', step.id, '--skip')
    expect(about(await night.doOnly('save', 'elect'))).toBe('giveUp t-1')
    await night.doOnly('giveUp')
    return { night, a, b }
  }

  test('is asked for the other again once the operator takes giving it up back', async () => {
    const { night } = await halfMounted()
    await night.run('recover', '--take-back')
    expect(about(await night.next())).toBe('mount t-1')
  })

  test('has the other saved when it appears after the recovery', async () => {
    const { night, a, b } = await halfMounted()
    expect(await night.doOnly('save', 'recreate', 'reassign', 'wait', 'produce', 'replicate')).toBeUndefined()
    expect((await night.declare('readable', [a, b])).exit).toBe(0)
    expect(await night.text('recover', '--dry-run')).toContain('not known until the disks are read')
    const { totals } = await night.json('recover', '--yes')
    expect(totals).toMatchObject({ saved: records, produced: records, lostEntirely: [] })
  })
})

test('the dry run shows no loss as 0 while a replica is unknown', async () => {
  const night = await outage([
    offline({
      1: log(30, {
        epochs: [
          [0, 0],
          [2, 10],
        ],
      }),
      2: log(30),
      3: log(40, {
        epochs: [
          [0, 0],
          [2, 10],
        ],
      }),
    }),
  ])
  await night.declare('gone')
  expect((await night.run('recover', '--dry-run', '--all')).stdout).toMatch(/t-0 .* 20 \+ \? .* 20 +\?$/m)
})

test.each([
  ['is no loss beside a whole in-sync replica', 100, [2, 3], []],
  ['is an unknown loss if it had reached further than the whole replica', 99, [2, 3], ['t-0']],
  ['is an unknown loss if the whole replica was out of sync', 100, [3], ['t-0']],
])('a log that a power loss has torn %s', async (_, wholeEnd, elr, unknown) => {
  const night = await outage([offline({ 2: log(wholeEnd), 3: log(100, { highWatermark: 100 }) }, elr)], [2, 3])
  const torn = await night.image('/a')
  const segment = join(torn, 't-0', '00000000000000000000.log')
  truncateSync(segment, Math.floor(statSync(segment).size * 0.7))
  await night.declare('intact', [torn])
  await night.declare('intact', [await night.image('/a', 2)], 2)
  await night.doOnly('disableUnclean', 'inspect')
  const { dryRun, totals } = await night.json('recover', '--dry-run')
  const said = await night.text('recover', '--dry-run')
  expect(dryRun.unknown.map(partitionName), said).toEqual(unknown)
  expect(totals.unknown).toBe(unknown.length)
  expect(said).not.toContain('unread logs')
})

// Kafka 3 can create a log again in a working directory if its own had failed at the start.
describe('an old log in a failed directory, in whose place broker 3 serves a new one', () => {
  const inB = { logDir: '/b' }
  const elected = (end: number) =>
    log(end, {
      epochs: [
        [0, 0],
        [5, 100],
      ],
    })
  const led = { assignment: [3, 1, 2], leader: 3, leaderEpoch: 5 }
  const inSync = { ...led, isr: [3, 1, 2], logs: { 1: elected(150), 2: elected(150), 3: elected(150) } }
  const alone = { ...led, isr: [3], logs: { 1: elected(120), 2: elected(120), 3: elected(150) } }
  const solo = { ...led, assignment: [3], isr: [3], logs: { 3: log(20, { epochs: [[5, 0]] }) } }

  /** Returns the outage, and an image of /b in which the old log ends at `oldEnd`. */
  async function replaced(partition: typeof solo, oldEnd: number, furtherDirs: readonly string[] = []) {
    const down = partition === alone ? [1, 2] : []
    const earlier = await outage([{ ...solo, logs: { 3: log(oldEnd, inB) } }], [])
    const image = await earlier.image('/b')
    const night = await outage([partition], down, furtherDirs)
    await night.simulator.apply({ failLogDir: { broker: 3, path: '/b' } })
    for (const broker of down) await night.declare('intact', [], broker)
    return { night, image }
  }

  describe.each(['intact', 'readable'])('with the directory %s', (disks) => {
    test.each([
      ['with other replicas in sync', inSync, 200],
      ['as the only replica in sync', alone, 200],
      ['as the only replica', solo, 300],
    ])('is saved before the stop, as the dry run says, %s', async (_, partition, cut) => {
      const { night, image } = await replaced(partition, 300)
      await night.declare(disks, [image])
      expect(await night.doOnly('disableUnclean', 'inspect')).toMatchObject({ kind: 'save' })
      expect(await night.text('recover', '--dry-run')).not.toMatch(/LOST ENTIRELY|unknown size/)
      expect((await night.json('recover', '--dry-run')).dryRun).toMatchObject({ truncated: cut, saved: cut, lost: 0 })
      await night.walk()
      expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut, saved: cut, produced: cut })
    })
  })

  test('is not saved if the leader has its records, and the operator is told to move it out', async () => {
    const { night, image } = await replaced(inSync, 80)
    await night.declare('intact', [image])
    const said = unwrapped(await night.walk())
    expect(said).toContain('Broker 3 has created t-0 again in another directory')
    expect(said).not.toContain('Save')
    expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut: 0 })
  })

  test.each([
    ['intact', 80, 0],
    ['intact', 300, 200],
    ['readable', 80, 30],
    ['readable', 300, 230],
  ])('does not stand for the new log after a crash (%s, to offset %i)', async (disks, oldEnd, cut) => {
    const { night, image } = await replaced(alone, oldEnd)
    await night.json('status')
    await night.simulator.apply({ brokerDown: 3 })
    await night.declare(disks, disks === 'intact' ? [image] : [image, await night.image('/a')])
    await night.walk()
    expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut, saved: cut })
  })

  test.each([
    [80, 0],
    [300, 200],
  ])(
    'does not stand for the new log if as many directories are mounted as the peers have (to offset %i)',
    async (oldEnd, cut) => {
      const { night, image } = await replaced(alone, oldEnd, ['/c'])
      await night.json('status')
      await night.simulator.apply({ brokerDown: 3 })
      await night.declare('intact', [image, await night.image('/c')])
      await night.walk()
      expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut, saved: cut })
      expect(night.simulator.inspect().partition('t', 0)!.logs.get(1)?.logEndOffset).toBe(150 + cut)
    },
  )

  test('counts as given up if its directory is declared emptied before the save', async () => {
    const { night, image } = await replaced(inSync, 300)
    await night.declare('intact', [image])
    await night.doOnly('disableUnclean', 'inspect')
    await night.declare('emptied', ['/b'])
    await night.walk()
    expect((await night.json('recover', '--yes')).totals.partitions).toMatchObject([{ cut: 200, safety: 'givenUp' }])
  })
})
