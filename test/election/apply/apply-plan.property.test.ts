import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import type { PartitionOutcome, RecoveryReport } from '../../../src/election/apply/outcome.js'
import { exitCodeOf } from '../../../src/election/apply/report.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { runs } from '../../runs.js'
import { MemoryStorage } from '../journal/memory-storage.js'
import { anyOutage, type Outage } from './arbitrary-outage.js'
import { FakeCluster, type Fault } from './fake-cluster.js'
import { outcomeFor, planOf, portsFor, run } from './recovery-bench.js'
import { VirtualClock } from './virtual-clock.js'

const NAMES = ['t-0', 't-1', 't-2']
const originals = (outage: Outage) => new Map(outage.partitions.map((one) => [partitionName(one), one.replicas]))

async function recover(outage: Outage) {
  const fake = new FakeCluster(new VirtualClock(), new Set(outage.up), outage.partitions, outage.faults, outage.lagMs)
  const plan = await planOf(fake, NAMES, { elections: outage.designated ? 'designated' : 'stock' })
  const storage = new MemoryStorage()
  const { batchSize, attempts } = outage
  const ran = await run(fake, plan, {
    ports: portsFor(fake, storage),
    options: { batchSize, electionAttempts: attempts },
  })
  return { fake, plan, storage, ...ran }
}

/** Whatever goes wrong. */
const anything = anyOutage(8)

test('every partition ends in exactly one outcome, and the exit code is 0 only if all have a leader', async () => {
  await fc.assert(
    fc.property(anything, async (outage) => {
      const { plan, report, events } = await recover(outage)
      const asked = [...plan.partitions, ...plan.skipped].map(partitionName).sort()
      expect(report.outcome.map(partitionName)).toEqual(asked)
      expect(
        events.flatMap((event) => (event.type === 'outcome' ? [partitionName(event.outcome)] : [])).sort(),
      ).toEqual(asked)
      const done = report.outcome.every(({ result }) => result === 'elected' || result === 'alreadyHasLeader')
      if (exitCodeOf(report) === 0) expect(done).toBe(true)
      for (const { result, error } of report.outcome) {
        if (result !== 'elected' && result !== 'alreadyHasLeader') expect(error).toBeTruthy()
        if (error !== null) expect(error).not.toContain('\n')
        // "x: x", "x (x)": a reason that was wrapped twice.
        const clauses = (error ?? '').split(/: |; | \(|\)/).filter((clause) => clause.length > 12)
        expect(new Set(clauses).size, error ?? '').toBe(clauses.length)
      }
    }),
    { numRuns: runs(100) },
  )
})

test('nothing is ever sent for a partition that was shown with a leader, with other members, or naming nothing', async () => {
  await fc.assert(
    fc.property(anything, async (outage) => {
      const { fake } = await recover(outage)
      expect(fake.violations).toEqual([])
    }),
    { numRuns: runs(100) },
  )
})

test('no partition is named by more election requests than allowed', async () => {
  await fc.assert(
    fc.property(anything, async (outage) => {
      const { fake, report } = await recover(outage)
      for (const outcome of report.outcome) {
        const name = partitionName(outcome)
        const sent = fake.writes.filter(({ api, partitions }) => api === 'elect' && partitions.includes(name)).length
        expect(sent).toBeLessThanOrEqual(outage.attempts + 1)
        expect(outcome.attempts).toBe(sent)
      }
    }),
    { numRuns: runs(75) },
  )
})

function checkTruth(fake: FakeCluster, plan: Plan, outcome: PartitionOutcome, lagMs: number): void {
  const name = partitionName(outcome)
  const leaders = fake.leaders.get(name) ?? []
  const sent = fake.writes.some(({ partitions }) => partitions.includes(name))
  const planned = plan.partitions.find((one) => partitionName(one) === name)
  switch (outcome.result) {
    case 'elected':
      expect(outcome.leader).toBe(planned?.designatedLeader)
      expect(leaders.map(({ broker }) => broker)).toContain(outcome.leader)
      break
    case 'alreadyHasLeader':
      expect(leaders.map(({ broker }) => broker)).toContain(outcome.leader)
      expect(sent).toBe(false)
      break
    case 'notAttempted':
    case 'skipped':
      expect(sent).toBe(false)
      break
    case 'failed':
      if (outcome.leader !== null) expect(leaders.map(({ broker }) => broker)).toContain(outcome.leader)
      break
    case 'stale':
    case 'unknown':
      break
  }
  // A leader that came by our doing is never passed over in silence.
  for (const { broker, by } of leaders) {
    if (by === 'itself' || outcome.result === 'unknown') continue
    // A view that lags shows a leader that has been lost since: no one can know better at that time.
    const seenTooLate = lagMs > 0 && leaders.some((one) => one.broker === planned?.designatedLeader)
    if (seenTooLate && outcome.result === 'elected') continue
    if (broker === planned?.designatedLeader) {
      expect(['elected', 'failed']).toContain(outcome.result)
    } else {
      expect(outcome.result).toBe('failed')
      // Named, unless it was lost again before it could be seen.
      const stillLeads = fake.partition(name).leader === broker
      if (leaders.length === 1 && stillLeads && lagMs === 0) expect(outcome.leader).toBe(broker)
    }
  }
}

test('what is told is true of the cluster', async () => {
  await fc.assert(
    fc.property(anything, async (outage) => {
      const { fake, plan, report } = await recover(outage)
      for (const outcome of report.outcome) checkTruth(fake, plan, outcome, outage.lagMs)
    }),
    { numRuns: runs(150) },
  )
})

function checkOrders(fake: FakeCluster, outage: Outage, report: RecoveryReport): void {
  for (const [name, original] of originals(outage)) {
    if (fake.othersChanged.has(name)) continue
    const left = report.ordersLeft.some((one) => partitionName(one) === name)
    if (left || report.openJournal !== null) continue
    expect(fake.partition(name).replicas, name).toEqual(original)
  }
}

test('every order is as before, or said to be left, or in a journal that stays open; also when late requests have come', async () => {
  await fc.assert(
    fc.property(anything, async (outage) => {
      const { fake, report } = await recover(outage)
      checkOrders(fake, outage, report)
      fake.finishLate()
      checkOrders(fake, outage, report)
      for (const { code, topic, partition } of report.outcome) {
        if (code !== 'orderLeft') continue
        expect(report.ordersLeft.map(partitionName)).toContain(partitionName({ topic, partition }))
      }
    }),
    { numRuns: runs(150) },
  )
})

test('an order that comes late finds its journal open, or is waited for', async () => {
  const lateOrder = fc.record({
    outage: anyOutage(2),
    late: fc.array(fc.tuple(fc.integer({ min: 6, max: 24 }), fc.integer({ min: 1_000, max: 60_000 })), {
      minLength: 1,
      maxLength: 2,
    }),
  })
  await fc.assert(
    fc.property(lateOrder, async ({ outage, late }) => {
      const faults = new Map<number, Fault>([
        ...outage.faults,
        ...late.map(([call, ms]) => [call, { kind: 'late', ms }] as const),
      ])
      const { fake, report } = await recover({ ...outage, faults, designated: false })
      fake.finishLate()
      checkOrders(fake, outage, report)
    }),
    { numRuns: runs(200) },
  )
})

test('no order is called restored because the next broker still shows an earlier state', async () => {
  const older = fc.record({
    outage: anyOutage(0),
    // From the re-ordering on: the broker in use goes, with what was sent to it, and one whose view is behind answers.
    changes: fc.array(fc.tuple(fc.integer({ min: 7, max: 24 }), fc.constantFrom(0, 150, 700, 2_000)), {
      minLength: 1,
      maxLength: 3,
    }),
    refused: fc.boolean(),
  })
  await fc.assert(
    fc.property(older, async ({ outage, changes, refused }) => {
      const refusal = { kind: 'error', mask: 7, name: 'POLICY_VIOLATION', retriable: false } as const
      const fake = new FakeCluster(
        new VirtualClock(),
        new Set(outage.up),
        outage.partitions,
        new Map<number, Fault>([
          ...(refused ? [[10, refusal] as const] : []),
          ...changes.map(([call, lagMs]) => [call, { kind: 'brokerGone', lagMs }] as const),
        ]),
      )
      const plan = await planOf(fake, NAMES)
      // What was before the run is older than any lag.
      fake.clock.pass(60_000)
      const { report } = await run(fake, plan, { options: { batchSize: outage.batchSize } })
      checkOrders(fake, outage, report)
    }),
    { numRuns: runs(200) },
  )
})

test('an election elects the designated leader while that is up: also a late one, whatever broker has returned', async () => {
  const around = fc.record({
    outage: anyOutage(1),
    call: fc.integer({ min: 6, max: 12 }),
    late: fc.boolean(),
    returning: fc.record({ call: fc.integer({ min: 6, max: 14 }), broker: fc.integer({ min: 1, max: 4 }) }),
  })
  await fc.assert(
    fc.property(around, async ({ outage, call, late, returning }) => {
      const faults = new Map<number, Fault>([
        ...outage.faults,
        [returning.call, { kind: 'event', happen: (cluster) => cluster.brokerUp(returning.broker) }],
        ...(late ? [[call, { kind: 'late', ms: 60_000 }] as const] : []),
      ])
      const { fake, plan } = await recover({ ...outage, faults, attempts: 0, designated: false })
      fake.finishLate()
      for (const planned of plan.partitions) {
        const name = partitionName(planned)
        if (fake.othersChanged.has(name) || !fake.brokersUp.has(planned.designatedLeader)) continue
        for (const { broker, by } of fake.leaders.get(name) ?? []) {
          if (by === 'election') expect(broker).toBe(planned.designatedLeader)
        }
      }
    }),
    { numRuns: runs(200) },
  )
})

test('it ends, within minutes, whatever happens', async () => {
  await fc.assert(
    fc.property(anyOutage(25), async (outage) => {
      const { fake } = await recover(outage)
      expect(fake.clock.monotonicMs()).toBeLessThan(3 * 6 * 60_000)
      expect(fake.calls).toBeLessThan(2_000)
    }),
    { numRuns: runs(75) },
  )
})

test('without faults every planned partition is elected, and every order is as before', async () => {
  await fc.assert(
    fc.property(anyOutage(0), async (outage) => {
      const { fake, plan, report } = await recover(outage)
      for (const planned of plan.partitions) {
        expect(outcomeFor(report, partitionName(planned))).toMatchObject({
          result: 'elected',
          leader: planned.designatedLeader,
        })
      }
      for (const [name, original] of originals(outage)) expect(fake.partition(name).replicas).toEqual(original)
      expect(report.openJournal).toBeNull()
    }),
    { numRuns: runs(50) },
  )
})
