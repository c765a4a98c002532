import { NOTHING_REMEMBERED } from '../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../src/incident/record.js'
import type { GuidePorts } from '../../src/recovery/guide/read-guide.js'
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
