import { broker, log, type NamedScenario, offline } from './parts.js'

const KILLED = { state: 'down', stopped: 'kill' } as const

/** Three combined nodes have lost power. Two have a checkpoint of zeros, and the last leader has lost the most. */
export const blackout: NamedScenario = {
  clusterId: 'SIMULATED-blackout',
  teaches: 'when nothing runs, read the metadata on the hosts, and start the controllers before any broker',
  quorum: { voters: [1, 2, 3] },
  brokers: [1, 2, 3].map((id) =>
    broker(id, { ...KILLED, logDirs: ['/a'], startFaults: id === 1 ? [] : ['zeroedCheckpoint'] }),
  ),
  topics: [
    {
      name: 'orders',
      config: { 'min.insync.replicas': '2' },
      partitions: [5000, 3900].map((end, partition) => {
        const upTo = (offset: number) => log(0, offset, [[0, 0]], { logDir: '/a' })
        const logs = { 1: upTo(end), 2: upTo(end - 300), 3: upTo(end - 800) }
        return offline(partition, [1, 2, 3], 3, logs, { elr: [2, 3], lastKnownElr: [3] })
      }),
    },
  ],
}
