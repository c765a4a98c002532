import { expect, it, onTestFinished } from 'vitest'
import type { Planned } from '../../src/assessment/plan-of.js'
import { type Answer, holdForBetter, untilBetterAnswers } from '../../src/election/wait-for-better.js'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import type { ScenarioEvent } from '../../src/simulator/scenario/scenario-schema.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { startSimulator } from '../../src/simulator/simulator.js'
import { planRecovery } from '../read-status.js'

// What ends the waiting for a missing replica that may hold more. Each story is played on the simulator, one event between two looks.

const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Brokers 1 and 5 are down: each led a partition last, and has 1,000 records of it; broker 2 has 900, broker 3 has 10. */
const NIGHT = checkScenario(
  {
    clusterId: 'SIMULATED-wait',
    brokers: [1, 2, 3, 4, 5].map((id) => ({ id, state: id === 1 || id === 5 ? 'down' : 'up', logDirs: ['/d'] })),
    topics: [
      ...[1, 5].map((last) => ({
        name: `of-${last}`,
        partitions: [
          {
            partition: 0,
            assignment: [last, 2, 3],
            leader: -1,
            leaderEpoch: 3,
            isr: [],
            elr: [last],
            lastKnownElr: [last],
            logs: { [last]: log(1000), 2: log(900), 3: log(10) },
          },
        ],
      })),
      {
        name: 'led',
        partitions: [
          { partition: 0, assignment: [4, 3], leader: 4, leaderEpoch: 1, isr: [4], logs: { 4: log(500), 3: log(500) } },
        ],
      },
    ],
  },
  'test',
)

type Step = ScenarioEvent | 'nothing' | 'cannot be read'

/** Waits a minute for both while these happen, one before each look; time passes only while it sleeps. */
const waiting = (...steps: readonly (Step | readonly ScenarioEvent[])[]) => waitingFor(60_000, ...steps)

async function waitingFor(
  timeMs: number,
  ...steps: readonly (Step | readonly ScenarioEvent[])[]
): Promise<{ answer: Answer; passedMs: number }> {
  const simulator = await startSimulator(NIGHT)
  onTestFinished(() => simulator.stop())
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
  })
  onTestFinished(() => cluster.close())
  const options = { durationMs: 10_000, strategy: 'rank', method: 'auto', accepted: new Set<never>() } as const
  const first = await planRecovery(cluster, { kind: 'allOffline' }, options)
  const { held, now } = holdForBetter(first.plan, () => false)
  expect([held.map(({ brokers }) => brokers), now.partitions]).toEqual([[[1], [5]], []])

  const partitions = held.map(({ planned }) => planned)
  const left = [...steps]
  const look = async (): Promise<Planned> => {
    const step = left.shift() ?? 'nothing'
    if (step === 'cannot be read') throw new Error('connection lost')
    if (step !== 'nothing') for (const event of [step].flat()) await simulator.apply(event as ScenarioEvent)
    return planRecovery(cluster, { kind: 'named', partitions }, { ...options, readLed: true })
  }
  let passedMs = 0
  const clock = {
    monotonicMs: () => passedMs,
    now: () => new Date(passedMs),
    async sleep(ms: number) {
      passedMs += ms
    },
  }
  return { answer: await untilBetterAnswers(look, held, clock, timeMs), passedMs }
}

it('goes on while the cluster does not answer, and ends for a partition whose broker is back; the other one waits', async () => {
  const { answer, passedMs } = await waiting('nothing', 'cannot be read', { brokerUp: 1 })
  if (answer.kind !== 'answered') throw new Error(answer.kind)
  expect(answer.planned.plan.skipped).toMatchObject([{ topic: 'of-1', code: 'hasLeader', leader: 1 }])
  expect([answer.planned.plan.partitions, answer.lacking]).toEqual([[], []])
  expect(answer.held.map(({ planned }) => planned.topic)).toEqual(['of-5'])
  expect(passedMs).toBe(6_000)
})

it('elects no other leader than was confirmed when that one goes down meanwhile', async () => {
  const { answer } = await waiting({ brokerDown: 2 })
  expect(answer.kind).toBe('timeOver')
})

it('stops at an alarm, whatever partition it is about', async () => {
  const emptied = [{ brokerDown: 4 }, { replaceLogDir: { broker: 4, path: '/d' } }, { brokerUp: 4 }] as const
  expect((await waiting('nothing', emptied)).answer.kind).toBe('danger')
})

it('says what is lost where the broker returned with an empty disk and led at once', async () => {
  const emptied = [{ replaceLogDir: { broker: 1, path: '/d', electedAtOnce: true } }, { brokerUp: 1 }] as const
  const { answer } = await waiting(emptied)
  if (answer.kind !== 'answered') throw new Error(answer.kind)
  expect(answer.lacking).toEqual([{ topic: 'of-1', partition: 0, leader: 1, broker: 2, lost: 900 }])
})

it('ends after its time, also where nothing can be read any more', async () => {
  const { answer, passedMs } = await waiting(...Array<Step>(40).fill('cannot be read'))
  expect(answer).toEqual({ kind: 'timeOver', planned: null })
  expect(passedMs).toBe(60_000)
})

it('looks once even if the time was over before it began', async () => {
  const { answer } = await waitingFor(0)
  expect(answer).toMatchObject({ kind: 'timeOver', planned: { plan: { partitions: [{}, {}] } } })
})
