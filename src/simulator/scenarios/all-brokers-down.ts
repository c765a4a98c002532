import { broker, log, type NamedScenario, offline } from './parts.js'

const KILLED = { state: 'down', stopped: 'kill' } as const

/** The brokers died one after the other. Broker 3 led orders-0 last, and its disk has been replaced since. */
export const allBrokersDown: NamedScenario = {
  clusterId: 'SIMULATED-all-brokers-down',
  teaches: 'with every broker down, --bootstrap-controller still shows the partitions and a safe start order',
  bootstrapController: true,
  brokers: [broker(1, KILLED), broker(2, KILLED), broker(3, { ...KILLED, disks: 'emptied' })],
  topics: [
    {
      name: 'orders',
      config: { 'min.insync.replicas': '1' },
      partitions: [
        offline(
          0,
          [3, 1, 2],
          3,
          { 1: log(0, 700, [[0, 0]]), 2: log(0, 900, [[0, 0]]), 3: log(0, 900, [[0, 0]]) },
          { lastKnownElr: [3], elr: [3] },
        ),
        offline(
          1,
          [1, 2, 3],
          3,
          { 1: log(0, 400, [[0, 0]]), 2: log(0, 650, [[0, 0]]), 3: log(0, 600, [[0, 0]]) },
          { lastKnownElr: [2], elr: [2] },
        ),
      ],
    },
  ],
}
