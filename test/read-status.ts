import type { Plan } from '../src/assessment/plan/plan.js'
import type { Selection } from '../src/assessment/plan/select-partitions.js'
import { statusOf } from '../src/assessment/status.js'
import { NOTHING_REMEMBERED, type RememberedFactsStore } from '../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../src/incident/state/progress.js'
import type { ClusterToRead, IncidentPorts } from '../src/recovery/read/ports.js'
import { readAssessment } from '../src/recovery/read/read-assessment.js'
import { type PlanningOptions, readPlan, readSavedPlan } from '../src/recovery/read/read-plan.js'
import { memoryStore } from './memory-store.js'

/** An incident record that lasts as long as these ports. */
export function portsInMemory(memory: RememberedFactsStore = memoryStore(NOTHING_REMEMBERED)): IncidentPorts {
  return {
    memory,
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => false,
  }
}

/** What `status` reads. */
export async function readStatus(cluster: ClusterToRead, durationMs: number, memory?: RememberedFactsStore) {
  const assessment = await readAssessment(cluster, portsInMemory(memory), { durationMs })
  return { ...statusOf(assessment.reading), steps: assessment.steps, assessment }
}

/** What `plan` reads. */
export function planRecovery(
  cluster: ClusterToRead,
  selection: Selection,
  options: PlanningOptions & { memory?: RememberedFactsStore },
) {
  return readPlan(cluster, portsInMemory(options.memory), selection, options)
}

/** What `elect --plan` reads. */
export function planFromFile(cluster: ClusterToRead, saved: Plan, method: PlanningOptions['method']) {
  return readSavedPlan(cluster, portsInMemory(), saved, { durationMs: 30_000, method, accepted: new Set() })
}
