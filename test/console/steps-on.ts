import { NOTHING_REMEMBERED, type RememberedFactsStore } from '../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../src/incident/state/progress.js'
import type { TopicConfig } from '../../src/kafka/cluster/snapshot.js'
import type { DiskDeclarationPorts } from '../../src/recovery/drive/declarations/statement.js'
import type { IncidentPorts } from '../../src/recovery/read/ports.js'
import { Watch, type Watched, type WatchSources } from '../../src/recovery/watch/watch.js'
import { memoryStore } from '../memory-store.js'

export const UNCLEAN_OFF: TopicConfig = {
  minInsyncReplicas: 1,
  uncleanLeaderElection: false,
  cleanupPolicy: null,
  remoteStorage: null,
}

/** An incident record in memory, on a machine without journals or mounted disks. */
export function memoryPorts(
  memory: RememberedFactsStore = memoryStore(NOTHING_REMEMBERED),
): IncidentPorts & DiskDeclarationPorts {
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

/** Watches a cluster. Unless `timers` are given, time stands still, so that it never rests. */
export function watchOn(sources: Pick<WatchSources, 'cluster' | 'watcher'> & Partial<WatchSources>): Watch {
  const timers = { now: () => 0, after: () => () => {} }
  // Only a silent broker takes that long, and one of a busy machine is not silent.
  const times = { durationMs: 5_000, requestTimeoutMs: 5_000, rereadMs: 30_000, timers }
  return new Watch({ ports: memoryPorts(), method: 'auto', isBusy: () => false, ...times, ...sources })
}

/** Resolves when `reached` holds, now or after a change. Rejects if an assessment fails first. */
export function watchedUntil(live: Watch, reached = ({ steps }: Watched) => steps.isCurrent): Promise<Watched> {
  return new Promise((resolve, reject) => {
    const look = () => {
      const now = live.current()
      if (reached(now)) resolve(now)
      else if (now.steps.problem !== null) reject(new Error(now.steps.problem))
      else return
      end()
    }
    const end = live.subscribe(look)
    look()
  })
}
