import { checkScenario } from '../../../src/simulator/scenario.js'

/** In ZooKeeper mode. The last leader, alone in the ISR, is down; 2 has more than 3, which Kafka would elect. */
export const ZOOKEEPER = checkScenario(
  {
    clusterId: 'SIMULATED-zookeeper',
    personality: 'zookeeper',
    brokers: [1, 2, 3, 4].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [3, 1, 2],
            leader: -1,
            isr: [1],
            logs: Object.fromEntries(
              [1, 2, 3].map((id) => [
                id,
                { logDir: '/d', logStartOffset: 0, logEndOffset: id === 2 ? 38 : 30, epochs: [[1, 0]] },
              ]),
            ),
          },
        ],
      },
    ],
  },
  'zookeeper',
)
