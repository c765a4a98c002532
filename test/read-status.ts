import { NOTHING_REMEMBERED, type SeenEmptyStorage } from '../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../src/incident/record.js'
import { type GuideCluster, readAssessment } from '../src/recovery/guide/read-guide.js'
import { statusOf } from '../src/recovery/use-cases/read-status.js'
import { memoryStore } from './memory-store.js'

/** What `status` reads, with an incident record that lasts for this one reading. */
export async function readStatus(
  cluster: GuideCluster,
  durationMs: number,
  memory: SeenEmptyStorage = memoryStore(NOTHING_REMEMBERED),
) {
  const ports = {
    memory,
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => false,
  }
  const { view, situation, steps } = await readAssessment(cluster, ports, { durationMs })
  return { ...statusOf(view.snapshot, situation), steps }
}
