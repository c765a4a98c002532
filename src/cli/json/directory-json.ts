import type { Directory } from '../../incident/state/directories.js'
import type { LogDir } from '../../kafka/cluster/snapshot.js'
import { logDirToJson } from './status-json.js'

/**
 * The JSON entry of a log directory, in a list that is empty if its path is unknown. A directory that its broker
 * reported earlier but does not report now gets the state `unknown`.
 */
export function directoryToJson({ broker, path, dir, standing, seenGoodAt, madeAnew, ledFromFailed, held }: Directory) {
  if (path === null) return []
  const unreported: LogDir = {
    broker,
    path,
    state: 'unknown',
    cordoned: false,
    error: 'reason' in standing ? standing.reason : standing.kind,
    totalBytes: null,
    usableBytes: null,
    replicaCount: null,
    replicas: null,
  }
  return [
    {
      ...logDirToJson(dir ?? unreported),
      standing: standing.kind,
      partitions:
        held.source === 'unknown' ? null : held.partitions.map(({ topic, partition }) => ({ topic, partition })),
      partitionsFrom: held.source,
      seenGoodAt: seenGoodAt?.toISOString() ?? null,
      madeAnew,
      ledFromFailed,
    },
  ]
}
