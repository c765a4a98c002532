import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Plan, PlannedPartition } from '../../../src/assessment/plan/plan.js'
import { isPlanned } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import type { PartitionOutcome, RecoveryReport } from '../../../src/election/apply/outcome.js'
import { leaderLogIn } from '../../../src/election/apply/partition-outcome.js'
import { reportOf } from '../../../src/election/apply/report.js'
import { applyNotingDisks, recordElection } from '../../../src/election/note-election.js'
import { adviceToSaveUnreadDisks } from '../../../src/incident/detectors/unread-disks-advice.js'
import { keepFacts } from '../../../src/incident/incident-stores.js'
import { partitionName, type TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import { clusterContext } from '../../../src/kafka/replication/planning-context.js'
import type { ReplicaLog } from '../../../src/simulator/model/replica-log.js'
import type { ScenarioEvent } from '../../../src/simulator/scenario.js'
import { notRead, planningContext } from '../../recovery/scenario-evidence.js'
import { PlayedNight } from './played-night.js'

// An election that left a disk unread is remembered until there is nothing left to save on that disk. On the simulated controller.

const BROKERS = [1, 2, 3]
const REPORT = '/reports/report.json'
const ACCEPTED = new Set(['empty', 'unread', 'unknownEpoch', 'contested'] as const)

const append = (topic: string, partition = 0): ScenarioEvent => ({ appendRecords: { topic, partition, records: 5 } })
const kill = (broker: number): ScenarioEvent => ({ brokerDown: { broker, kill: true } })
const start = (broker: number): ScenarioEvent => ({ brokerUp: broker })

function nightOf(topics: readonly string[], elr = false): PlayedNight {
  return new PlayedNight({
    elr,
    brokers: BROKERS.map((id) => ({ id, logDirs: ['/d'] })),
    topics: topics.map((name) => ({
      name,
      partitions: [{ partition: 0, assignment: BROKERS, leader: 1, leaderEpoch: 0, isr: BROKERS }],
    })),
  })
}

async function played(night: PlayedNight, events: readonly ScenarioEvent[]): Promise<PlayedNight> {
  for (const event of events) await night.apply(event)
  return night
}

function planOf(night: PlayedNight): Plan {
  const snapshot = night.snapshot()
  const { brokers, topicConfigs } = clusterContext(snapshot)
  const context = planningContext(brokers, { topicConfigs, accepted: ACCEPTED, elections: 'designated' })
  const partitions = snapshot.partitions
    .filter(({ leader }) => leader === null)
    .map((state) => planPartition(night.evidenceOf(state), context))
    .filter(isPlanned)
  return {
    planId: 'plan',
    clusterId: snapshot.clusterId,
    createdAt: new Date(0),
    method: 'designated',
    strategy: 'rank',
    partitions,
    skipped: [],
  }
}

function outcomeOf(one: PlannedPartition, leader: number | null): PartitionOutcome {
  const { topic, partition, designatedLeader } = one
  const loss = { predicted: 0, committed: 0 }
  const rest = { code: null, error: null, attempts: 1, loss }
  return { topic, partition, result: leader === null ? 'failed' : 'elected', leader, designatedLeader, ...rest }
}

/** As both front ends do it. @returns what got a leader */
async function electAll(night: PlayedNight): Promise<readonly PlannedPartition[]> {
  const plan = planOf(night)
  const elect = async (): Promise<RecoveryReport> => {
    for (const one of plan.partitions) night.elect(one.topic, one.partition, one.designatedLeader)
    const leaderOf = new Map(night.snapshot().partitions.map((state) => [partitionName(state), state.leader]))
    const outcomes = plan.partitions.map((one) => {
      const leader = leaderOf.get(partitionName(one))
      return outcomeOf(one, typeof leader === 'number' ? leader : null)
    })
    return reportOf(outcomes, { durationMs: 0, requests: 1, ordersLeft: [], openJournal: null })
  }
  const report = await applyNotingDisks(night.memory, plan, elect)
  const { problem } = await recordElection(night.memory, plan, report, REPORT)
  expect(problem).toBeNull()
  const elected = new Set(report.outcome.filter(({ result }) => result === 'elected').map(partitionName))
  return plan.partitions.filter((one) => elected.has(partitionName(one)))
}

async function advice(night: PlayedNight): Promise<string> {
  return adviceToSaveUnreadDisks((await night.situation(night.snapshot())).unreadDisks)
    .flatMap(({ text, words }) => [text, words.join(' ')])
    .join('\n')
}

/** Broker 3 led last, alone, and holds records that no other has; it is down, and another was elected. */
async function electedWithoutBroker3(): Promise<PlayedNight> {
  const night = await played(nightOf(['ledger']), [append('ledger'), kill(1), kill(2), append('ledger'), kill(3)])
  await played(night, [start(1), start(2)])
  expect(await electAll(night)).toHaveLength(1)
  return night
}

describe('after an election that left a disk unread', () => {
  it('says to save the disk before its broker starts, until it has followed the new leader', async () => {
    const night = await electedWithoutBroker3()
    const said = await advice(night)
    expect(said).toContain('Before broker 3 starts again, mount its disk and save what only it holds')
    expect(said).toContain(`salvage take --log-dir MOUNTED_DIR --report ${REPORT}`)
    // Nothing else is remembered: the later looks must not drop it.
    expect(await advice(night)).toBe(said)
    await night.apply(start(3))
    expect(await advice(night)).not.toContain('save')
    await night.apply(kill(3))
    expect(await advice(night)).not.toContain('save')
    expect((await night.memory.load('night')).unreadDisks).toEqual([])
  })

  it('still says so when the leader is down again, and when an alarm forbids all starts', async () => {
    const night = await electedWithoutBroker3()
    await played(night, [kill(1), kill(2)])
    await night.apply(start(1))
    expect(await advice(night)).toContain('Before broker 3 starts again')
  })

  it('names each broker that may hold more, also one that had left the ISR before', async () => {
    const night = nightOf(['ledger'])
    const failing = [1, 3, 2].flatMap((broker) => [append('ledger'), kill(broker)])
    await played(night, [...failing, start(1)])
    expect(night.snapshot().partitions).toMatchObject([{ isr: [2] }])
    await electAll(night)
    const text = await advice(night)
    expect(text).toContain('Before brokers 2 and 3 start again, mount their disks')
    expect(text).toContain('Repeat --log-dir to save all of them')
  })

  it('names the disk where Kafka elected another replica than the planned one', async () => {
    const night = await played(nightOf(['ledger']), [
      append('ledger'),
      kill(1),
      kill(2),
      append('ledger'),
      kill(3),
      start(1),
      start(2),
    ])
    const plan = planOf(night)
    const planned = plan.partitions[0]!
    const leader = planned.designatedLeader === 1 ? 2 : 1
    night.elect('ledger', 0, leader)
    const outcome = { ...outcomeOf(planned, leader), result: 'failed', ...leaderLogIn(planned, leader) } as const
    const report = reportOf([outcome], { durationMs: 0, requests: 1, ordersLeft: [], openJournal: null })
    const { disks } = await recordElection(night.memory, plan, report, REPORT)
    expect(disks).toMatchObject([{ broker: 3, partitions: [{ electedLeader: leader }] }])
    expect(await advice(night)).toContain('Before broker 3 starts again')
  })

  /** `laterBy`: leader epochs from the remembered election to that of the report; null: it has none. `path`: where it is a copy. */
  async function savedWith(
    { memory }: PlayedNight,
    { laterBy, path, leader }: { laterBy: number | null; path?: string; leader?: number },
  ) {
    const { report, partitions } = (await memory.load('night')).unreadDisks.find(({ broker }) => broker === 3)!
    const saved = partitions.map((one) => ({
      ...one,
      leader: leader ?? one.electedLeader!,
      leaderLog: laterBy === null ? {} : { leaderEpoch: one.leaderEpoch + laterBy },
    }))
    const { unreadDisks } = await keepFacts(memory, 'night', {
      type: 'logsSaved',
      broker: 3,
      path: path ?? report!,
      saved,
    })
    return { disks: unreadDisks.filter(({ broker }) => broker === 3) }
  }

  it.each([
    ['an earlier election', { laterBy: -2 }, [3]],
    ['a plan for another leader, which was not run', { laterBy: 0, leader: 9, path: '/plan.json' }, [3]],
    ['a later election', { laterBy: 2, path: '/other' }, []],
    ['the same report, without epochs', { laterBy: null }, []],
    ['another report, without epochs', { laterBy: null, path: '/other' }, [3]],
  ])('knows what is still unsaved after a comparison with %s', async (_, report, unsaved) => {
    const { disks } = await savedWith(await electedWithoutBroker3(), report)
    expect(disks.map(({ broker }) => broker)).toEqual(unsaved)
  })

  it('is silent once its records were saved', async () => {
    const night = await electedWithoutBroker3()
    await savedWith(night, { laterBy: 0 })
    expect(await advice(night)).not.toContain('save')
  })

  it('knows it after a run that was killed, and forgets it after one that sent nothing', async () => {
    const night = await played(nightOf(['ledger']), [append('ledger'), kill(1), kill(2), append('ledger'), kill(3)])
    await played(night, [start(1), start(2)])
    const plan = planOf(night)
    const refused = applyNotingDisks(night.memory, plan, () => Promise.reject(new Error('read-only')))
    await expect(refused).rejects.toThrow('read-only')
    expect((await night.memory.load('night')).unreadDisks).toEqual([])
    void applyNotingDisks(night.memory, plan, () => new Promise(() => {}))
    await expect.poll(async () => (await night.memory.load('night')).unreadDisks).toHaveLength(1)
    expect(await advice(night)).not.toContain('copy its log directories')
    night.elect('ledger', 0, 2)
    expect(await advice(night)).toContain('Before broker 3 starts again, copy its log directories to another disk')
  })

  it('is silent where a killed run has elected nothing, and the last leader came back by itself', async () => {
    const night = nightOf(['ledger'])
    await played(night, [...[1, 2, 3].flatMap((id) => [append('ledger'), kill(id)]), start(1)])
    await keepFacts(night.memory, 'night', {
      type: 'electionPlanned',
      planned: planOf(night).partitions,
    })
    await night.apply(start(3))
    expect(night.snapshot().partitions).toMatchObject([{ leader: 3 }])
    expect(await advice(night)).not.toContain('save')
    // Nor later, when others have led it since.
    await played(night, [kill(1), kill(3), start(1), start(3)])
    expect(await advice(night)).not.toContain('save')
  })

  it('says nothing of a broker that is up and was only late, unless it goes down before it follows', async () => {
    const night = await played(nightOf(['ledger']), [append('ledger'), kill(1), append('ledger'), kill(3), kill(2)])
    await played(night, [start(1), start(3)])
    const late = planOf(night)
    const [planned] = late.partitions
    const replicas = planned!.evidence.replicas.map((log) => (log.broker === 1 ? notRead(1, 'late') : log))
    const plan = { ...late, partitions: [{ ...planned!, evidence: { ...planned!.evidence, replicas } }] }
    const report = reportOf([outcomeOf(planned!, 3)], { durationMs: 0, requests: 1, ordersLeft: [], openJournal: null })
    const { disks } = await recordElection(night.memory, plan, report, REPORT)
    expect(disks.map(({ broker }) => broker)).toEqual([2])
    expect((await night.memory.load('night')).unreadDisks.map(({ broker }) => broker)).toEqual([1, 2])
  })

  it('raises no alarm about a topic that nothing was written to, and forgets one that was created again', async () => {
    const night = await played(nightOf(['new']), [kill(1), kill(2), kill(3), start(1), start(2)])
    await electAll(night)
    const said = await advice(night)
    expect(said).not.toContain('Before broker 3 starts')
    expect(said).toContain('whether the unread logs hold records is unknown')
    const snapshot = night.snapshot()
    const partitions = snapshot.partitions.map((state) => ({ ...state, topicId: 'another' }))
    expect((await night.situation({ ...snapshot, partitions })).unreadDisks).toEqual([])
  })
})

const broker = fc.constantFrom(...BROKERS)
const events: fc.Arbitrary<ScenarioEvent | 'elect'> = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(append('a'), append('b')) },
  { weight: 4, arbitrary: fc.record({ brokerDown: fc.record({ broker, kill: fc.boolean() }) }) },
  { weight: 3, arbitrary: fc.record({ brokerUp: broker }) },
  { weight: 2, arbitrary: fc.constant('elect' as const) },
)

const textOf = (log: ReplicaLog | undefined) => JSON.stringify([log?.logStartOffset, log?.logEndOffset, log?.epochs])

it('no record that an election left on an unread disk is deleted by a start that was not warned of', async () => {
  let warned = 0
  await fc.assert(
    fc.property(fc.array(events, { minLength: 6, maxLength: 24 }), fc.boolean(), async (story, elr) => {
      const night = nightOf(['a', 'b'], elr)
      /** Logs that were down at an election and hold what the elected leader lacks. */
      const owed = new Map<string, { readonly id: number; readonly at: TopicPartition; readonly log: string }>()
      for (const event of story) {
        if (event !== 'elect') await night.apply(event)
        else {
          for (const { topic, partition, designatedLeader } of await electAll(night)) {
            const logs = night.logs(topic, partition)
            for (const id of night.down()) {
              const ends = [logs.get(id)?.logEndOffset ?? 0, logs.get(designatedLeader)?.logEndOffset ?? 0] as const
              if (ends[0] <= ends[1]) continue
              owed.set(`${id} ${topic}`, { id, at: { topic, partition }, log: textOf(logs.get(id)) })
            }
          }
        }
        const { unreadDisks } = await night.situation(night.snapshot())
        for (const [key, { id, at, log }] of owed) {
          const leads = night.snapshot().partitions.some((state) => state.topic === at.topic && state.leader === id)
          if (leads || textOf(night.logs(at.topic, at.partition).get(id)) !== log) owed.delete(key)
          else if (!night.isUp(id)) {
            warned += 1
            const disk = unreadDisks.find((one) => one.broker === id)
            expect(disk?.partitions.map(partitionName), night.story()).toContain(partitionName(at))
          }
        }
      }
      // It ends: with everyone in sync nothing is remembered.
      for (const id of BROKERS) await night.apply(start(id))
      await electAll(night)
      const all = night.snapshot()
      if (all.partitions.every(({ isr }) => isr.length === BROKERS.length)) {
        await night.situation(all)
        expect((await night.memory.load('night')).unreadDisks, night.story()).toEqual([])
      }
    }),
  )
  expect(warned).toBeGreaterThan(5)
})
