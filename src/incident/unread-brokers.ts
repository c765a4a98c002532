import { findPartition } from '../kafka/cluster/partition-map.js'
import type { ClusterSnapshot } from '../kafka/cluster/snapshot.js'
import { type Declaration, declaredBrokers } from './detectors/declarations.js'
import { type FailedDir, isSameDir, isUntruncated, type Progress } from './record.js'

/** What a snapshot has changed in the record. */
interface Observed {
  readonly failedDirs: readonly FailedDir[]
  readonly declarations: readonly Declaration[]
  /** Brokers that started and stopped again since the last snapshot. */
  readonly ranUnseen: readonly number[]
}

/** The brokers that may have lost records that no one saw. */
export function unreadBrokersOf(
  progress: Progress,
  snapshot: ClusterSnapshot,
  { failedDirs, declarations, ranUnseen }: Observed,
): Pick<Progress, 'unreadBrokers' | 'truncatedBrokers'> {
  const wasDown = (broker: number): boolean =>
    progress.brokers.some(({ id, state }) => id === broker && state === 'down')
  const lacking = (dirs: readonly FailedDir[], others: readonly FailedDir[]): number[] =>
    dirs.filter((dir) => !others.some((other) => isSameDir(dir, other))).map(({ broker }) => broker)
  const isStopped = (broker: number): boolean =>
    declarations.some((fact) => fact.broker === broker && fact.by === 'stop')
  const left = [
    ...snapshot.brokers
      .filter(({ id, state }) => state === 'down' && !wasDown(id) && !isStopped(id))
      .map(({ id }) => id),
    ...lacking(failedDirs, progress.failedDirs),
  ].filter((id) => snapshot.partitions.some(({ replicas }) => replicas.includes(id)))
  const repaired = lacking(progress.failedDirs, failedDirs)
  const back = snapshot.brokers
    .filter(({ id, state }) => state === 'up' && progress.unreadBrokers.includes(id))
    .map(({ id }) => id)
    .filter((id) => wasDown(id) || repaired.includes(id))
  const { emptied } = declaredBrokers(declarations)
  const whole = back.filter(
    (id) =>
      wasDown(id) &&
      isUntruncated(progress, id) &&
      !emptied.has(id) &&
      !failedDirs.some(({ broker }) => broker === id) &&
      hasFollowedNoOne(id, snapshot, progress),
  )
  const ascending = (ids: readonly number[]): number[] => [...new Set(ids)].sort((a, b) => a - b)
  const truncated = ascending([
    ...(progress.truncatedBrokers ?? []),
    ...back.filter((id) => !whole.includes(id)),
    ...ranUnseen.filter((id) => progress.unreadBrokers.includes(id)),
  ])
  return {
    unreadBrokers: ascending([...progress.unreadBrokers.filter((id) => !whole.includes(id)), ...left]),
    ...(truncated.length === 0 ? {} : { truncatedBrokers: truncated }),
  }
}

/** Each of its partitions is offline, or has had no leader but this broker since it was. */
function hasFollowedNoOne(broker: number, { partitions }: ClusterSnapshot, progress: Progress): boolean {
  return partitions.every((state) => {
    if (!state.replicas.includes(broker) || state.leader === null) return true
    const before = findPartition(progress.partitions, state)?.state
    // A second epoch can be that of another leader, from which the preferred replica has taken over.
    return state.leader === broker && before?.leader === null && state.leaderEpoch === before.leaderEpoch + 1
  })
}
