import { writeFile } from 'node:fs/promises'
import { describe, expect, test } from 'vitest'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery, simulators, unclean, WRITES } from './harness.js'
import { emptiedLeader } from './night.js'

const folder = ownFolder()
const simulated = simulators()
const START = /start first|may bring back/i

async function fileWith(name: string, content: object): Promise<string> {
  const path = folder.path(name)
  await writeFile(path, JSON.stringify(content))
  return path
}
const led = (topic: string, partition: number, designatedLeader: number) => ({ topic, partition, designatedLeader })

describe('while an alarm is active, it is shown whatever was chosen, and no start is advised', () => {
  test.each<[string, string[]]>([
    ['status --all', ['status', '--all']],
    ['replicas of another partition', ['replicas', 'other-0']],
    ['log-dirs', ['log-dirs']],
    ['check', ['check']],
    ['plan of another partition', ['plan', 'other-0']],
    ['plan of all', ['plan', '--all-offline-partitions']],
    ['elect --dry-run', ['elect', '--leader', 'other-0=4', '--dry-run']],
    ['elect, not confirmed', ['elect', '--leader', 'other-0=4']],
  ])('%s', async (_, args) => {
    const { server } = await simulated(emptiedLeader())
    for (const json of [[], ['--json']]) {
      const { stdout, stderr } = await recovery(...args, ...json, ...server)
      expect(stdout + stderr).toMatch(
        /(ALARM:|DANGER) +Broker 1 .*(EMPTY|emptied) log of 3 partitions|"emptyLogMayLead"/,
      )
      expect(stdout + stderr).not.toMatch(START)
    }
  })

  test.each<[string, string[]]>([
    ['shown', ['--show-replica-info']],
    ['dry run', ['--automated-recovery', '--dry-run']],
    ['automated', ['--automated-recovery']],
  ])('kafka-unclean-recovery of another partition, %s', async (name, args) => {
    const { server } = await simulated(emptiedLeader())
    const file = await fileWith(`${name}.json`, { partitions: [{ topic: 'other', partitions: [0] }] })
    const { stdout, stderr } = await unclean('--path-to-json-file', file, ...args, ...server)
    expect(stdout + stderr).toMatch(/^DANGER +Broker 1 has an emptied log of 3 partitions/m)
    expect(stdout + stderr).not.toMatch(START)
  })

  test('a leader that the alarm says to stop is planned, and said', async () => {
    const { server } = await simulated(emptiedLeader())
    const { partitions } = documentOf(await recovery('plan', 'other-2', '--json', ...server))
    expect(partitions).toMatchObject([
      { designatedLeader: 1, warnings: expect.arrayContaining([expect.objectContaining({ code: 'alarmedLeader' })]) },
    ])
    const { stdout } = await recovery('plan', 'other-2', ...server)
    expect(stdout).toMatch(/^REFUSED \(alarmedLeader\): 1 partition: other-2: broker 1 would lead it, and an ALARM/m)
  })
})

test('once the alarmed broker was stopped, its empty log is remembered: it is not to be started, others are', async () => {
  const { server, simulator } = await simulated(emptiedLeader({ clusterId: 'SIMULATED-remembered' }))
  await recovery('plan', 'other-0', ...server)
  await simulator.apply({ brokerDown: 1 })
  for (const args of [['status'], ['plan', 'other-0']]) {
    const { stdout } = await recovery(...args, ...server)
    expect(stdout).not.toMatch(/ALARM|DANGER/)
    expect(stdout).toMatch(/^DO NOW +(?!Start broker 1 )/m)
    expect(stdout).not.toContain('--all-offline-partitions --output')
  }
  const { steps } = documentOf(await recovery('status', '--json', ...server))
  const order = steps.map(({ id }: { id: string }) => id).filter((id: string) => /^(start-\d|elect)$/.test(id))
  expect(order).toEqual(['start-2', 'elect', 'start-1'])
  const { partitions } = documentOf(await recovery('plan', 'orders-0', '--json', ...server))
  expect(JSON.stringify(partitions)).not.toContain('probably hold')

  // It was elected: what was seen is over, and is not said of the next night.
  expect((await unclean('--all-offline-partitions', '--automated-recovery', ...server)).stdout).toMatch(/5 elected/)
  expect(documentOf(await recovery('status', '--json', ...server)).seenEmpty).toEqual([])
})

describe('a leader chosen by hand', () => {
  const hand = { partitions: [led('orders', 0, 1), led('other', 1, 3)] }

  test('is said to override what speaks against it, not to have been accepted', async () => {
    const { server } = await simulated(emptiedLeader())
    const file = await fileWith('said.json', hand)
    const { stdout } = await recovery('elect', '--plan', file, '--dry-run', ...server)
    expect(stdout).toMatch(/orders-0: warning accepted: chosen by hand, overrides empty: /)
    expect(stdout).not.toContain('was accepted')
  })

  // The broker of orders-0 is under an ALARM: that one is refused whatever is accepted.
  test.each([
    ['none', [], 'committedLoss'],
    ['one of them', ['--accept', 'committedLoss'], 'contested'],
    ['another', ['--accept', 'contested,committedLoss'], 'betterMissing'],
    ['all', ['--accept', 'empty,contested,betterMissing,committedLoss'], null],
  ] as const)(
    'with --yes and %s of its codes accepted it is skipped with the first that lacks',
    async (name, accept, code) => {
      const { server, requests } = await simulated(emptiedLeader())
      const file = await fileWith(`hand-${name}.json`, hand)
      const ran = await recovery('elect', '--plan', file, '--yes', '--json', ...accept, ...server)
      expect(ran.exit).toBe(1)
      expect(documentOf(ran).outcome).toMatchObject([
        { topic: 'orders', result: 'skipped', code: 'alarmedLeader' },
        code === null ? { topic: 'other', result: 'elected' } : { topic: 'other', result: 'skipped', code },
      ])
      if (code !== null) expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
    },
  )

  test('wants what its own loss wants, and no more; --leader names it without a file', async () => {
    const { server, simulator } = await simulated('three-lags')
    const ran = await recovery(...['elect', '--leader', 'audit-0=2', '--yes', ...ACCEPT_LOSS, '--json'], ...server)
    expect(documentOf(ran)).toMatchObject({ outcome: [{ result: 'elected', leader: 2 }] })
    expect(simulator.inspect().partition('audit', 0)).toMatchObject({ leader: 2, replicas: [4, 3, 2, 1] })
  })

  test.each([
    [['--leader', 'audit-0'], /not a TOPIC-PARTITION=BROKER/],
    [['--leader', 'audit-0=2', '--leader', 'audit-0=3'], /named twice/],
    [['--leader', 'audit-0=2', '--plan', 'x'], /exactly one of --plan FILE and --leader/],
  ])('%j is wrong usage', async (args, message) => {
    const ran = await recovery('elect', ...args, '--bootstrap-server', '127.0.0.1:1')
    expect(ran).toMatchObject({ exit: 2, stdout: '' })
    expect(ran.stderr).toMatch(message)
  })
})

describe('nothing is elected unseen', () => {
  const shown = /^Truncates +at least 80 offsets in 1 partition/m

  test('--automated-recovery, and elect --yes, say on stderr what and what it loses before they begin', async () => {
    const first = await simulated('longer-log-older-epoch')
    const automated = await unclean('--all-offline-partitions', '--automated-recovery', '--json', ...first.server)
    expect(automated.stderr).toMatch(shown)
    expect(automated.stderr.search(shown)).toBeLessThan(automated.stderr.indexOf('re-order'))

    const second = await simulated('longer-log-older-epoch')
    const file = folder.path('unseen.json')
    await recovery('plan', 'orders-0', '--output', file, ...second.server)
    const elected = await recovery('elect', '--plan', file, '--yes', ...ACCEPT_LOSS, '--json', ...second.server)
    expect(elected.stderr).toMatch(shown)
  })

  test('a dry run names every request word for word, in text and as JSON, and sends none', async () => {
    const { server, requests } = await simulated('longer-log-older-epoch')
    for (const args of [
      ['plan', 'orders-0', '--dry-run'],
      ['elect', '--leader', 'orders-0=2', '--dry-run'],
    ]) {
      const { stdout } = await recovery(...args, ...server)
      // Any live broker forwards them to the controller.
      expect(stdout).toMatch(/AlterPartitionReassignments v1 to broker [12] .*\(re-order\).*\n +orders: 0 to \[2, /)
      expect(stdout).toMatch(/ElectLeaders v2 to broker [12] .*UNCLEAN \(1\).*\n +orders: partitions 0\n/)
      const { requests: told } = documentOf(await recovery(...args, '--json', ...server))
      expect(told.map(({ purpose }: { purpose: string }) => purpose)).toEqual(['re-order', 'elect', 'restore'])
    }
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })

  test('a saved plan says how old it is and what happened since, also in text', async () => {
    const { server, simulator } = await simulated('three-lags')
    const file = folder.path('old.json')
    await recovery('plan', 'audit-0', '--output', file, ...server)
    await simulator.apply({ brokerDown: 1 })
    const { stdout } = await recovery('elect', '--plan', file, '--dry-run', ...server)
    expect(stdout).toMatch(/^This plan was made \d+ s ago .* Since then: broker 1 went down\.$/m)
    expect(stdout).toMatch(/^CHANGED SINCE THE PLAN, and skipped by elect: 1 of 1 partition$/m)
    expect(stdout).toMatch(/^next: the cluster has changed since, so elect needs a new plan:$/m)
  })
})

describe('what is left to the operator has a way on', () => {
  test('nobody alive: whom to start, which directory to repair', async () => {
    const { server } = await simulated('nobody-answers')
    const { skipped } = documentOf(await recovery('plan', '--all-offline-partitions', '--json', ...server))
    for (const { code, reason } of skipped) {
      if (code === 'noCandidate') expect(reason).toMatch(/: follow the steps of kafka-recovery status$/)
    }
    expect(skipped.map(({ code }: { code: string }) => code)).toContain('noCandidate')
  })

  test('status says what to do next', async () => {
    const { server } = await simulated('three-lags')
    const { stdout } = await recovery('status', ...server)
    expect(stdout).toMatch(/^DO NOW [\s\S]*:\n {2}node .*kafka-recovery\.js recover[\s\\]+--bootstrap-server /m)
  })
})
