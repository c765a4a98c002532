import { describe, expect, it } from 'vitest'
import { withoutSilent } from '../../runs.js'
import { type AskedStep, byCommandLine, byConsole } from './front-ends.js'

// One list of rules for the steps of a repair, two drivers: what `repair --run` refuses, the console refuses for the same reason.

const log = (logEndOffset: number, epochs: number[][], logDir = '/data/a') => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs,
})

/** /data/b of broker 1 has failed: it held orders-0, which broker 1 led last, and which 2 and 3 have copies of. */
function cluster(state: 'up' | 'down', more: object = {}, topics: readonly object[] = []): object {
  return {
    clusterId: 'SIMULATED-repair-rules',
    personality: 'stock',
    brokers: [3, 2, 1].map((id) => ({
      id,
      state: id === 1 ? state : 'up',
      logDirs: ['/data/a', '/data/b'],
      ...(id === 1 ? { failedLogDirs: ['/data/b'] } : {}),
    })),
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2, 3],
            leader: -1,
            leaderEpoch: 5,
            isr: [],
            elr: [1],
            lastKnownElr: [1],
            logs: { 1: log(100, [[0, 0]], '/data/b'), 2: log(90, [[0, 0]]), 3: log(80, [[0, 0]]) },
          },
        ],
      },
      ...topics,
    ],
    ...more,
  }
}

/** The same broker with nothing wrong: orders-0 is led by it. */
function healthy(): object {
  const logs = Object.fromEntries([1, 2, 3].map((id) => [id, log(100, [[0, 0]], id === 1 ? '/data/b' : '/data/a')]))
  return {
    clusterId: 'SIMULATED-nothing-to-repair',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data/a', '/data/b'] })),
    topics: [
      {
        name: 'orders',
        partitions: [{ partition: 0, assignment: [1, 2, 3], leader: 1, leaderEpoch: 4, isr: [1, 2, 3], logs }],
      },
    ],
  }
}

/** Broker 3 is up with an empty log of a partition that it led last: an alarm. */
const ALARMED = {
  name: 'alarmed',
  partitions: [
    {
      partition: 0,
      assignment: [3, 2],
      leader: -1,
      leaderEpoch: 5,
      isr: [],
      elr: [],
      lastKnownElr: [3],
      logs: { 3: log(0, []), 2: log(90, [[0, 0]]) },
    },
  ],
}

const OPEN = { writtenOff: ['orders-0'] } as const

const RULES: readonly (readonly [rule: string, asked: AskedStep, refused: RegExp | null])[] = [
  [
    'the disk may be looked at always',
    { scenario: cluster('up'), step: 'checkDisk', method: 'keep', readOnly: true },
    null,
  ],
  [
    'read-only runs nothing else',
    { scenario: cluster('up'), step: 'stop', method: 'replace', readOnly: true },
    /read-only/,
  ],
  ['a broker that is up may be stopped', { scenario: cluster('up'), step: 'stop', method: 'replace' }, null],
  [
    'a broker that is down is not stopped',
    { scenario: cluster('down'), step: 'stop', method: 'replace' },
    /down already/,
  ],
  [
    'a broker that is up is not started',
    { scenario: cluster('up'), step: 'start', method: 'replace' },
    /broker 1 is up: stop it first/,
  ],
  [
    'no start with an empty disk past a gate that is shut',
    { scenario: cluster('down'), step: 'start', method: 'replace' },
    /the start is not safe/,
  ],
  [
    'a gate that was written off by name is open',
    { scenario: cluster('down'), step: 'start', method: 'replace', ...OPEN },
    null,
  ],
  ['the old disk needs no gate', { scenario: cluster('down'), step: 'start', method: 'keep' }, null],
  [
    'no start while an alarm stands about another broker',
    { scenario: cluster('down', {}, [ALARMED]), step: 'start', method: 'keep' },
    /any start can make broker 3 leader of alarmed-0/,
  ],
  [
    'nothing is started without a quorum of controllers',
    {
      scenario: cluster('down', { quorum: { voters: [3000, 3001, 3002], leader: -1 } }),
      step: 'start',
      method: 'replace',
      ...OPEN,
    },
    /the controllers have no quorum/,
  ],
  [
    'a restart is for a directory that is left as it is',
    { scenario: cluster('up'), step: 'restart', method: 'replace' },
    /for a directory that is left as it is/,
  ],
  ...(['stop', 'start', 'restart'] as const).map((step): (typeof RULES)[number] => [
    `where there is nothing to repair no broker is touched (${step})`,
    { scenario: healthy(), step, method: 'keep' },
    /^Nothing to repair: \/data\/b of broker 1 is online/,
  ]),
  ...(['start', 'restart'] as const).flatMap((step): typeof RULES => [
    [
      `no ${step} deletes a log that an election left unread`,
      { scenario: cluster('up'), step, method: 'keep', afterElection: 'unsaved' },
      /the disk of broker 1 may hold records of orders-0 that are not saved.*status/,
    ],
    [
      `a ${step} is run once the unread logs were given up`,
      { scenario: cluster('up'), step, method: 'keep', afterElection: 'acknowledged' },
      null,
    ],
  ]),
  ...(['replace', 'remove'] as const).map((method): (typeof RULES)[number] => [
    `an unread log on the disk that is taken out does not delay the start (${method})`,
    { scenario: cluster('up'), step: 'start', method, afterElection: 'unsaved' },
    null,
  ]),
  [
    'nothing is elected for the gate while the broker is up',
    { scenario: cluster('up'), step: 'elect', method: 'replace' },
    /broker 1 is up: stop it first/,
  ],
  [
    'what keeps the gate shut is elected while the broker is down',
    { scenario: cluster('down'), step: 'elect', method: 'replace' },
    null,
  ],
]

describe.each([
  ['command line', byCommandLine],
  ['console', byConsole],
] as const)('the %s', (_, front) => {
  it.each(withoutSilent(RULES, 'nothing is started without a quorum of controllers'))(
    '%s',
    async (_rule, asked, refused) => {
      const refusal = await front(asked)
      if (refused === null) expect(refusal).toBeNull()
      else expect(refusal).toMatch(refused)
    },
  )
})
