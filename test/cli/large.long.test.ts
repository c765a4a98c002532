import { describe, expect, test } from 'vitest'
import { riskText } from '../../src/views/risks.js'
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

  test('plan: totals, risks, the worst, topics and warnings in groups; each by name on stderr', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout, stderr, exit } = await recovery('plan', '--all-offline-partitions', ...server)
    expect(exit).toBe(1)
    expect(linesOf(stdout).length).toBeLessThanOrEqual(60)
    expect(stdout).toMatch(/^warning loss: \d+ partitions/m)
    expect(stderr).toMatch(/^audit-0: noCandidate: .* are down\. Next: follow the steps of kafka-recovery status$/m)
    const lines = linesOf(stdout)
    expect(lines[1]).toMatch(
      /: 1,150 partitions planned, 50 waiting for a broker, 0 awaiting your decision, 0 with a leader already$/,
    )
    expect(lines[2]).toMatch(/^Truncates +at least [\d,]+ offsets in [\d,]+ partitions; [\d,]+ committed$/)
    expect(stdout).toContain('The recovery steps would not elect these now.')
    expect(lines).toContain(`! ${riskText('betterMissing', Array(1_150).fill({ topic: 'orders', partition: 0 }))}`)
    expect(lines).toContain(
      '1,150 partitions are skipped unless you accept the risks at the prompt, or with --accept committedLoss,betterMissing',
    )
    expect(stdout).toMatch(/^! This truncates committed.*^Worst first$.*^By topic$.*^Reasons$/ms)
    expect(stdout).toMatch(/ recover[\s\\]+--bootstrap-server[\s\\\d.:,]+$/)
    // A script finds each of them.
    expect(stderr.match(/^audit-\d+: noCandidate: /gm)).toHaveLength(50)

    const all = await recovery('plan', '--all-offline-partitions', '--all', ...server)
    expect(all.stdout.match(/^\S+-\d+ +\d+ +(reorder|unclean) /gm)).toHaveLength(1_150)
    expect(all.stdout.match(/^\S+: warning betterMissing: /gm)).toHaveLength(1_150)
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
    const lines = linesOf(stdout)
    expect(lines[0]).toMatch(/^Truncated +[\d,]+ \+ \? offsets, by the plan$/)
    expect(lines[1]).toMatch(/^Committed +at least [1-9][\d,]* of them$/)
    expect(lines[2]).toMatch(
      /^Unknown +1,150 partitions may have lost more \(\?\): the logs on brokers 1, 2 and 3 were not read/,
    )
    // No broker starts before it is known what became of the disks that no one has read.
    expect(stdout).toMatch(/^1,150 elected, 50 skipped in .*\n.* saved 82,788 (.*\n)+DO NOW +.*broker 1/m)
    expect(stderr.match(/^audit-\d+: skipped: no replica can be elected/gm)).toHaveLength(50)
  })

  test('a dry run of the KIP tool fits the same, with the requests by topic', async () => {
    const { server } = await simulated(rackWithoutPower())
    const { stdout } = await unclean('--all-offline-partitions', '--automated-recovery', '--dry-run', ...server)
    expect(linesOf(stdout).length).toBeLessThanOrEqual(90)
    expect(stdout).toMatch(/^ {2}ElectLeaders v2 .*\n {4}clickstream: \d+ partitions$/m)
  })
})
