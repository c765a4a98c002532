import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { runPlan } from '../../../src/election/apply/apply-plan.js'
import type { RecoveryReport } from '../../../src/election/apply/outcome.js'
import type { ClusterToRecover } from '../../../src/election/apply/ports.js'
import { findUnfinished } from '../../../src/election/journal/found.js'
import type { JournalStorage } from '../../../src/election/journal/storage.js'
import { restoreReplicaOrder } from '../../../src/election/restore/restore.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { RefusedError } from '../../../src/lib/refused.js'
import { FakeCluster } from '../../election/apply/fake-cluster.js'
import { OPTIONS, offlinePartition, planOf, portsFor, RESTORE_OPTIONS } from '../../election/apply/recovery-bench.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'
import { FakeProcesses, MemoryStorage } from '../../election/journal/memory-storage.js'
import { runs } from '../../runs.js'

// Proves, over interleavings of every step of two processes on one cluster: on one machine one of them writes at most; on two machines,
// where nothing can keep them apart, neither overwrites an order that it was not shown as its own or as the planned one.

const NAMES = ['t-0', 't-1']
const ORIGINAL = [1, 4, 2, 3]

/** Broker 3 is first by rank, 2 by length, and Kafka would take 4: two operators may well choose differently, and both re-order. */
function cluster(): FakeCluster {
  const log = (logEndOffset: number, epoch: number) => ({
    logStartOffset: 0,
    logEndOffset,
    epochs: [
      { epoch: 0, startOffset: 0 },
      { epoch, startOffset: 95 },
    ],
  })
  const logs = new Map([
    [2, log(110, 3)],
    [3, log(100, 4)],
    [4, log(96, 3)],
  ])
  const partitions = [0, 1].map((partition) => offlinePartition(partition, { replicas: ORIGINAL, logs }))
  return new FakeCluster(new VirtualClock(), new Set([2, 3, 4]), partitions)
}

interface Machine {
  readonly process: FakeProcesses
  readonly disk: Map<string, Uint8Array>
  /** Reorderings that this process sent although it had last been shown an order that was not the planned one, nor its own. */
  readonly overwrote: string[]
  writes: number
  end: RecoveryReport | RefusedError | null
}

function machine(pid: number, disk = new Map<string, Uint8Array>()): Machine {
  return { process: new FakeProcesses(pid), disk, overwrote: [], writes: 0, end: null }
}

/** The cluster as one process has it: each request waits for its turn. */
function clusterFor(fake: FakeCluster, scheduler: fc.Scheduler, of: Machine, plan: Plan): ClusterToRecover {
  const turn = async <T>(act: () => Promise<T>): Promise<T> => {
    await scheduler.schedule(Promise.resolve())
    return act()
  }
  const shown = new Map<string, string>()
  const own = new Map<string, string>()
  const planned = new Map(plan.partitions.map((one) => [partitionName(one), String(one.evidence.state.replicas)]))
  return {
    readPartitions: (partitions, parts) =>
      turn(async () => {
        const read = await fake.readPartitions(partitions, parts)
        for (const state of read.found) shown.set(partitionName(state), String(state.replicas))
        return read
      }),
    readReplicaLogs: (partitions) => turn(() => fake.readReplicaLogs(partitions)),
    pendingMoves: (partitions) => turn(() => fake.pendingMoves(partitions)),
    reorder: (orders) =>
      turn(async () => {
        of.writes += 1
        for (const order of orders) {
          const name = partitionName(order)
          const seen = shown.get(name)
          if (seen !== planned.get(name) && seen !== own.get(name)) of.overwrote.push(`${name}: ${seen}`)
          if (!own.has(name)) own.set(name, String(order.replicas))
        }
        return fake.reorder(orders)
      }),
    elect: (election) =>
      turn(async () => {
        of.writes += 1
        if (election.kind === 'preferred') throw new Error('a plan makes no preferred election')
        return fake.elect(election)
      }),
  }
}

function storageFor(scheduler: fc.Scheduler, disk: Map<string, Uint8Array>): JournalStorage {
  const storage = new MemoryStorage(disk)
  const turn = () => scheduler.schedule(Promise.resolve())
  return {
    pathOf: (name) => storage.pathOf(name),
    list: () => turn().then(() => storage.list()),
    async *read(name) {
      await turn()
      yield* storage.read(name)
    },
    probe: () => turn().then(() => storage.probe()),
    async create(name) {
      await turn()
      const file = await storage.create(name)
      return { append: (bytes) => turn().then(() => file.append(bytes)), close: () => file.close() }
    },
    open: (name) => turn().then(() => storage.open(name)),
    rename: (from, to) => turn().then(() => storage.rename(from, to)),
  }
}

interface Meeting {
  /** Both operators choose the same leader. */
  readonly same: boolean
  /** The second one plans after so many turns: it may see an order of the first, and cannot know that it is none. */
  readonly plansAfter: number
}

const anyMeeting: fc.Arbitrary<Meeting> = fc.record({
  same: fc.boolean(),
  plansAfter: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 60 })),
})

async function bothApply(
  scheduler: fc.Scheduler,
  fake: FakeCluster,
  machines: readonly Machine[],
  { same, plansAfter }: Meeting,
) {
  const done = machines.map(async (one, index) => {
    const strategy = index === 1 && !same ? ('longest-log' as const) : ('rank' as const)
    if (index === 1) for (let turn = 0; turn < plansAfter; turn += 1) await scheduler.schedule(Promise.resolve())
    const plan = await planOf(fake, NAMES, { accepted: new Set(['contested']), strategy })
    const ports = {
      journals: { storage: storageFor(scheduler, one.disk), processes: one.process },
      clock: fake.clock,
    }
    const options = { ...OPTIONS, context: { ...OPTIONS.context, strategy } }
    one.end = await runPlan(clusterFor(fake, scheduler, one, plan), plan, ports, options, () => {}).catch(
      (error: unknown) => {
        if (error instanceof RefusedError) return error
        throw error
      },
    )
  })
  await scheduler.waitFor(Promise.all(done))
}

test('on one machine: one of them writes at most, the other is refused and has sent nothing', async () => {
  const ends = new Map<string, number>()
  await fc.assert(
    fc.property(fc.scheduler(), anyMeeting, async (scheduler, meeting) => {
      const fake = cluster()
      const disk = new Map<string, Uint8Array>()
      const machines = [machine(1, disk), machine(2, disk)]
      await bothApply(scheduler, fake, machines, meeting)
      const refused = machines.filter(({ end }) => end instanceof RefusedError)
      for (const { end, writes } of refused) {
        expect(end).toMatchObject({ reason: 'running', message: expect.stringMatching(/process [12]\b.*\/journals\//) })
        expect(writes).toBe(0)
      }
      for (const name of NAMES) expect(fake.partition(name).replicas).toEqual(ORIGINAL)
      // One after the other they may both run: the second then finds leaders.
      const wrote = machines.filter(({ writes }) => writes > 0)
      expect(wrote.length).toBeLessThanOrEqual(1)
      ends.set(`${refused.length} refused`, (ends.get(`${refused.length} refused`) ?? 0) + 1)
      expect(fake.violations).toEqual([])
      expect(await findUnfinished(new MemoryStorage(disk), new FakeProcesses(3))).toEqual([])
    }),
    { numRuns: runs(50) },
  )
  // It did happen that one went on while the other was refused.
  expect(ends.get('1 refused')).toBeGreaterThan(0)
})

test('on two machines: no order of the other is overwritten, what is not as before is told, and the original stands in a journal', async () => {
  let met = 0
  await fc.assert(
    fc.property(fc.scheduler(), anyMeeting, async (scheduler, meeting) => {
      const fake = cluster()
      const machines = [machine(1), machine(2)]
      await bothApply(scheduler, fake, machines, meeting)
      for (const one of machines) expect(one.overwrote).toEqual([])
      const reports = machines.map(({ end }) => end as RecoveryReport)
      for (const name of NAMES) {
        const order = String(fake.partition(name).replicas)
        const leader = fake.partition(name).leader
        const told = reports.map((report) => report.outcome.find((one) => partitionName(one) === name)!)
        // Who says elected is right about who leads now; anyone who found the other's work says so.
        for (const one of told) {
          if (one.result === 'elected') expect(leader).toBe(one.designatedLeader)
          if (one.result === 'failed' || one.result === 'stale' || one.result === 'unknown') {
            expect(one.error).not.toBeNull()
            met += 1
          }
        }
        if (order === String(ORIGINAL)) continue
        const left = reports.flatMap((report) => report.ordersLeft).filter((one) => partitionName(one) === name)
        const open = reports.filter(({ openJournal }) => openJournal !== null)
        expect(left.length + open.length, `${name} [${order}] ${JSON.stringify(told)}`).toBeGreaterThan(0)
        const journals = machines.flatMap(({ disk }) =>
          [...disk.values()].map((bytes) => Buffer.from(bytes).toString()),
        )
        expect(journals.join('')).toContain(`"original":[${ORIGINAL.join()}]`)
      }
      // What stayed open is restored by restore on that machine, or told.
      for (const one of machines) {
        one.process.restart()
        const storage = new MemoryStorage(one.disk)
        const found = await findUnfinished(storage, one.process)
        const report = await restoreReplicaOrder(fake, found, portsFor(fake, storage, one.process), RESTORE_OPTIONS)
        expect(report.unknown).toEqual([])
      }
    }),
    { numRuns: runs(50) },
  )
  expect(met).toBeGreaterThan(0)
})
