import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { epochTimers } from '../../src/lib/clock.js'
import { buildCluster } from '../../src/simulator/build.js'
import { ChangeBatch } from '../../src/simulator/controller/change-batch.js'
import { Controller } from '../../src/simulator/controller/controller.js'
import { Elections } from '../../src/simulator/controller/elections.js'
import { cutToLeader } from '../../src/simulator/controller/follow.js'
import { reassign } from '../../src/simulator/controller/reassignments.js'
import { Events } from '../../src/simulator/events.js'
import { inspect } from '../../src/simulator/inspect.js'
import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { endOfEpoch, type ReplicaLog } from '../../src/simulator/model/replica-log.js'
import { storedBatches } from '../../src/simulator/model/stored-batches.js'
import type { ScenarioEvent } from '../../src/simulator/scenario.js'
import { runs } from '../runs.js'
import { scenarioOf } from './client.js'

/** Whatever happens to a simulated cluster, in whatever order: what no cluster can be, it never is. */

const BROKERS = [1, 2, 3, 4]
const broker = fc.constantFrom(...BROKERS)
const directory = fc.record({ broker, path: fc.constantFrom('/data/a', '/data/b') })

type Step =
  | { readonly event: ScenarioEvent }
  | { readonly elect: number }
  | { readonly reassign: readonly number[] | null }
  | { readonly balance: true }

const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ event: fc.record({ brokerUp: broker }) }),
  fc.record({ event: fc.record({ brokerDown: fc.record({ broker, kill: fc.boolean() }) }) }),
  fc.record({ event: fc.record({ brokerFenced: broker }) }),
  fc.record({ event: fc.record({ brokerRestart: fc.record({ broker, kill: fc.boolean() }) }) }),
  fc.record({ event: fc.record({ failLogDir: directory }) }),
  fc.record({ event: fc.record({ replaceLogDir: directory }) }),
  fc.record({
    event: fc.record({
      appendRecords: fc.record({
        topic: fc.constant('t'),
        partition: fc.constant(0),
        records: fc.integer({ min: 1, max: 9 }),
      }),
    }),
  }),
  fc.record({ elect: fc.constantFrom(0, 1) }),
  fc.record({ reassign: fc.option(fc.uniqueArray(broker, { minLength: 1, maxLength: 4 })) }),
  fc.record({ balance: fc.constant(true as const) }),
)

test('one leader at most, always in sync and in the assignment; roles within it; epochs ascend; no log ends before its start; a record stays as it is', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), fc.constantFrom(1, 2), fc.boolean(), async (steps, minIsr, elr) => {
      const scenario = scenarioOf({
        elr,
        brokers: BROKERS.map((id) => ({ id, logDirs: ['/data/a', '/data/b'] })),
        topics: [
          {
            name: 't',
            config: { 'min.insync.replicas': String(minIsr) },
            partitions: [{ partition: 0, assignment: [1, 2, 3], leader: 1, leaderEpoch: 0, isr: [1, 2, 3] }],
          },
        ],
      })
      const cluster = buildCluster(scenario, { ...epochTimers, after: () => () => {} })
      const controller = new Controller(cluster, null)
      const events = new Events(controller, { open: async () => {}, close: async () => {} })
      let epoch = 0
      let reassigned = false
      const records = new Map<string, string>()
      for (const [index, one] of steps.entries()) {
        if ('event' in one) await events.apply(one.event)
        else if ('balance' in one) controller.balanceLeaders()
        else if ('elect' in one) {
          const elections = new Elections(controller)
          elections.elect(one.elect, { topic: 't', partition: 0, designatedLeader: null })
          elections.commit()
        } else {
          reassigned = true
          const batch = new ChangeBatch(controller)
          reassign(controller, batch, 't', 0, one.reassign, true)
          batch.commit()
        }
        const {
          leader,
          leaderEpoch,
          replicas,
          isr,
          elr: eligible,
          adding,
          removing,
          logs,
        } = inspect(cluster).partition('t', 0)!
        expect(leaderEpoch).toBeGreaterThanOrEqual(epoch)
        epoch = leaderEpoch
        expect(new Set(replicas).size).toBe(replicas.length)
        if (leader >= 0) {
          expect(isr).toContain(leader)
          expect(replicas).toContain(leader)
          expect(cluster.brokers.get(leader)!.isUp).toBe(true)
        }
        for (const member of [...isr, ...adding, ...removing]) expect(replicas).toContain(member)
        // 4.4.0 leaves a dropped member in the ELR until the next touch; it is never elected, since it is in no list.
        if (!reassigned) for (const member of eligible) expect(replicas).toContain(member)
        expect(isr.filter((member) => eligible.includes(member))).toEqual([])
        if (!elr) expect(eligible).toEqual([])
        for (const log of logs.values()) soundLog(log)
        // Anyone who is in sync holds all that the leader has below its high watermark.
        const leaderLog = logs.get(leader)
        for (const member of leader < 0 ? [] : isr) {
          expect(logs.get(member)!.logEndOffset).toBeGreaterThanOrEqual(leaderLog!.highWatermark)
        }
        if (index % 10 === 9 || index === steps.length - 1) {
          for (const log of logs.values()) sameRecords(cluster.partition('t', 0)!, log, records)
        }
      }
    }),
    { numRuns: runs(300) },
  )
})

/** A replica holds a record for each of its offsets; one of the same epoch and offset is the same on every replica, at any time. */
function sameRecords(partition: SimulatedPartition, log: ReplicaLog, known: Map<string, string>): void {
  let offset = log.logStartOffset
  for (const bytes of storedBatches(partition, log, log.logStartOffset, log.logEndOffset)) {
    const [batch] = [...batchesIn(bytes)]
    for (const record of recordsOf(batch!)) {
      expect(record.offset).toBe(offset++)
      const name = `${batch!.leaderEpoch} ${record.offset}`
      const text = `${record.timestamp} ${record.key} ${record.value}`
      expect(text).toBe(known.get(name) ?? text)
      known.set(name, text)
    }
  }
  expect(offset).toBe(log.logEndOffset)
}

function soundLog(log: ReplicaLog): void {
  expect(log.logEndOffset).toBeGreaterThanOrEqual(log.logStartOffset)
  expect(log.highWatermark).toBeLessThanOrEqual(log.logEndOffset)
  log.epochs.forEach(([epoch, start], index) => {
    expect(start).toBeGreaterThanOrEqual(log.logStartOffset)
    expect(start).toBeLessThanOrEqual(log.logEndOffset)
    const next = log.epochs[index + 1]
    if (next !== undefined) {
      expect(next[0]).toBeGreaterThan(epoch)
      expect(next[1]).toBeGreaterThan(start)
    }
  })
}

/** A log that begins at 0, as the epochs of its records one by one; with an epoch that the leader alone has at its end. */
const records = fc
  .array(fc.integer({ min: 0, max: 4 }), { maxLength: 12 })
  .map((epochs) => epochs.sort((a, b) => a - b))

function logOf(epochs: readonly number[]): ReplicaLog {
  const entries: [number, number][] = []
  epochs.forEach((epoch, offset) => {
    if (entries.at(-1)?.[0] !== epoch) entries.push([epoch, offset])
  })
  return {
    logDir: '/data/a',
    logStartOffset: 0,
    logEndOffset: epochs.length,
    highWatermark: 0,
    epochs: entries,
    sizeBytes: epochs.length * 100,
  }
}

/** Two logs of one partition: both took their records from leaders, so equal (epoch, offset) means equal before, too. */
const related = fc.tuple(records, fc.nat(12), records).map(([common, keep, other]) => {
  const shared = common.slice(0, keep)
  const from = shared.at(-1) ?? 0
  // Where they part, each goes on with epochs that the other does not have: even ones here, odd ones there.
  const mine = common.slice(keep).map((epoch) => (Math.max(epoch, from) + 1) * 2)
  const theirs = other.map((epoch) => (Math.max(epoch, from) + 1) * 2 + 1)
  const base = shared.map((epoch) => epoch * 2)
  return { leader: [...base, ...mine], follower: [...base, ...theirs], agreement: base.length }
})

test('a follower is truncated to what it shares with its new leader, record by record', async () => {
  await fc.assert(
    fc.property(related, ({ leader, follower, agreement }) => {
      const leaderLog = logOf(leader)
      const noted: ReplicaLog = {
        ...leaderLog,
        epochs: [...leaderLog.epochs.filter(([, start]) => start < leader.length), [99, leader.length]],
      }
      const cut = cutToLeader(logOf(follower), noted)
      expect(cut.logEndOffset).toBe(agreement)
      soundLog(cut)
    }),
    { numRuns: runs(500) },
  )
})

test('where an epoch ends is told as record by record', async () => {
  await fc.assert(
    fc.property(records, fc.integer({ min: 0, max: 6 }), (epochs, asked) => {
      const told = endOfEpoch(logOf(epochs), asked)
      const newest = epochs.at(-1)
      if (newest === undefined || asked > newest) {
        expect(told).toBeNull()
        return
      }
      const upTo = epochs.filter((epoch) => epoch <= asked)
      expect(told).toEqual({ epoch: upTo.at(-1) ?? asked, endOffset: upTo.length })
    }),
  )
})
