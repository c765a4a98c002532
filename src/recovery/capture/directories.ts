import { type ReplicaRead, reportedLog } from '../../kafka/cluster/replica-log.js'
import type { LogDir, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { ClusterReading } from './read-cluster.js'

/** The placeholder directory of a replica whose real one was not reported, as on a broker that is down. */
export const UNKNOWN_DIRECTORY = '/not-read'
/** The placeholder directory of a replica that the metadata lists as offline although its broker is up. */
export const UNKNOWN_FAILED_DIRECTORY = '/not-read-and-failed'

interface DirectoriesOfBroker {
  readonly logDirs: string[]
  readonly failedLogDirs: string[]
}

export interface ScenarioDirectories {
  of(broker: number): DirectoriesOfBroker
  /**
   * The log directory of a replica. Brokers list no replicas for a failed directory, so a replica on one is placed in
   * its broker's first failed directory.
   */
  placeOf(partition: TopicPartition, replica: ReplicaRead): string
}

/** The log directories of each broker, as far as they were reported. */
export function scenarioDirectories({ snapshot, evidences, unreadPlaces }: ClusterReading): ScenarioDirectories {
  const reported = Map.groupBy(snapshot.logDirs ?? [], ({ broker }) => broker)
  const known = new Map(
    snapshot.brokers.map(({ id }) => [
      id,
      { logDirs: new Set<string>(), failedLogDirs: failedAmong(reported.get(id)) },
    ]),
  )
  for (const [broker, dirs] of reported) for (const { path } of dirs) known.get(broker)?.logDirs.add(path)
  const isOnFailed = (replica: ReplicaRead) => replica.kind === 'notRead' && replica.cause === 'offlineLogDir'
  const placeOf: ScenarioDirectories['placeOf'] = (partition, replica) => {
    const { broker } = replica
    if (isOnFailed(replica)) return known.get(broker)?.failedLogDirs[0] ?? UNKNOWN_FAILED_DIRECTORY
    const log = reportedLog(replica)
    return log?.logDir ?? unreadPlaces.get(broker)?.get(partition) ?? UNKNOWN_DIRECTORY
  }
  for (const { state, replicas } of evidences) {
    for (const replica of replicas) {
      const directories = known.get(replica.broker)
      const place = placeOf(state, replica)
      directories?.logDirs.add(place)
      if (isOnFailed(replica) && directories?.failedLogDirs.includes(place) === false) {
        directories.failedLogDirs.push(place)
      }
    }
  }
  return {
    placeOf,
    of(broker) {
      const { logDirs = new Set<string>(), failedLogDirs = [] } = known.get(broker) ?? {}
      // A broker shuts down without a working directory, so give it a placeholder if none is known.
      const works = [...logDirs].some((path) => !failedLogDirs.includes(path))
      return { logDirs: [...logDirs, ...(works ? [] : [UNKNOWN_DIRECTORY])], failedLogDirs }
    },
  }
}

function failedAmong(dirs: readonly LogDir[] = []): string[] {
  return dirs.filter(({ state }) => state === 'offline').map(({ path }) => path)
}
