import type { Plan } from '../src/assessment/plan/plan.js'
import type { Selection } from '../src/assessment/plan/select-partitions.js'
import { NOTHING_REMEMBERED, type SeenEmptyStorage } from '../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../src/incident/record.js'
import { type GuideCluster, type GuidePorts, readAssessment } from '../src/recovery/guide/read-guide.js'
import { type PlanningOptions, readPlan, readSavedPlan } from '../src/recovery/read-plan.js'
import { statusOf } from '../src/recovery/use-cases/read-status.js'
import { memoryStore } from './memory-store.js'

/** An incident record that lasts as long as these ports. */
export function portsInMemory(memory: SeenEmptyStorage = memoryStore(NOTHING_REMEMBERED)): GuidePorts {
  return {
    memory,
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => false,
  }
}

/** What `status` reads. */
export async function readStatus(cluster: GuideCluster, durationMs: number, memory?: SeenEmptyStorage) {
  const guide = await readAssessment(cluster, portsInMemory(memory), { durationMs })
  return { ...statusOf(guide.view), steps: guide.steps, guide }
}

/** What `plan` reads. */
export function planRecovery(
  cluster: GuideCluster,
  selection: Selection,
  options: PlanningOptions & { memory?: SeenEmptyStorage },
) {
  return readPlan(cluster, portsInMemory(options.memory), selection, options)
}

/** What `elect --plan` reads. */
export function planFromFile(cluster: GuideCluster, saved: Plan, method: PlanningOptions['method']) {
  return readSavedPlan(cluster, portsInMemory(), saved, { durationMs: 30_000, method, accepted: new Set() })
}
