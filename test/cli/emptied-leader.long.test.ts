import { readFile } from 'node:fs/promises'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { rememberedFactsFileStore } from '../../src/incident/detectors/seen-empty-file.js'
import { emptiedNight } from './emptied-night.js'
import { caseFile, contentsOf, documentOf, ownFolder, recovery, simulators, unclean, WRITES } from './harness.js'
import { played } from './played.js'

// An emptied broker that leads, or led for a moment. What is printed is followed to the letter, and nothing is lost.

const folder = ownFolder()
const simulated = simulators()

type Server = readonly string[]

/** The ids of the stops, starts and elections that are left. */
async function pathOf(server: Server): Promise<string[]> {
  const { steps } = documentOf(await recovery('status', '--json', ...server)) as { steps: StepJson[] }
  return steps
    .filter(({ state, kind }) => state !== 'done' && ['stop', 'start', 'elect'].includes(kind))
    .map(({ id }) => id)
}

async function declareIntact(server: Server, ...brokers: readonly number[]): Promise<void> {
  for (const broker of brokers) {
    expect((await recovery('declare', '--broker', String(broker), '--disks', 'intact', ...server)).exit).toBe(0)
  }
}

describe.each([
  ['leads already', true],
  ['led for a moment, after its alarm', false],
])('an emptied broker that %s', (_, leads) => {
  test('is stopped, others are started and elected, it starts last: nothing is lost', async () => {
    const clusterId = `SIMULATED-emptied-night-${leads}`
    const { simulator } = await simulated(emptiedNight(leads, { clusterId }))
    const server = ['--bootstrap-server', [...simulator.ports.values()].map((port) => `127.0.0.1:${port}`).join()]
    if (!leads) {
      const { stdout } = await recovery('status', '--all', ...server)
      expect(stdout).toMatch(/^ALARM: Broker 1 .* is up with an EMPTY log of 3 partitions/m)
      expect((await pathOf(server))[0]).toBe('stop-1')
      // The controller's timer, a restart, anything that touches them.
      await simulator.apply({ brokerRestart: 1 })
    }
    const standing = await recovery('status', '--all', '--exit-code', ...server)
    expect(standing.exit).toBe(1)
    expect(standing.stdout).toMatch(
      /^ALARM: Broker 1 \(.*\) leads 3 partitions with an EMPTY log \(directory \/a\): p-0 p-2 q-0\. .*brokers 2 and 3 .*may still hold/m,
    )
    expect((await pathOf(server))[0]).toBe('stop-1')
    expect((await recovery('plan', '--all-offline-partitions', ...server)).stdout).toMatch(/^DANGER +Broker 1 /m)

    await simulator.apply({ brokerDown: 1 })
    const none = await recovery('status', ...server)
    expect(none.exit).toBe(3)
    await declareIntact(server, 2, 3)
    expect((await pathOf(server)).slice(0, 2).sort()).toEqual(['start-2', 'start-3'])

    for (const broker of [3, 2]) {
      await simulator.apply({ brokerUp: { broker, kill: true } })
      const path = await pathOf(server)
      expect(path.indexOf('start-1'), path.join()).toBeGreaterThan(path.indexOf('elect'))
      expect(path).toContain('elect')
    }
    const planned = documentOf(await recovery('plan', 'p-0', 'p-2', 'q-0', '--json', ...server))
    expect(planned.partitions).toMatchObject([0, 2, 0].map((partition) => ({ partition, designatedLeader: 2 })))
    const codes = planned.partitions.flatMap(({ warnings }: { warnings: { code: string }[] }) =>
      warnings.map(({ code }) => code),
    )
    expect(codes).toContain('seenEmpty')
    expect(codes).not.toContain('betterMissing')
    const chosen = ['p-0', 'p-2', 'q-0'].flatMap((name) => ['--leader', `${name}=2`])
    expect((await recovery('elect', ...chosen, '--yes', ...server)).stdout).toMatch(/3 elected/)

    const after = documentOf(await recovery('status', '--json', ...server))
    expect(after.seenEmpty).toEqual([])
    expect(after.refills).toMatchObject([{ broker: 1, partitions: { length: 3 } }])
    expect(after.steps).toContainEqual(expect.objectContaining({ kind: 'start', broker: 1 }))
    await simulator.apply({ brokerUp: 1 })
    for (const { topic, partition, leader, logs } of contentsOf(simulator)) {
      const end = topic === 'p' && partition % 2 === 1 ? 15 : 13
      expect(
        logs.map(({ logEndOffset }) => logEndOffset),
        `${topic}-${partition} led by ${leader}`,
      ).toEqual([end, end, end])
    }
    expect((await recovery('status', '--exit-code', ...server)).exit).toBe(0)
  })
})

test('started in spite of the alarm, the others are cut: reported with what they held, until it is acknowledged', async () => {
  const { simulator } = await simulated(emptiedNight(false, { clusterId: 'SIMULATED-wiped-night' }))
  const server = ['--bootstrap-server', [...simulator.ports.values()].map((port) => `127.0.0.1:${port}`).join()]
  // Up before it leads: what it holds is read.
  await simulator.apply({ brokerDown: 1 })
  await simulator.apply({ brokerUp: { broker: 2, kill: true } })
  await simulator.apply({ brokerUp: 1 })
  await simulator.apply({ brokerUp: { broker: 3, kill: true } })
  const memory = rememberedFactsFileStore(folder.path('home/seen'))
  const empty = (topic: string, partition: number) => ({
    topic,
    topicId: null,
    partition,
    leaderEpoch: 6,
    logDir: '/a',
    replicas: [1, 2, 3],
    held: [
      { broker: 2, logEndOffset: 13 },
      { broker: 3, logEndOffset: 10 },
    ],
  })
  const seenAt = new Date('2026-03-01T02:03:04Z')
  await memory.update('SIMULATED-wiped-night', () => ({
    servers: [],
    seenEmpty: [{ broker: 1, seenAt, partitions: [empty('p', 0), empty('p', 2)], elected: [] }],
    wiped: [],
    unreadDisks: [],
  }))
  for (const { topic, partition, logs } of contentsOf(simulator)) {
    if (topic === 'q' || partition % 2 === 0) expect(logs.map(({ logEndOffset }) => logEndOffset)).toEqual([0, 0, 0])
  }
  for (const _ of [1, 2]) {
    const reported = await recovery('status', '--all', '--exit-code', ...server)
    expect(reported.exit).toBe(1)
    expect(reported.stdout).toMatch(
      /^ALARM: WIPED: 2 partitions\. The empty log of broker 1 .*p-0: broker 2 up to 13, broker 3 up to 10 \(2026-03-01 02:03:04 UTC\); p-2: /m,
    )
    expect(reported.stdout).toMatch(
      /^ALARM: .* NOW save what may be left\. .*\*\.log\.deleted files .* file\.delete\.delay\.ms/m,
    )
    expect(reported.stdout).toContain('--acknowledge-wiped')
    expect(reported.stdout).not.toMatch(/^all is well/m)
  }
  const json = documentOf(await recovery('status', '--json', ...server))
  expect(json.alarms).toMatchObject([0, 2].map((partition) => ({ code: 'wiped', topic: 'p', partition, broker: null })))
  expect(json.wiped).toMatchObject([{ partition: 0, broker: 1 }, { partition: 2 }])
  const acknowledged = await recovery('status', '--exit-code', '--acknowledge-wiped', ...server)
  expect(acknowledged.stderr).toMatch(/acknowledged, and reported no more: p-0 p-2/)
  expect(acknowledged.exit).toBe(0)
  expect((await recovery('status', ...server)).stdout).toMatch(/^all is well/m)
})

test('a log that its broker leads alone and that was never written to is a question, not an alarm', async () => {
  // The same night, all in one directory: its other logs have older records, so it was not emptied.
  const scenario = JSON.stringify(emptiedNight(true, { clusterId: 'SIMULATED-never' })).replaceAll('"/b"', '"/a"')
  const { server } = await simulated(JSON.parse(scenario.replaceAll('["/a","/a"]', '["/a"]')) as object)
  // The question is due once the disks of the stopped brokers are known to be there, and stay unread.
  await declareIntact(server, 2, 3)
  const { alarms, steps } = documentOf(await recovery('status', '--json', ...server))
  expect(alarms).toEqual([])
  expect(steps).toContainEqual(
    expect.objectContaining({
      broker: 1,
      question: 'returned',
      reason: expect.stringContaining('3 partitions have no record from before'),
    }),
  )
})

describe('situations from public reports', () => {
  test('two of three brokers were emptied: both are stopped, broker 3 leads all, and nothing is lost', async () => {
    const { simulator, server, walk } = await played(await report('two-emptied'))
    const standing = await recovery('status', '--all', ...server)
    for (const broker of [1, 2])
      expect(standing.stdout).toMatch(new RegExp(`^ALARM: Broker ${broker} .*EMPTY log`, 'm'))
    expect((await pathOf(server)).slice(0, 2).sort()).toEqual(['stop-1', 'stop-2'])
    const ends = contentsOf(simulator).map(({ logs }) => Math.max(...logs.map(({ logEndOffset }) => logEndOffset)))
    expect(await walk()).toMatch(/Stop broker \d[\s\S]*Stop broker \d[\s\S]*Elect broker 3[\s\S]*Start broker/)
    for (const [index, { leader, logs }] of contentsOf(simulator).entries()) {
      expect(leader).toBe(3)
      expect(logs.map(({ logEndOffset }) => logEndOffset)).toEqual([ends[index], ends[index], ends[index]])
    }
  })

  test('no controller quorum: controllers first, before any start or election', async () => {
    const { server } = await simulated(await report('no-quorum'))
    const { stdout } = await recovery('status', ...server, '--request-timeout-ms', '2000')
    expect(stdout).toMatch(/^Brokers .*NO CONTROLLER/m)
    expect(stdout).toMatch(/^> +1 +Bring the controller quorum back/m)
    expect(stdout).toMatch(/^DO NOW +Bring the controller quorum back/m)
  })

  test('every log of live brokers is empty: an alarm for each, nothing is elected, nothing is called complete', async () => {
    const { server, requests } = await simulated(await report('all-empty'))
    const { stdout } = await recovery('status', '--all', ...server)
    for (const broker of [1, 2, 3]) {
      expect(stdout).toMatch(
        new RegExp(`^ALARM: Broker ${broker} .*every log .* is EMPTY, though 56 of .* are its disks mounted\\?`, 'm'),
      )
    }
    for (const chosen of [['--all-offline-partitions'], ['orders-0']]) {
      const planned = await recovery('plan', ...chosen, '--json', ...server)
      const { partitions, skipped } = documentOf(planned)
      expect(planned.exit).toBe(1)
      expect(partitions).toEqual([])
      expect(new Set(skipped.map(({ code }: { code: string }) => code))).toEqual(new Set(['empty']))
    }
    const accepted = await recovery('plan', 'orders-0', '--accept', 'empty', '--json', ...server)
    expect(documentOf(accepted).partitions).toMatchObject([{ topic: 'orders', partition: 0 }])
    const automated = await unclean('--all-offline-partitions', '--automated-recovery', ...server)
    expect(automated.exit).toBe(1)
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })
})

async function report(name: string): Promise<object> {
  return JSON.parse(await readFile(caseFile(`reports/${name}.json`), 'utf8')) as object
}
