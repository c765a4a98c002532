import { broker, EMPTY, healthy, log, type NamedScenario, offline } from './parts.js'

/** A whole bad night on six brokers: a rack without power, a failed disk and an emptied last leader. */
export const nightShift: NamedScenario = {
  clusterId: 'SIMULATED-night-shift',
  teaches: 'when several things fail at once, stop the dangerous broker, save records, then start brokers in order',
  personality: 'stock',
  brokers: [
    broker(1, { rack: 'a', state: 'down', stopped: 'kill' }),
    broker(2, { rack: 'a', state: 'down' }),
    broker(3, { rack: 'b', failedLogDirs: ['/data/b'] }),
    broker(4, { rack: 'b' }),
    broker(5, { rack: 'c', responseDelayMs: 15 }),
    broker(6, { rack: 'c' }),
  ],
  topics: [
    {
      name: '__consumer_offsets',
      config: { 'cleanup.policy': 'compact' },
      partitions: [
        healthy(0, [4, 5, 6], 5200),
        offline(
          1,
          [1, 2, 5],
          7,
          {
            1: log(0, 8120, [
              [0, 0],
              [6, 7900],
            ]),
            2: log(0, 8044, [
              [0, 0],
              [6, 7900],
            ]),
            5: log(0, 8040, [
              [0, 0],
              [6, 7900],
            ]),
          },
          { elr: [1], lastKnownElr: [1] },
        ),
        healthy(2, [6, 3, 4], 4410),
        offline(
          3,
          [2, 1, 4],
          5,
          {
            1: log(0, 610, [[0, 0]]),
            2: log(0, 700, [
              [0, 0],
              [4, 640],
            ]),
            4: log(0, 640, [[0, 0]]),
          },
          { elr: [1], lastKnownElr: [1] },
        ),
      ],
    },
    {
      name: 'audit',
      config: { 'min.insync.replicas': '2' },
      partitions: [
        // Both copies are in the rack without power.
        offline(
          0,
          [1, 2],
          4,
          {
            1: log(200, 9000, [
              [1, 200],
              [3, 5000],
            ]),
            2: log(200, 8990, [
              [1, 200],
              [3, 5000],
            ]),
          },
          { elr: [1, 2], lastKnownElr: [1] },
        ),
        healthy(1, [4, 6], 8800),
      ],
    },
    {
      name: 'ledger',
      partitions: [
        // An emptied leader: broker 6 led last, its disk was replaced, and it is back with nothing.
        offline(
          0,
          [6, 4, 5],
          9,
          {
            6: EMPTY,
            4: log(0, 48_210, [
              [0, 0],
              [5, 20_000],
              [8, 47_000],
            ]),
            5: log(0, 48_190, [
              [0, 0],
              [5, 20_000],
              [8, 47_000],
            ]),
          },
          { lastKnownElr: [6] },
        ),
        healthy(1, [5, 4, 6], 51_000, 8),
      ],
    },
    {
      name: 'orders',
      config: { 'min.insync.replicas': '2' },
      partitions: [
        // The logs have diverged, and the longest one is on the older epoch.
        offline(
          0,
          [1, 3, 4],
          8,
          {
            1: log(
              0,
              12_400,
              [
                [0, 0],
                [5, 4000],
                [7, 11_900],
              ],
              { highWatermark: 12_390 },
            ),
            3: log(
              0,
              12_650,
              [
                [0, 0],
                [5, 4000],
              ],
              { highWatermark: 11_800 },
            ),
            4: log(
              0,
              12_310,
              [
                [0, 0],
                [5, 4000],
                [7, 11_900],
              ],
              { highWatermark: 12_280 },
            ),
          },
          { elr: [1], lastKnownElr: [1] },
        ),
        // Broker 2 led last; it has everything.
        offline(
          1,
          [2, 4, 5],
          6,
          {
            2: log(0, 30_000, [
              [0, 0],
              [5, 21_000],
            ]),
            4: log(0, 29_200, [
              [0, 0],
              [5, 21_000],
            ]),
            5: log(0, 28_700, [
              [0, 0],
              [5, 21_000],
            ]),
          },
          { elr: [2], lastKnownElr: [2] },
        ),
        healthy(2, [4, 5, 6], 27_500),
        healthy(3, [5, 1, 2], 26_000, 4, [5]),
      ],
    },
    {
      name: 'payments',
      partitions: [
        // The last leader's replica lies on broker 3's failed directory.
        offline(
          0,
          [3, 5, 1],
          5,
          {
            3: log(
              0,
              7400,
              [
                [0, 0],
                [4, 3000],
              ],
              { logDir: '/data/b' },
            ),
            5: log(0, 7320, [
              [0, 0],
              [4, 3000],
            ]),
            1: log(0, 7100, [
              [0, 0],
              [4, 3000],
            ]),
          },
          { elr: [3], lastKnownElr: [3] },
        ),
        healthy(1, [3, 4, 5], 7000),
      ],
    },
    { name: 'clickstream', partitionCount: 60, replicationFactor: 3, offlineShare: 0.15, seed: 11 },
  ],
  // Some groups are stored in the offline partitions 1 and 3 of __consumer_offsets, and appear once those have a
  // leader.
  groups: [
    {
      id: 'invoicing',
      offsets: [
        { topic: 'orders', partition: 0, offset: 12_395, leaderEpoch: 7 },
        { topic: 'orders', partition: 1, offset: 29_990, leaderEpoch: 5 },
        { topic: 'payments', partition: 0, offset: 7398, leaderEpoch: 4 },
      ],
    },
    { id: 'shipping', offsets: [{ topic: 'orders', partition: 1, offset: 29_100, leaderEpoch: 5 }] },
    { id: 'reporting', offsets: [{ topic: 'payments', partition: 0, offset: 7350 }] },
    { id: 'billing', offsets: [{ topic: 'payments', partition: 0, offset: 7395, leaderEpoch: 4 }] },
    { id: 'payment-export', offsets: [{ topic: 'payments', partition: 0, offset: 7100, leaderEpoch: 4 }] },
  ],
}
