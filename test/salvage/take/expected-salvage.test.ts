import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { systemClock } from '../../../src/lib/clock.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import { salvageTotals } from '../../../src/salvage/report.js'
import { expectedSalvage } from '../../../src/salvage/take/expected-salvage.js'
import { takeSalvage } from '../../../src/salvage/take/take-salvage.js'
import { type SimulatedLog, simulate } from '../../recovery/record-by-record.js'
import { PlayedCluster } from './played-cluster.js'

// What is announced before an election is what the salvage then does, whichever brokers have a failed log directory.

/** Broker 0 led last, alone: 9 records are on it, 4 of them on broker 1, too. Broker 2 goes on without them. */
function parted(): readonly SimulatedLog[] {
  return simulate(3, [
    { kind: 'elect', broker: 0 },
    { kind: 'append', records: 10 },
    { kind: 'follow', broker: 1, fetch: 10 },
    { kind: 'follow', broker: 2, fetch: 10 },
    { kind: 'append', records: 4 },
    { kind: 'follow', broker: 1, fetch: 4 },
    { kind: 'append', records: 5 },
  ])
}

describe('what a salvage is expected to leave out', () => {
  it.each([
    [[], 0, []],
    [[0], 5, [0]],
    // Broker 0 holds the same.
    [[1], 0, []],
    [[2], 0, []],
    // One of them would do: no more than that is suggested.
    [[0, 1], 9, [0]],
  ])('is what it does leave out, with failed directories on brokers %j', async (failing, offsets, brokers) => {
    const cluster = new PlayedCluster([parted()])
    for (const broker of failing) cluster.failedDirectories.add(broker)
    const plan = cluster.plan([2])
    const { notSaved } = expectedSalvage(plan.partitions, new Map(failing.map((broker) => [broker, `why ${broker}`])))
    expect([notSaved?.offsets ?? 0, notSaved?.brokers ?? []]).toEqual([offsets, brokers])
    expect(notSaved?.reasons ?? []).toEqual(brokers.map((broker) => `why ${broker}`))

    const folder = await mkdtemp(join(tmpdir(), 'expected-salvage-'))
    onTestFinished(() => rm(folder, { recursive: true, force: true }))
    const path = join(folder, 'saved')
    const ports = { clock: systemClock, processes: systemProcesses }
    const options = {
      maxBytesPerSecond: null,
      requestTimeoutMs: 1000,
      timeLimitMs: null,
      stop: null,
      acceptedBrokers: new Set<number>(),
    }
    const { lost, saved } = salvageTotals(await takeSalvage(cluster, plan, path, ports, options, () => {}))
    expect(lost - saved).toBe(offsets)
  })
})
