import fc from 'fast-check'
import { expect, test } from 'vitest'
import { startFindings } from '../../../src/cli/json/start-advice.js'
import { alarmsForbidStarts } from '../../../src/incident/detectors/alarm.js'
import { alarmsFromFindings } from '../../../src/incident/detectors/alarms.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { epochTimers } from '../../../src/lib/clock.js'
import { buildCluster } from '../../../src/simulator/build.js'
import { Controller } from '../../../src/simulator/controller/controller.js'
import { Events } from '../../../src/simulator/events.js'
import { type Inspection, inspect } from '../../../src/simulator/inspect.js'
import type { ScenarioEvent } from '../../../src/simulator/scenario.js'
import { notRead, planningContext, replicaLog } from '../../recovery/scenario-evidence.js'
import { scenarioOf } from '../../simulator/client.js'
import { touchesAlone, touchFindings } from './detected.js'

// What is advised of starts, done on the simulated controller, which real ones were compared with (test/real-brokers/twin).

const BROKERS = [1, 2, 3]
const broker = fc.constantFrom(...BROKERS)

type Step = { readonly event: ScenarioEvent } | { readonly unclean: 'true' | 'false' }

const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ event: fc.record({ brokerUp: broker }) }) },
  {
    weight: 4,
    arbitrary: fc.record({ event: fc.record({ brokerDown: fc.record({ broker, kill: fc.boolean() }) }) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      event: fc.record({
        appendRecords: fc.record({
          topic: fc.constant('t'),
          partition: fc.constant(0),
          records: fc.integer({ min: 1, max: 9 }),
        }),
      }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ unclean: fc.constantFrom('true' as const, 'false' as const) }) },
)

const append: Step = { event: { appendRecords: { topic: 't', partition: 0, records: 2 } } }

/** Brokers go one after the other, with records between; then some return, or unclean elections are switched. */
const outages: fc.Arbitrary<Step[]> = fc
  .record({
    before: fc.array(step, { maxLength: 4 }),
    order: fc.shuffledSubarray(BROKERS, { minLength: 2 }),
    kill: fc.array(fc.boolean(), { minLength: 3, maxLength: 3 }),
    later: fc.array(step, { maxLength: 4 }),
  })
  .map(({ before, order, kill, later }) => [
    ...before,
    ...order.flatMap((id, index): Step[] => [
      append,
      { event: { brokerDown: { broker: id, kill: kill[index] ?? true } } },
    ]),
    ...later,
  ])

interface Setting {
  readonly assignment: readonly number[]
  readonly minIsr: number
  readonly elr: boolean
}

async function after(steps: readonly Step[], { assignment, minIsr, elr }: Setting) {
  const cluster = buildCluster(
    scenarioOf({
      elr,
      brokers: BROKERS.map((id) => ({ id, logDirs: ['/data/a'] })),
      topics: [
        {
          name: 't',
          config: { 'min.insync.replicas': String(minIsr) },
          partitions: [{ partition: 0, assignment, leader: assignment[0], leaderEpoch: 0, isr: assignment }],
        },
      ],
    }),
    { ...epochTimers, after: () => () => {} },
  )
  const controller = new Controller(cluster, null)
  const events = new Events(controller, { open: async () => {}, close: async () => {} })
  for (const one of steps) {
    if ('event' in one) await events.apply(one.event)
    else cluster.topics.get('t')!.config.set('unclean.leader.election.enable', one.unclean)
  }
  const unclean = cluster.topics.get('t')!.config.get('unclean.leader.election.enable') === 'true'
  return { seen: inspect(cluster), unclean, events, controller }
}

/** What a right reader makes of it. */
function readOf(
  { brokers, partition }: Inspection,
  unclean: boolean,
): { evidence: PartitionEvidence; context: PlanningContext } {
  const { leader, leaderEpoch, replicas, isr, elr, lastKnownElr, logs } = partition('t', 0)!
  const isUp = (id: number) => brokers.get(id) === 'up'
  const config = { minInsyncReplicas: 1, uncleanLeaderElection: unclean, cleanupPolicy: 'delete', remoteStorage: false }
  return {
    evidence: {
      state: {
        topic: 't',
        topicId: null,
        partition: 0,
        leader: leader < 0 ? null : leader,
        leaderEpoch,
        replicas,
        isr,
        elr,
        lastKnownElr,
        offlineReplicas: replicas.filter((id) => !isUp(id)),
      },
      replicas: replicas.map((id) => {
        const log = logs.get(id)!
        return isUp(id) ? replicaLog(id, { ...log, epochs: log.epochs }) : notRead(id, 'down')
      }),
      readAt: new Date(0),
    },
    context: { ...planningContext(new Map(brokers)), topicConfigs: new Map([['t', config]]) },
  }
}

const settings = fc.record({
  assignment: fc.shuffledSubarray(BROKERS, { minLength: 3 }),
  minIsr: fc.constantFrom(1, 2),
  elr: fc.boolean(),
})

test('a start that brings a partition back cuts neither its log nor one that was read, unless that is said', async () => {
  let advised = 0
  await fc.assert(
    fc.asyncProperty(outages, settings, async (steps, setting) => {
      const { seen, unclean } = await after(steps, setting)
      const { evidence, context } = readOf(seen, unclean)
      const before = seen.partition('t', 0)!
      const read = evidence.replicas.flatMap((log) => (log.kind === 'read' ? [log.broker] : []))
      for (const { broker: id, bringsBack, cuts, harms } of startFindings(evidence, context)) {
        if (!bringsBack || harms || cuts !== null) continue
        advised += 1
        const { events, seen: now } = await after(steps, setting)
        await events.apply({ brokerUp: id })
        for (const one of [id, ...read]) {
          expect(now.partition('t', 0)!.logs.get(one)!.logEndOffset).toBeGreaterThanOrEqual(
            before.logs.get(one)!.logEndOffset,
          )
        }
      }
    }),
    { numRuns: 400 },
  )
  expect(advised).toBeGreaterThan(20)
})

test('where no alarm forbids starts, no start and no timer loses what the last leader alone holds', async () => {
  let started = 0
  await fc.assert(
    fc.asyncProperty(outages, settings, async (steps, setting) => {
      const { seen, unclean } = await after(steps, setting)
      const { evidence, context } = readOf(seen, unclean)
      const { state } = evidence
      const alive = state.replicas.filter((id) => seen.brokers.get(id) === 'up')
      const [last] = setting.elr ? state.lastKnownElr! : state.isr
      if (state.leader !== null || last === undefined || alive.length === 0) return
      const snapshot = { brokers: [], partitions: [state], problems: [], internalTopics: new Set<string>() }
      if (alarmsForbidStarts(alarmsFromFindings(snapshot, touchesAlone(touchFindings([evidence], context)), context)))
        return
      const before = seen.partition('t', 0)!.logs.get(last)!.logEndOffset
      for (const id of BROKERS.filter((one) => !alive.includes(one))) {
        // Starting a replica that may lead before the last leader is up is warned of by itself.
        const finding = startFindings(evidence, context).find((one) => one.broker === id)
        if (finding !== undefined && (finding.harms || (finding.before ?? finding.cuts) !== null)) continue
        const { events, controller, seen: now } = await after(steps, setting)
        await events.apply({ brokerUp: id })
        controller.electUncleanly()
        started += 1
        expect(now.partition('t', 0)!.logs.get(last)!.logEndOffset).toBeGreaterThanOrEqual(before)
      }
    }),
    { numRuns: 400 },
  )
  expect(started).toBeGreaterThan(20)
})
