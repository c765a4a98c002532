import type { SeenEmpty } from '../../incident/detectors/seen-empty.js'
import { observeDirectories } from '../../incident/observe-directories.js'
import { findSeen, type SeenCluster, type SeenPlacementsStorage } from '../../incident/seen-placements.js'
import { type ClusterSnapshot, partitionName } from '../../kafka/cluster/snapshot.js'
import { errorText } from '../../lib/text/error-text.js'

/** A directory that was seen failed or emptied before its broker went down: the cluster reports nothing of it now. */
export interface SeenFailure {
  readonly broker: number
  readonly path: string
  readonly kind: 'failed' | 'emptied'
  readonly since: Date
  /** How many partitions it held, as far as that was seen. Null: not known. */
  readonly partitions: number | null
}

/** By broker, then path. Pure. */
function seenFailures(
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
  { directories }: SeenCluster,
  seenEmpty: readonly SeenEmpty[],
): readonly SeenFailure[] {
  const up = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
  return directories.flatMap(({ broker, path, lost, replicas }): SeenFailure[] => {
    if (up.has(broker)) return []
    const emptied = seenEmpty.find((one) => one.broker === broker)
    const names = new Set(emptied === undefined ? [] : (replicas ?? []).map(partitionName))
    if (
      emptied !== undefined &&
      [...emptied.partitions, ...emptied.elected].some((one) => names.has(partitionName(one)))
    ) {
      return [{ broker, path, kind: 'emptied', since: emptied.seenAt, partitions: replicas?.length ?? null }]
    }
    if (lost === null) return []
    return [{ broker, path, kind: 'failed', since: lost.since, partitions: lost.replicas.length }]
  })
}

/**
 * Notes the failed directories of this reading, and returns what was noted of brokers that are down. Reads and writes the memory only where a directory
 * failed or a broker is down. `seenEmpty`: the memory of emptied logs. Never rejects. `problem`: one line; null: none.
 */
export async function noteFailures(
  snapshot: ClusterSnapshot,
  storage: SeenPlacementsStorage,
  seenEmpty: readonly SeenEmpty[],
): Promise<{ readonly seen: readonly SeenFailure[]; readonly problem: string | null }> {
  const failed = (snapshot.logDirs ?? []).filter(({ state }) => state === 'offline')
  if (failed.length === 0 && snapshot.brokers.every(({ state }) => state === 'up')) return { seen: [], problem: null }
  try {
    const now = await storage.update(snapshot.clusterId, (kept) => {
      const isNew = failed.some(({ broker, path }) => (findSeen(kept, broker, path)?.lost ?? null) === null)
      return isNew ? observeDirectories(kept, snapshot) : kept
    })
    return { seen: seenFailures(snapshot, now, seenEmpty), problem: null }
  } catch (error) {
    return { seen: [], problem: `what was seen of the directories cannot be read or kept: ${errorText(error)}` }
  }
}
