import { broker, healthy, log, type NamedScenario } from './parts.js'

/** All logs share this epoch history, so the replicas of a partition differ only in length. */
const EPOCHS: [epoch: number, startOffset: number][] = [
  [0, 0],
  [3, 500],
]
/** A replica in /data/b, and one in /data/a. */
const onB = (end: number) => log(0, end, EPOCHS, { logDir: '/data/b' })
const onA = (end: number) => log(0, end, EPOCHS)

/**
 * Every partition has a leader at first, and then /data/b of broker 1 fails. That directory holds three replicas:
 * - the only in-sync replica of clicks-0, which goes offline while its followers lack the newest records
 * - a follower of clicks-1
 * - the leader of pages-0, which broker 2 then leads
 *
 * The broker's other directory holds the only replica of audit-0, so a stop of the broker takes that offline too.
 */
export const failingDirectory: NamedScenario = {
  clusterId: 'SIMULATED-failing-directory',
  teaches:
    'a directory fails after 12 s, and a start with a new disk before the election would wipe the other replicas',
  brokers: [
    broker(1, { logDirs: ['/data/a', '/data/b'], disks: 'readable' }),
    broker(2, { logDirs: ['/data/a', '/data/b'] }),
    broker(3, { logDirs: ['/data/a', '/data/b'] }),
  ],
  topics: [
    {
      name: 'audit',
      partitions: [
        {
          partition: 0,
          assignment: [1],
          leader: 1,
          leaderEpoch: 3,
          isr: [1],
          elr: [],
          lastKnownElr: [],
          logs: { 1: onA(900) },
        },
      ],
    },
    {
      name: 'clicks',
      partitions: [
        {
          partition: 0,
          assignment: [1, 2, 3],
          leader: 1,
          leaderEpoch: 3,
          isr: [1],
          elr: [],
          lastKnownElr: [],
          logs: { 1: onB(60_000), 2: onA(59_000), 3: onA(58_900) },
        },
        {
          partition: 1,
          assignment: [2, 1, 3],
          leader: 2,
          leaderEpoch: 3,
          isr: [2, 1, 3],
          elr: [],
          lastKnownElr: [],
          logs: { 1: onB(41_000), 2: onA(41_000), 3: onA(41_000) },
        },
        healthy(2, [3, 2], 4_000),
      ],
    },
    {
      name: 'pages',
      partitions: [
        {
          partition: 0,
          assignment: [1, 2],
          leader: 1,
          leaderEpoch: 3,
          isr: [1, 2],
          elr: [],
          lastKnownElr: [],
          logs: { 1: onB(30_000), 2: onA(30_000) },
        },
      ],
    },
  ],
  catchUpOffsetsPerSecond: 3_000,
  events: [{ afterMs: 12_000, failLogDir: { broker: 1, path: '/data/b' } }],
}
