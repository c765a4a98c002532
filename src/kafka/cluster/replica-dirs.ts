import { PartitionMap } from './partition-map.js'
import type { LogDir } from './snapshot.js'

export interface ReplicaDirAndSize {
  readonly logDir: string
  readonly sizeBytes: number
}

type ReportedDir = Pick<LogDir, 'path' | 'replicas'>
type ReportedReplica = NonNullable<LogDir['replicas']>[number]

/** Visits each replica that a broker has reported, with its log directory. Future replicas are skipped. */
export function eachCurrentReplica(
  logDirs: readonly ReportedDir[],
  visit: (replica: ReportedReplica, logDir: string) => void,
): void {
  for (const { path, replicas } of logDirs) {
    for (const replica of replicas ?? []) if (!replica.isFuture) visit(replica, path)
  }
}

/** Maps each current replica to its log directory and size. */
export function replicaDirsAndSizes(logDirs: readonly ReportedDir[]): PartitionMap<ReplicaDirAndSize> {
  const index = new PartitionMap<ReplicaDirAndSize>()
  eachCurrentReplica(logDirs, (replica, logDir) => index.set(replica, { logDir, sizeBytes: replica.sizeBytes }))
  return index
}
