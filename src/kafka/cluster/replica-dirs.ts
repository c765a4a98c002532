import { PartitionMap } from './partition-map.js'
import type { LogDir } from './snapshot.js'

type ReportedDir = Pick<LogDir, 'path' | 'replicas'>
type ReportedReplica = NonNullable<LogDir['replicas']>[number]

/**
 * Visits each replica that a broker has reported, with its log directory. A future replica, which is being copied to
 * another directory and does not serve yet, is skipped.
 */
export function eachCurrentReplica(
  logDirs: readonly ReportedDir[],
  visit: (replica: ReportedReplica, logDir: string) => void,
): void {
  for (const { path, replicas } of logDirs) {
    for (const replica of replicas ?? []) if (!replica.isFuture) visit(replica, path)
  }
}

/** The log directory of each current replica. */
export function replicaDirs(logDirs: readonly ReportedDir[]): PartitionMap<string> {
  const index = new PartitionMap<string>()
  eachCurrentReplica(logDirs, (replica, logDir) => index.set(replica, logDir))
  return index
}
