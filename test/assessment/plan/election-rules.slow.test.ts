import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { emptiedLeader } from '../../cli/night.js'
import { byCommandLine, type Given, type Made } from './front-ends.js'

const ALL = ['empty', 'unread', 'unknownEpoch', 'contested', 'betterMissing', 'internalTopic', 'committedLoss']
const log = (logEndOffset: number, epochs: number[][], highWatermark = 0) => ({
  logDir: '/d',
  logStartOffset: 0,
  logEndOffset,
  epochs,
  highWatermark,
})

/** Brokers 1 and 2 up, 3 down: one offline partition. */
function cluster(topic: object, partition: object, more: object = {}): object {
  return {
    clusterId: 'SIMULATED-rules',
    personality: 'stock',
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
    topics: [
      {
        name: 'orders',
        ...topic,
        partitions: [
          {
            partition: 0,
            assignment: [1, 2, 3],
            leader: -1,
            leaderEpoch: 5,
            isr: [],
            elr: [],
            lastKnownElr: [],
            ...partition,
          },
        ],
      },
    ],
    ...more,
  }
}
const plain = { logs: { 1: log(100, [[4, 0]]), 2: log(90, [[4, 0]]), 3: log(80, [[4, 0]]) } }
const nobody: Made = { elected: [], wanted: [], refused: [] }

const RULES: readonly (readonly [name: string, given: Omit<Given, 'accept'>, code: string | null])[] = [
  ['nothing stands in the way', { scenario: cluster({}, plain) }, null],
  [
    'a missing replica has a role',
    { scenario: cluster({}, { ...plain, elr: [3], lastKnownElr: [3] }) },
    'betterMissing',
  ],
  ['an internal topic', { scenario: cluster({ name: '__consumer_offsets' }, plain) }, 'internalTopic'],
  [
    'committed data is truncated',
    {
      scenario: cluster(
        {},
        {
          logs: {
            1: log(100, [
              [3, 0],
              [4, 70],
            ]),
            2: log(90, [[3, 0]], 80),
            3: log(0, []),
          },
        },
      ),
    },
    'committedLoss',
  ],
  [
    'an empty log is chosen by hand',
    {
      scenario: cluster({}, { logs: { 1: log(0, []), 2: log(1, [[4, 0]]), 3: log(0, []) } }),
      leaders: { 'orders-0': 1 },
    },
    'empty',
  ],
  [
    'a leader by hand under which another loses most of its log',
    {
      scenario: cluster({}, { logs: { 1: log(100, [[4, 0]]), 2: log(90, [[3, 0]]), 3: log(80, [[4, 0]]) } }),
      leaders: { 'orders-0': 2 },
    },
    'contested',
  ],
]

describe('elect', () => {
  it.each(RULES)('%s', async (_name, given, code) => {
    const name = code === 'internalTopic' ? '__consumer_offsets-0' : 'orders-0'
    const others = ALL.filter((one) => one !== code)
    const all = await byCommandLine({ ...given, accept: ALL })
    expect(all).toMatchObject({ ...nobody, elected: [name] })
    const without = await byCommandLine({ ...given, accept: others })
    expect(without).toMatchObject(code === null ? { ...nobody, elected: [name] } : { ...nobody, wanted: [code] })
  })

  it('refuses a leader about which an alarm is active, and what the alarm names, whatever is accepted', async () => {
    const leaders = { 'orders-0': 1 }
    const made = await byCommandLine({
      scenario: emptiedLeader(),
      leaders,
      only: ['orders-0', 'other-0', 'other-2'],
      accept: ALL,
    })
    expect(made).toMatchObject({ elected: ['other-0'], wanted: [], refused: ['orders-0', 'other-2'] })
  })

  it('skips what is not accepted, and elects the rest', async () => {
    const given = { scenario: emptiedLeader(), leaders: { 'other-1': 3 }, only: ['other-0', 'other-1'] }
    const made = await byCommandLine({ ...given, accept: ['betterMissing', 'committedLoss'] })
    expect(made).toMatchObject({ elected: ['other-0'], wanted: ['contested'], refused: [] })
  })
})

describe('the last words of elect', () => {
  /** One partition waits for broker 3, the other for no one: 10 offsets of each are cut. */
  const two = (three: object) => {
    const offline = { assignment: [1, 2], leader: -1, leaderEpoch: 5, isr: [], elr: [], lastKnownElr: [] }
    const logs = { 1: log(100, [[4, 0]]), 2: log(90, [[4, 0]]) }
    return {
      clusterId: 'SIMULATED-last-words',
      personality: 'stock',
      elr: true,
      brokers: [
        { id: 1, state: 'up', logDirs: ['/d', '/e'], failedLogDirs: ['/e'] },
        { id: 2, state: 'up', logDirs: ['/d'] },
        { id: 3, state: 'down', logDirs: ['/d'] },
      ],
      topics: [
        { name: 'orders', partitions: [{ partition: 0, ...offline, logs }] },
        { name: 'late', partitions: [{ partition: 0, ...offline, logs, ...three }] },
      ],
    }
  }
  const lines = async (given: Omit<Given, 'onShown'>) => {
    const shown: string[] = []
    const made = await byCommandLine({ ...given, onShown: (text) => void shown.push(text) })
    return { made, text: shown.join('\n') }
  }

  it('count only what has no leader, where a broker returned after the plan was made', async () => {
    const waits = {
      assignment: [1, 2, 3],
      elr: [3],
      lastKnownElr: [3],
      logs: { 1: log(100, [[4, 0]]), 2: log(90, [[4, 0]]), 3: log(120, [[4, 0]]) },
    }
    const { made, text } = await lines({
      scenario: two(waits),
      leaders: { 'orders-0': 2, 'late-0': 2 },
      accept: ALL,
      // Broker 1 has a failed directory, and would not be read.
      options: { noSalvage: true },
      meanwhile: (simulator) => simulator.apply({ brokerUp: 3 }),
    })
    expect(made.elected).toEqual(['orders-0'])
    expect(text).toMatch(/elect 1 partition/i)
    expect(text).toMatch(/\b10 offsets on broker 1/)
    expect(text).not.toMatch(/\b20 offsets|betterMissing|cannot lead now/)
  })

  it('say that a broker with a failed log directory is not read, and what reads it', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'last-words-'))
    onTestFinished(() => rm(folder, { recursive: true, force: true }))
    const { text } = await lines({
      scenario: two({}),
      leaders: { 'orders-0': 2, 'late-0': 2 },
      accept: ALL,
      options: { salvage: join(folder, 'saved') },
    })
    expect(text).toMatch(/NOT saved +20 offsets on broker 1/)
    expect(text).toContain('Broker 1 has a failed log directory: /e')
    expect(text).toMatch(
      /Broker 1 will not be read, unless you (add --read-failing-broker 1|allow it in the question that follows)\./,
    )
  })
})
