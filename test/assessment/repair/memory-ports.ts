import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { NOTHING_SEEN } from '../../../src/incident/state/seen-placements.js'
import type { IncidentPorts } from '../../../src/recovery/read/ports.js'
import { memoryStore } from '../../memory-store.js'

/** An incident record in memory, on a machine without journals. */
export function memoryPorts(memory: IncidentPorts['memory'] = memoryStore(NOTHING_REMEMBERED)): IncidentPorts {
  return {
    memory,
    progress: memoryStore(NO_PROGRESS),
    directories: memoryStore(NOTHING_SEEN),
    servers: [],
    holdMs: 0,
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => true,
  }
}
