import type { Assessment } from '../../assessment/assessment.js'
import type { RepairReading } from '../../assessment/repair/reading.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { readLogDirs } from './read-log-dirs.js'
import { NoSuchDirectoryError, type RepairOptions, readRepair } from './read-repair.js'

/** The repairs of one broker: a start brings all its directories back at once, with whatever is in them, so each one's gate has to be open. */
export interface BrokerRepairs {
  readonly broker: number
  readonly snapshot: ClusterSnapshot
  /** One for each directory that failed, or of which something is not as it should be yet; by path. */
  readonly repairs: readonly RepairReading[]
  /** All its directories that are reported of or remembered. */
  readonly paths: readonly string[]
  readonly guide: Assessment
  /** What could not be read or kept, one line each. */
  readonly problems: readonly string[]
}

/** Reads how every directory of a broker stands. Sends nothing that writes. @throws NoSuchDirectoryError */
export async function readBrokerRepairs(
  cluster: Cluster,
  broker: number,
  options: RepairOptions,
): Promise<BrokerRepairs> {
  const { snapshot, directories, problems } = await readLogDirs(cluster, options.placements)
  if (snapshot.brokers.every(({ id }) => id !== broker)) {
    const ids = snapshot.brokers.map(({ id }) => id).join(', ')
    throw new NoSuchDirectoryError(`the cluster has no broker ${broker}; its brokers: ${ids}`)
  }
  const paths = directories.flatMap((dir) => (dir.broker === broker && dir.path !== null ? [dir.path] : []))
  const [first, ...others] = paths
  if (first === undefined) {
    throw new NoSuchDirectoryError(
      `which log directories broker ${broker} has is not known: it does not report them, and none were recorded; name one with --log-dir`,
    )
  }
  const reading = await readRepair(cluster, { broker, path: first }, options)
  const readings = [reading]
  // One after the other: each reads the logs of all that its directory held.
  for (const path of others) readings.push(await readRepair(cluster, { broker, path }, options))
  const repairs = readings.filter(isToRepair)
  const reported = new Set([...problems, ...repairs.flatMap((one) => one.problems)])
  return { broker, snapshot, repairs, paths, guide: (readings.at(-1) ?? reading).guide, problems: [...reported] }
}

/** While its broker is down a directory counts only if it was seen, or is known, to have failed, or was seen emptied. */
function isToRepair({ phase, held, seenEmptiedAt }: RepairReading): boolean {
  if (phase === 'away') return held.source === 'noted' || held.source === 'derived' || seenEmptiedAt !== null
  return phase !== 'nothing'
}
