import type { GuidePorts } from '../../src/guide/read-guide.js'
import { NO_PROGRESS } from '../../src/recovery/incident/record.js'
import { NOTHING_REMEMBERED } from '../../src/recovery/missing-brokers/remembered.js'
import { memoryStore } from '../memory-store.js'

/** An incident record in memory, on a machine without journals. */
export function memoryPorts(memory: GuidePorts['memory'] = memoryStore(NOTHING_REMEMBERED)): GuidePorts {
  return {
    memory,
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    holdMs: 0,
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => true,
  }
}
