import { describe, expect, it } from 'vitest'
import { alarmLines } from '../../../../../src/console/console-header.js'
import { farewellLines } from '../../../../../src/console/farewell.js'
import type { FinishedRun, RunUnderWay } from '../../../../../src/console/model/run-progress.js'
import { sentOfPlan } from '../../../../../src/console/screens/plan/run/runs.js'
import type { OutcomeResult, PartitionOutcome } from '../../../../../src/election/apply/outcome.js'
import { reportOf } from '../../../../../src/election/apply/report.js'
import type { Alarm } from '../../../../../src/incident/detectors/alarm.js'
import { loadNamedScenario } from '../../../../../src/simulator/scenarios/named.js'
import { dataOf } from '../../shown-scenario.js'
import { EMPTY_PLAN } from './empty-plan.js'

// What is said of things sent, offline and lost is true at every moment.

function outcome(partition: number, result: OutcomeResult, predicted: number | null) {
  return {
    topic: 't',
    partition,
    result,
    code: null,
    error: null,
    leader: result === 'elected' ? 1 : null,
    designatedLeader: 1,
    attempts: 0,
    loss: { predicted, committed: predicted === null ? null : Math.floor(predicted / 2) },
  } satisfies PartitionOutcome
}

function finishedWith(outcomes: readonly PartitionOutcome[], endedAt: Date, requests = 3): FinishedRun {
  const report = reportOf(outcomes, { durationMs: 1, requests, ordersLeft: [], openJournal: null })
  return { plan: EMPTY_PLAN, by: null, clusterName: null, report, salvage: null, endedAt, saved: null, unreadDisks: [] }
}

describe('what was sent', () => {
  const electing: RunUnderWay = { plan: EMPTY_PLAN, salvage: null }

  it('is told of each plan alone', () => {
    const finished = finishedWith([outcome(0, 'elected', 0)], new Date(0))
    expect(sentOfPlan({ run: null, finished }, 'another')).toBe('Nothing of this plan has been sent.')
    expect(sentOfPlan({ run: null, finished }, 'p')).toContain('3 requests')
    expect(sentOfPlan({ run: electing, finished: null }, 'p')).toContain('being applied')
  })
})

describe('alarms in the header', () => {
  const alarm = (code: Alarm['code'], broker: number): Alarm => ({
    code,
    broker,
    text: `Stop ${broker}.`,
    partitions: [],
  })

  it('are one line of each kind, which names every broker', () => {
    const lines = alarmLines([
      alarm('emptyLogMayLead', 1),
      alarm('unreadLogMayLead', 4),
      alarm('emptyLogMayLead', 2),
      alarm('emptyLogMayLead', 3),
    ])
    expect(lines).toEqual(['Stop 1. The same holds for brokers 2 and 3. Press ! for the steps.', 'Stop 4.'])
  })
})

describe('what is left on leaving', () => {
  it('counts what the last run elected, also before the cluster was read again', async () => {
    const data = await dataOf(loadNamedScenario('night-shift'))
    const offline = data.watched.snapshot!.partitions.filter(({ leader }) => leader === null)
    const lineAt = (finished: FinishedRun | null) => farewellLines({ ...data, finished }, data.now)[0]
    expect(lineAt(null)).toContain(`: ${offline.length} of `)
    const elected = offline.slice(0, 7).map(({ topic, partition }) => ({
      ...outcome(partition, 'elected', 0),
      topic,
    }))
    const { readAt } = data.watched.snapshot!
    expect(lineAt(finishedWith(elected, new Date(readAt.getTime() + 1)))).toContain(`: ${offline.length - 7} of `)
    // Read after the run: what it shows counts.
    expect(lineAt(finishedWith(elected, new Date(readAt.getTime() - 1)))).toContain(`: ${offline.length} of `)
  })
})

it('a console that has lost the connection says of when its last count is', async () => {
  const data = await dataOf(loadNamedScenario('emptied-leader'))
  const { watched } = data
  expect(farewellLines(data, data.now)[0]).toMatch(/partitions offline$/)
  const [line] = farewellLines({ ...data, watched: { ...watched, failure: 'no broker could be reached' } }, data.now)
  expect(line).toMatch(/partitions offline at \d\d:\d\d; the connection was lost after that$/)
})
