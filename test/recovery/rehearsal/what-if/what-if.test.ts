import { afterEach, describe, expect, it } from 'vitest'
import type { TopicPartition } from '../../../../src/kafka/cluster/snapshot.js'
import { openCopy } from '../../../../src/recovery/rehearsal/open-copy.js'
import { rehearse } from '../../../../src/recovery/rehearsal/rehearse.js'
import type { ChangeResult } from '../../../../src/recovery/rehearsal/what-if/apply-change.js'
import { parseChange } from '../../../../src/recovery/rehearsal/what-if/change.js'
import { checkScenario, type Scenario } from '../../../../src/simulator/scenario.js'
import { failedDirectory } from '../../../../src/simulator/scenarios/lessons.js'
import { changeView } from '../../../../src/views/rehearsal.js'
import { planRecovery } from '../../../read-status.js'

const open: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close()
})

const log = (end: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset: end, epochs: [[3, 0]] })
const brokers = (down: readonly number[]) =>
  [1, 2, 3].map((id) => ({ id, state: down.includes(id) ? 'down' : 'up', logDirs: ['/d'] }))

/** `led-0` is led by 1 and followed by 2, `lone-0` is on 1 alone, `lost-0` was led by 3 last. */
const cluster = (down: readonly number[]) =>
  checkScenario(
    {
      clusterId: 'SIMULATED-what-if',
      brokers: brokers(down),
      topics: [
        {
          name: 'led',
          partitions: [
            {
              partition: 0,
              assignment: [1, 2],
              leader: 1,
              leaderEpoch: 4,
              isr: [1, 2],
              logs: { 1: log(50), 2: log(50) },
            },
          ],
        },
        {
          name: 'lone',
          partitions: [{ partition: 0, assignment: [1], leader: 1, leaderEpoch: 4, logs: { 1: log(70) } }],
        },
        {
          name: 'lost',
          partitions: [
            {
              partition: 0,
              assignment: [3, 2],
              leader: -1,
              leaderEpoch: 4,
              elr: [3],
              lastKnownElr: [3],
              logs: { 3: log(90), 2: log(60) },
            },
          ],
        },
      ],
    },
    'what-if',
  )

/** What the changes do to a copy on which `led-0` alone is planned, which has a leader. */
const whatIf = (...changes: readonly string[]) => whatIfOn(cluster([3]), { topic: 'led', partition: 0 }, changes)

async function whatIfOn(
  scenario: Scenario,
  planned: TopicPartition,
  changes: readonly string[],
): Promise<readonly ChangeResult[]> {
  const real = await openCopy(scenario)
  open.push(() => real.close())
  const before = real.simulator.inspect().brokers
  const options = { durationMs: 10_000, strategy: 'rank', method: 'auto', accepted: new Set<never>() } as const
  const named = { kind: 'named', partitions: [planned] } as const
  const { plan, context, capabilities } = await planRecovery(real.cluster, named, options)
  const rehearsal = await rehearse(real.cluster, plan, {
    context,
    mode: capabilities.mode,
    electionAttempts: 3,
    durationMs: 10_000,
    changes: changes.map((text) => parseChange(text)!),
  })
  expect(real.simulator.inspect().brokers).toEqual(before)
  return rehearsal.changes
}

const shown = (changed: ChangeResult | undefined) =>
  changed?.partitions.map(({ topic, leaderBefore, leader, lost }) => [
    topic,
    leaderBefore,
    leader,
    lost.known,
    lost.atLeast,
  ])

const KEYS = { stop: 'x', startKilled: 'K' }

describe('what if, on the copy', () => {
  it('a broker stops: followers lead, partitions without one are offline, and no record is lost', async () => {
    const [stopped] = await whatIf('stop 1')
    expect(shown(stopped)).toEqual([
      ['led', 1, 2, 0, 0],
      ['lone', 1, null, 0, 0],
    ])
  })

  it('it starts with an empty disk: what it alone held is lost, what others hold is not', async () => {
    const [, started] = await whatIf('stop 1', 'start 1 empty')
    expect(shown(started)).toEqual([
      ['led', 2, 2, 0, 0],
      ['lone', null, null, 70, 70],
    ])
  })

  it('an emptied last leader is an alarm, and the next start that touches its partitions wipes the others', async () => {
    const [, , emptied, next] = await whatIf('stop 1', 'stop 2', 'start 2 empty', 'start 1')
    expect(emptied?.alarms.map(({ code, broker }) => [code, broker])).toEqual([['emptyLogMayLead', 2]])
    expect(shown(next)).toEqual([
      ['led', null, 2, 50, 50],
      ['lone', null, 1, 0, 0],
    ])
  })

  it('a broker that was down starts: it leads by its role, and what its log holds is said to be unknown', async () => {
    const [started, again] = await whatIf('start 3', 'start 3')
    expect(shown(started)).toEqual([['lost', null, 3, null, 0]])
    expect(again).toMatchObject({ happened: false, partitions: [] })
  })

  it('an unread disk is replaced: its log is known to be empty, and what it wipes as a leader is counted', async () => {
    const [emptied, , touched] = await whatIf('start 3 empty', 'stop 1', 'start 1')
    expect(shown(emptied)).toEqual([['lost', null, null, null, 0]])
    expect(shown(touched)).toContainEqual(['lost', null, 3, 60, 60])
  })

  it('what followed an unread log is as unknown as that', async () => {
    const [, , emptied] = await whatIf('start 3', 'stop 3', 'start 2 empty')
    expect(shown(emptied)).toContainEqual(['lost', 2, null, null, 0])
  })

  it('an unread disk with the only copy is replaced: that copy is deleted, also in a failed directory', async () => {
    const [failed] = await whatIfOn(failedDirectory, { topic: 'clicks', partition: 0 }, ['start 1 empty'])
    expect(failed?.partitions.filter(({ onlyCopyDeleted }) => onlyCopyDeleted)).toMatchObject([
      { topic: 'notes', lost: { known: null, all: true } },
    ])
    expect(JSON.stringify(changeView(failed!, false, KEYS))).toContain('notes-0: its only copy is deleted')
  })

  it('a start of a running broker is refused, and never shown as harmless', async () => {
    const [killed] = await whatIf('start 2 killed')
    expect(changeView(killed!, false, KEYS)).toEqual([
      { heading: 'THEN start 2 killed: not possible, broker 2 is up already: stop it first (x)' },
    ])
  })
})

it.each(['start', 'start x', 'stop 3 empty', 'start 3 new', 'restart 3'])('%s is no change', (text) => {
  expect(parseChange(text)).toBeNull()
})
