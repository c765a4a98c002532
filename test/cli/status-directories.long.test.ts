import { describe, expect, test } from 'vitest'
import { documentOf, ownFolder, recovery, simulators } from './harness.js'

ownFolder()
const simulated = simulators()
const log = (logDir: string, end: number) => ({ logDir, logStartOffset: 0, logEndOffset: end, epochs: [[0, 0]] })

/** Broker 1 alone is in sync for t-0 in /data/b, and for t-1 in /data/a. */
const night = (name: string) => ({
  clusterId: `SIMULATED-${name}`,
  brokers: [1, 2].map((id) => ({ id, logDirs: ['/data/a', '/data/b'] })),
  topics: [
    {
      name: 't',
      partitions: ['/data/b', '/data/a'].map((dir, partition) => ({
        partition,
        assignment: [1, 2],
        leader: 1,
        leaderEpoch: 1,
        isr: [1],
        logs: { 1: log(dir, 50), 2: log(dir, 40) },
      })),
    },
  ],
})

describe('status and failed log directories', () => {
  test('asks about the directory before any election, and reports what was seen of them once their broker is down', async () => {
    const { simulator, server } = await simulated(night('one-dir'))
    await simulator.apply({ failLogDir: { broker: 1, path: '/data/b' } })
    const failed = await recovery('status', ...server)
    expect(failed.stdout).toMatch(/^Disks +\/data\/b on broker 1 FAILED$/m)
    expect(failed.stdout).toContain('Declare the state of /data/b on broker 1')
    expect(failed.stdout).not.toContain('Elect')
    await simulator.apply({ brokerDown: 1 })
    expect((await recovery('status', ...server)).stdout).toMatch(/^Disks +\/data\/b on broker 1 FAILED$/m)
    const stopped = await recovery('status', '--all', ...server)
    expect(stopped.stdout).toMatch(
      /SEEN BEFORE ITS BROKER WENT DOWN: 1 log directory .*\n {2}broker 1 \/data\/b: failed, first seen at \d{4}-\d\d-\d\d [\d:]+ UTC; it held 1 partition$/m,
    )
    expect(stopped.stdout).toMatch(/Declare the state [\s\S]*Start broker 1 with \/data\/b repaired/)
    expect(stopped.stdout).toMatch(/^summary: .*, 1 log directory seen failed or empty before, /m)
    expect(documentOf(await recovery('status', '--json', ...server)).seenFailedLogDirs).toMatchObject([
      { broker: 1, path: '/data/b', kind: 'failed', partitions: 1 },
    ])
  })

  test('after both directories of a broker failed it has exited: what was seen of the first is reported', async () => {
    const { simulator, server } = await simulated(night('both-dirs'))
    await simulator.apply({ failLogDir: { broker: 1, path: '/data/b' } })
    await recovery('status', ...server)
    await simulator.apply({ failLogDir: { broker: 1, path: '/data/a' } })
    expect(simulator.inspect().brokers.get(1)).toBe('down')
    expect((await recovery('status', '--all', ...server)).stdout).toMatch(
      /SEEN BEFORE .* \(a broker whose directories have all failed exits\)\n {2}broker 1 \/data\/b: failed/,
    )
  })

  test('reports nothing of the kind while all directories are well, or were never seen to fail', async () => {
    const { simulator, server } = await simulated(night('no-dir'))
    expect((await recovery('status', '--all', ...server)).stdout).not.toContain('SEEN BEFORE')
    await simulator.apply({ brokerDown: 1 })
    expect((await recovery('status', '--all', ...server)).stdout).not.toContain('SEEN BEFORE')
  })
})
