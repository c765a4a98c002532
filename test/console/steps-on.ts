import type { LiveSteps } from '../../src/console/model/services.js'
import { followSteps, type StepSources } from '../../src/console/steps/live-steps.js'
import { NOTHING_REMEMBERED, type SeenEmptyStorage } from '../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../src/incident/record.js'
import type { TopicConfig } from '../../src/kafka/cluster/snapshot.js'
import type { DeclarePorts } from '../../src/recovery/drive/statement.js'
import type { GuidePorts } from '../../src/recovery/guide/read-guide.js'
import { memoryStore } from '../memory-store.js'

export const UNCLEAN_OFF: TopicConfig = {
  minInsyncReplicas: 1,
  uncleanLeaderElection: false,
  cleanupPolicy: null,
  remoteStorage: null,
}

/** An incident record in memory, on a machine without journals or mounted disks. */
export function memoryPorts(memory: SeenEmptyStorage = memoryStore(NOTHING_REMEMBERED)): GuidePorts & DeclarePorts {
  return {
    memory,
    progress: memoryStore(NO_PROGRESS),
    servers: [],
    holdMs: 0,
    leftByElections: async () => ({ ordersLeft: [], hasUnfinishedJournal: false }),
    hasSalvage: async () => true,
    identify: (path) => Promise.reject(new Error(`'${path}' names no log directory`)),
  }
}

/** The steps of a watched cluster. Unless `timers` are given, time stands still, so that they never rest. */
export function stepsOn(
  sources: Pick<StepSources, 'cluster' | 'watcher' | 'live' | 'ports'> & Partial<StepSources>,
): LiveSteps {
  const timers = { now: () => 0, after: () => () => {} }
  const steps = followSteps({ durationMs: 5_000, timers, isBusy: () => false, ...sources })
  sources.live.subscribe(() => steps.look())
  sources.watcher.subscribe(() => steps.look())
  steps.subscribe(() => steps.look())
  steps.look()
  return steps
}
