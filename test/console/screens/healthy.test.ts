import { describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { healthLines } from '../../../src/console/screens/partitions/health-lines.js'
import { NOTHING_REMEMBERED, type RememberedFacts } from '../../../src/incident/detectors/remembered.js'
import type { ClusterSnapshot } from '../../../src/kafka/cluster/snapshot.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { plainText } from '../../../src/views/layout/line.js'
import { memoryStore } from '../../memory-store.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

// A cluster without offline partitions shows how it stands, in numbers that follow from what was read, and no groups of nothing.

const log = { logDir: '/data/a', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }
const calm = (down: readonly number[] = []) =>
  checkScenario(
    {
      clusterId: 'SIMULATED-calm',
      brokers: [1, 2, 3].map((id) => ({ id, state: down.includes(id) ? 'down' : 'up', logDirs: ['/data/a'] })),
      topics: [
        {
          name: 'orders',
          partitions: [0, 1, 2, 3].map((partition) => ({
            partition,
            assignment: [1, 2, 3],
            leader: 1 + (partition % 2),
            isr: [1, 2, 3].filter((id) => !down.includes(id)),
            elr: [],
            lastKnownElr: [],
            logs: { 1: log, 2: log, 3: log },
          })),
        },
      ],
    },
    'test',
  )
const flat = (lines: readonly string[]) => lines.join('\n').replace(/ {2,}/g, ' ')

describe('a healthy cluster', () => {
  it.each([
    [80, 24],
    [60, 20],
    [200, 50],
  ])('is one clear picture at %ix%i, without groups, losses or a cursor', async (columns, rows) => {
    const { body, bottom, lines } = new DrawnConsole(await dataOf(calm()), { columns, rows }).frame()
    const text = flat(body)
    expect(text).toContain('All 4 partitions have a leader.')
    expect(text).toContain('Brokers all 3 up')
    expect(text).toContain('Replicas all in sync')
    expect(text).toContain('Log directories 3 online')
    expect(text).toContain('Nothing has been sent.')
    expect(text).not.toMatch(/GROUPS TO PLAN BY HAND|\?|^>/m)
    expect(bottom.join('')).not.toMatch(/plan|mark|open/)
    expect(lines.length).toBeLessThanOrEqual(rows)
  })

  it('with a broker down says which, and how many replicas are out of sync', async () => {
    const text = flat(new DrawnConsole(await dataOf(calm([3])), { columns: 80, rows: 24 }).frame().body)
    expect(text).toContain('All 4 partitions have a leader.')
    expect(text).toContain('Brokers 2 of 3 up, DOWN 3: see [3]')
    expect(text).toContain('Replicas 4 of 4 partitions are under-replicated')
    expect(text).toContain('Log directories 2 online; not reported by 3')
  })

  it.each([
    [80, 24],
    [60, 16],
  ])('names a disk that an election left unread, before its broker starts, at %ix%i', async (columns, rows) => {
    const partitions = [{ topic: 'orders', topicId: null, partition: 0, leaderEpoch: -1 }]
    const remembered = { ...NOTHING_REMEMBERED, unreadDisks: [{ broker: 3, report: '/reports/one.json', partitions }] }
    const data = await dataOf(calm([3]), [], memoryStore<RememberedFacts>(remembered))
    const text = new DrawnConsole(data, { columns, rows }).frame().body.join(' ').replace(/\s+/g, ' ')
    expect(text).toContain('Do NOT start broker 3 yet')
    const steps = new DrawnConsole(data, { columns, rows: Math.max(20, rows) }).show('recovery').text
    expect(steps).toMatch(/Step 1: Declare .* of broker 3.*Start broker 3/s)
  })

  it('with a leader that does not answer claims neither that all are led nor that all is in sync', async () => {
    const killed = { brokerDown: { broker: 2, kill: true, fencedAfterMs: 600_000 } }
    const text = flat(new DrawnConsole(await dataOf(calm(), [killed]), { columns: 100, rows: 30 }).frame().body)
    expect(text).toContain('2 of 4 partitions have a leader that answers.')
    expect(text).toContain('Leader does not answer: 2 partitions, led by broker 2.')
    expect(text).toContain('Brokers 2 of 3 up, UNREACHABLE 2: see [3]')
    expect(text).toContain('Replicas in sync when the metadata was written')
  })

  it('never calls good what was not read', async () => {
    const data = await dataOf(calm())
    const having = (snapshot: Partial<ClusterSnapshot>) => {
      const watched = { ...data.watched, snapshot: { ...data.watched.snapshot!, ...snapshot } }
      return flat(healthLines({ ...data, watched } satisfies ConsoleData, 120, 20).map(plainText))
    }
    expect(having({ logDirs: null })).toContain('Log directories not read yet')
    expect(having({ quorum: null, controller: null })).toContain('Controllers not reported')
    expect(having({ logDirs: [] })).toContain('not reported by 1 2 3')
    const [dir, ...dirs] = data.watched.snapshot!.logDirs!
    expect(having({ logDirs: [{ ...dir!, state: 'offline' }, ...dirs] })).toContain('1 FAILED: press 2; 2 online')
  })

  it('leaves out a fact for which a low panel has only some lines', async () => {
    const partitions = [0, 1].map((partition) => ({ topic: 'orders', partition }))
    const notices = [{ at: new Date(0), kind: 'leadersCameBack', partitions, leader: 2, byItself: true }] as const
    const data = { ...(await dataOf(calm())), notices }
    const within = (rows: number) => healthLines(data, 50, rows).map(plainText)
    expect(within(20).join(' ')).toMatch(/Last change .*orders-1\.$/)
    expect(within(within(20).length - 1).join(' ')).toMatch(/^Brokers(?!.*Last change).*Log directories/)
  })

  it('the brokers view counts the partitions that each leads, and names the controllers', async () => {
    const { body } = new DrawnConsole(await dataOf(calm()), { columns: 120, rows: 40 }).show('brokers')
    const text = flat(body)
    expect(text).toMatch(/^> 1 up .* 2 0$/m)
    expect(text).toMatch(/^ 3 up .* 0 0$/m)
    expect(text).toContain('Broker 1 is up and leads 2 partitions.')
    expect(text).toMatch(/Controllers 1 voter \(\d+\), active \d+/)
  })
})
