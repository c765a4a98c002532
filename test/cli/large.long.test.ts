import { describe, expect, test } from 'vitest'
import { documentOf, ownFolder, recovery, simulators, unclean } from './harness.js'
import { rackWithoutPower } from './night.js'

const folder = ownFolder()
const simulated = simulators()
const linesOf = (text: string) => text.split('\n')

describe('1,200 of 1,800 partitions offline', () => {
  test('status fits 24 lines and ends with the next step; --all lists every one', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout } = await recovery('status', ...server)
    const lines = linesOf(stdout)
    expect(lines.length).toBeLessThan(24)
    expect(stdout).toMatch(/^Partitions +1,200 of 1,800 OFFLINE$/m)
    expect(stdout).toMatch(/^DO NOW [\s\S]* recover [^A-Z]*$/m)
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80)

    const all = await recovery('status', '--all', ...server)
    expect(all.stdout).toMatch(/^OFFLINE: 1,200 of 1,800 partitions, in 4 topics$/m)
    expect(all.stdout).toMatch(/^under min ISR: none known among the online partitions$/m)
    expect(all.stdout).toMatch(
      /^summary: 1,200 partitions OFFLINE, 0 more under min ISR, 3 brokers unavailable, .*no alarms$/m,
    )
    expect(all.stdout.match(/^(orders|payments\.transactions\.settled|clickstream|audit)-\d+ /gm)).toHaveLength(1_200)
  })

  test('plan: topics, the worst, warnings in groups, the totals last; each by name on stderr', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout, stderr, exit } = await recovery('plan', '--all-offline-partitions', ...server)
    expect(exit).toBe(1)
    expect(linesOf(stdout).length).toBeLessThanOrEqual(60)
    expect(stdout).toMatch(/^warning loss: \d+ partitions/m)
    expect(stderr).toMatch(/^audit-0: noCandidate: .* are down\. Next: follow the steps of kafka-recovery status$/m)
    // Below the totals: what needs a decision, in groups that cover all that is to elect, and what comes next.
    const lines = linesOf(stdout)
    const decision = lines.indexOf(
      '1,150 partitions are skipped unless you accept these risks. The election will ask; in a script, use --accept committedLoss,betterMissing',
    )
    const wanted = lines.slice(
      decision + 1,
      lines.findIndex((line) => line.startsWith('DO NOW')),
    )
    const partitionsOf = (code: string) =>
      wanted.flatMap((line) => new RegExp(`^  ${code}: (\\d+) partitions`).exec(line)?.slice(1) ?? []).map(Number)
    expect(partitionsOf('betterMissing').reduce((sum, count) => sum + count, 0)).toBe(1_150)
    expect(partitionsOf('committedLoss')).toHaveLength(1)
    expect(wanted).toHaveLength(partitionsOf('betterMissing').length + 1)
    expect(stdout).toMatch(/ recover[\s\\]+--bootstrap-server[\s\\\d.:,]+$/)
    const totals = lines.slice(decision - 4, decision)
    expect(totals[0]).toMatch(
      /: 1,150 partitions planned, 50 waiting for a broker, 0 awaiting your decision, 0 with a leader already$/,
    )
    expect(totals[1]).toMatch(
      /^to elect: 1,150 \(.*\), lost at least [\d,]+ \+ \?, of it committed at least [\d,]+ \+ \?$/,
    )
    expect(totals[2]).toBe('The recovery steps would not elect these now.')
    // A script finds each of them.
    expect(stderr.match(/^audit-\d+: noCandidate: /gm)).toHaveLength(50)

    const all = await recovery('plan', '--all-offline-partitions', '--all', ...server)
    expect(all.stdout.match(/^\S+-\d+ +\d+ +(reorder|unclean) /gm)).toHaveLength(1_150)
    expect(all.stdout.match(/^ {2}\S+: betterMissing: /gm)).toHaveLength(1_150)
  })

  test('replicas: some of every topic, then a line for each; JSON has all', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout } = await recovery('replicas', '--all-offline-partitions', ...server)
    expect(linesOf(stdout).length).toBeLessThanOrEqual(60)
    for (const topic of ['orders', 'payments.transactions.settled', 'clickstream', 'audit']) {
      expect(stdout).toMatch(new RegExp(`^${topic}-\\d+ `, 'm'))
      expect(stdout).toMatch(new RegExp(`^${topic} +\\d+ `, 'm'))
    }
    const { partitions } = documentOf(await recovery('replicas', '--all-offline-partitions', '--json', ...server))
    expect(partitions).toHaveLength(1_200)
  })

  test('elect: what failed on stderr, the sum last, then how to check it', async () => {
    const { server } = await simulated(rackWithoutPower())
    const file = folder.path('large.json')
    await recovery('plan', '--all-offline-partitions', '--output', file, ...server)
    const { stdout, stderr } = await recovery(
      'elect',
      '--plan',
      file,
      '--yes',
      '--accept=betterMissing,internalTopic,committedLoss',
      ...server,
    )
    expect(linesOf(stdout).length).toBeLessThanOrEqual(30)
    const last = linesOf(stdout.slice(stdout.indexOf('Lost by ')))
    expect(last[0]).toMatch(
      /^Lost by 1,150 elections: [\d,]+ \+ \? offsets, as predicted\. At least [1-9][\d,]* had been committed\.$/,
    )
    expect(last[1]).toMatch(/^Loss unknown: brokers 1, 2 and 3 could not be read/)
    expect(last[2]).toMatch(/^1,150 elected, 50 skipped in /)
    // No broker starts before it is known what became of the disks that no one has read.
    expect(last[3]).toMatch(/^DO NOW +Declare the state of the disks of broker 1\./)
    expect(stderr.match(/^audit-\d+: skipped: no replica can be elected/gm)).toHaveLength(50)
  })

  test('a dry run of the KIP tool fits the same, with the requests by topic', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout } = await unclean('--all-offline-partitions', '--automated-recovery', '--dry-run', ...server)
    expect(linesOf(stdout).length).toBeLessThanOrEqual(90)
    expect(stdout).toMatch(/^ {2}ElectLeaders v2 .*\n {4}clickstream: \d+ partitions$/m)
  })
})
