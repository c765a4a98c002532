import { broker, log, type NamedScenario, offline } from './parts.js'

const LAST_LED_BY_1 = { elr: [1], lastKnownElr: [1] }

/** Broker 1 led alone when its host lost power. The check of the file system left lost+found, and a checkpoint of zeros. */
export const willNotStart: NamedScenario = {
  clusterId: 'SIMULATED-will-not-start',
  teaches: 'with a shell on the host, the program finds why a broker does not start, and fixes the cause',
  brokers: [
    broker(1, { logDirs: ['/a'], state: 'down', stopped: 'kill', startFaults: ['lostAndFound', 'zeroedCheckpoint'] }),
    broker(2, { logDirs: ['/a'] }),
  ],
  topics: [
    {
      name: 'orders',
      config: { 'min.insync.replicas': '1' },
      partitions: [5000, 3900].map((end, partition) => {
        const upTo = (offset: number) => log(0, offset, [[0, 0]], { logDir: '/a' })
        return offline(partition, [1, 2], 1, { 1: upTo(end), 2: upTo(end - 800) }, LAST_LED_BY_1)
      }),
    },
  ],
}
