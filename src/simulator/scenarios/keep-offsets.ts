import { broker, log, type NamedScenario, offline } from './parts.js'

const LAST_LED_BY_3 = { elr: [3], lastKnownElr: [3] }

/** Brokers 1 and 2 fell behind, broker 3 went on alone, and its host died. Its disk is whole. */
export const keepOffsets: NamedScenario = {
  clusterId: 'SIMULATED-keep-offsets',
  teaches: "if a dead broker's disk has the best logs, copy them to a surviving broker to keep their offsets",
  brokers: [
    broker(1, { logDirs: ['/data/a'], takesCopy: true }),
    broker(2, { logDirs: ['/data/a'] }),
    broker(3, { logDirs: ['/data/a'], state: 'down', stopped: 'kill', disks: 'readable' }),
  ],
  topics: [
    {
      name: 'orders',
      config: { 'min.insync.replicas': '1' },
      partitions: [
        offline(
          0,
          [3, 1, 2],
          4,
          { 1: log(0, 4200, [[0, 0]]), 2: log(0, 4150, [[0, 0]]), 3: log(0, 5000, [[0, 0]]) },
          LAST_LED_BY_3,
        ),
        // Broker 1 has a tail that it never replicated: the copy displaces it, so it is saved first.
        offline(
          1,
          [1, 3, 2],
          4,
          {
            1: log(0, 3040, [[0, 0]]),
            2: log(0, 3000, [[0, 0]]),
            3: log(0, 3900, [
              [0, 0],
              [2, 3000],
            ]),
          },
          LAST_LED_BY_3,
        ),
        // Nothing was written after broker 2 left, so this one needs no copy.
        offline(
          2,
          [2, 3, 1],
          4,
          { 1: log(0, 880, [[0, 0]]), 2: log(0, 900, [[0, 0]]), 3: log(0, 900, [[0, 0]]) },
          LAST_LED_BY_3,
        ),
      ],
    },
  ],
}
