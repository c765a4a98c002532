import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { IncidentEvent } from '../state/event.js'
import type { CopyTarget, Progress } from '../state/progress.js'

// Pure updates of the incident state for a log copy, in which a surviving broker takes logs from a readable disk.

/**
 * The directories in which this machine writes a broker's logs. Null if the broker is not the target of a copy, or has
 * started since.
 */
export function dirsOfTarget({ copies = [] }: Progress, broker: number): readonly string[] | null {
  return copies.findLast((copy) => copy.broker === broker && copy.phase !== 'past')?.dirs ?? null
}

/** Names the target of a log copy. It replaces any copy that is still pending, since only one may be. */
export function withCopyNamed(progress: Progress, target: Omit<CopyTarget, 'phase'>): Progress {
  const earlier = (progress.copies ?? []).filter(({ phase }) => phase !== 'named')
  return { ...progress, copies: [...earlier, { ...target, phase: 'named' }] }
}

/** Drops the pending copy to any of these brokers, because a new declaration supersedes its directories. */
export function withoutNamedCopy(progress: Progress, brokers: ReadonlySet<number>): Progress {
  const { copies } = progress
  if (copies === undefined) return progress
  return { ...progress, copies: copies.filter(({ broker, phase }) => phase !== 'named' || !brokers.has(broker)) }
}

/** Closes the copies to brokers that have started, whose directories may no longer be mounted on this machine. */
export function afterTargetsStarted(progress: Progress, started: ReadonlySet<number>): Progress {
  if (progress.copies === undefined) return progress
  const { copies = [] } = withoutNamedCopy(progress, started)
  return { ...progress, copies: copies.map((copy) => (started.has(copy.broker) ? { ...copy, phase: 'past' } : copy)) }
}

/**
 * Forgets what was read of the logs that a copy replaces. They are unknown until the broker's directories are read
 * again, whether or not the copy succeeds.
 */
export function withLogsReplaced(
  progress: Progress,
  { broker, folder, partitions: replaced }: IncidentEvent & { readonly type: 'logsReplaced' },
): Progress {
  const names = new Set(replaced.map(partitionName))
  return {
    ...progress,
    partitions: progress.partitions.map((watched) =>
      names.has(partitionName(watched))
        ? { ...watched, logs: watched.logs.filter(({ log }) => log.broker !== broker) }
        : watched,
    ),
    copies: (progress.copies ?? []).map((copy) => (isOpenOn(broker, copy) ? { ...copy, folder } : copy)),
    disks: progress.disks.map((disk) => (disk.broker === broker ? { ...disk, read: [] } : disk)),
  }
}

/** Marks these partitions of the pending copy as tried. Its others come from another disk, and stay pending. */
export function copiesAfterTry(
  copies: readonly CopyTarget[],
  broker: number,
  tried: readonly TopicPartition[],
): CopyTarget[] {
  const names = new Set(tried.map(partitionName))
  return copies.flatMap((copy): CopyTarget[] => {
    if (!isOpenOn(broker, copy)) return [copy]
    const left = copy.partitions.filter((name) => !names.has(name))
    const done: CopyTarget = { ...copy, partitions: [...names], phase: 'tried' }
    return left.length === 0 ? [done] : [done, { broker, dirs: copy.dirs, partitions: left, phase: 'named' }]
  })
}

function isOpenOn(broker: number, copy: CopyTarget): boolean {
  return copy.broker === broker && copy.phase === 'named'
}
