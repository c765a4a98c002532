import { PartitionMap } from './partition-map.js'
import type { LogDir } from './snapshot.js'

export interface ReplicaDirAndSize {
  readonly logDir: string
  readonly sizeBytes: number
}

/** Maps each replica that a broker has reported to its log directory and size. Future replicas are skipped. */
export function replicaDirsAndSizes(
  logDirs: readonly Pick<LogDir, 'path' | 'replicas'>[],
): PartitionMap<ReplicaDirAndSize> {
  const index = new PartitionMap<ReplicaDirAndSize>()
  for (const { path, replicas } of logDirs) {
    for (const replica of replicas ?? []) {
      if (!replica.isFuture) index.set(replica, { logDir: path, sizeBytes: replica.sizeBytes })
    }
  }
  return index
}
