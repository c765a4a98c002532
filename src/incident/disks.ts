import { posix } from 'node:path'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { StopKind } from '../kafka/replication/return-effect.js'
import { hostPath, parseHostPath } from '../lib/files/host-path.js'
import { dirsOfTarget } from './copies.js'
import { type Declaration, type DiskState, isPending } from './detectors/declarations.js'
import { isSurelyEmpty, seenEmptyIndex } from './detectors/seen-empty.js'
import type { Incident, SeenLog } from './record.js'

/**
 * What became of the records of an unavailable replica. kept: they return with the broker. lost: they do not.
 * readable: only its mounted disk gives them. unsure: the replica returns either whole or empty.
 */
export type Fate = 'kept' | 'lost' | 'readable' | 'unsure'

const FATES: Readonly<Record<DiskState, Fate>> = { intact: 'kept', emptied: 'lost', gone: 'lost', readable: 'readable' }

/** What the incident record says about the disks of one broker. Without a declaration they are taken to be intact. */
export interface BrokerDisks {
  /** The declarations that say what its next start brings. */
  readonly pending: readonly Declaration[]
  readonly returns: boolean
  /** It was stopped by a step, so its logs are as they were last read. */
  readonly isAsLastRead: boolean
  /** The kind of stop that its next start reports to the controller. Null: unknown. */
  readonly stop: StopKind | null
  /** Its stop lost no record, whatever kind the controller counts. */
  readonly isFlushed: boolean
  readonly failedDirs: readonly string[]
  readonly mounts: readonly string[]
  readonly unreadMounts: readonly string[]
  readonly isGivenUp: boolean
  /** Whether the replica was online until a step stopped the broker, and so had followed its leader. */
  wasOnline(partition: TopicPartition): boolean
  /** `seen`: the replica's log as it was last read, which names its directory. */
  fateOf(partition: TopicPartition, seen: SeenLog | undefined): Fate
}

/** Looks up the disks of each broker. */
export function disksIn(incident: Incident): (broker: number) => BrokerDisks {
  const found = new Map<number, BrokerDisks>()
  const seenEmpty = seenEmptyIndex(incident.remembered.seenEmpty)
  return (broker) => {
    const disks =
      found.get(broker) ?? disksOf(incident, broker, (partition) => isSurelyEmpty(seenEmpty(broker, partition)))
    found.set(broker, disks)
    return disks
  }
}

function disksOf(
  { remembered, progress }: Incident,
  broker: number,
  wasSeenEmpty: (partition: TopicPartition) => boolean,
): BrokerDisks {
  const pending = (remembered.declarations ?? []).filter((fact) => fact.broker === broker && isPending(fact))
  const whole = pending.find(({ logDir }) => logDir === null)
  const changed = new Map(
    pending.flatMap(({ logDir, disks }) => (logDir === null || disks === 'intact' ? [] : [[logDir, FATES[disks]]])),
  )
  const failed = new Map(
    progress.failedDirs
      .filter((dir) => dir.broker === broker)
      .map(({ path, partitions }) => [path, new Set(partitions)]),
  )
  const handled = progress.disks.find((disk) => disk.broker === broker)
  const absent = new Set(handled?.absent)
  // The directories that a copy writes are the disk itself. A mount may be an image of it.
  const written = whole?.disks === 'intact' ? dirsOfTarget(progress, broker) : null
  const mounts = written ?? [...new Set(pending.flatMap((fact) => fact.mounts))]
  // A mistyped path must not make the directory that was meant count as intact.
  const isSpelledAsSeen = [...changed.keys()].every(
    (path) =>
      failed.has(path) ||
      progress.partitions.some(({ logs }) => logs.some(({ log }) => log.broker === broker && log.logDir === path)),
  )
  const fateInDirectory = (partition: TopicPartition, seen: SeenLog | undefined): Fate => {
    if (changed.size === 0) return 'kept'
    if (absent.has(partitionName(partition)) && [...changed.values()].every((fate) => fate === 'lost')) return 'lost'
    const onHost = hostDirOf(seen)
    if (onHost !== null) return changed.get(onHost) ?? 'kept'
    // A log that was found on a mounted disk is in none of the directories whose data is lost.
    if (seen?.source === 'disk' && [...changed.values()].every((fate) => fate === 'lost')) return 'kept'
    const name = partitionName(partition)
    // The path of a log on a mounted disk is not its path on the broker.
    const seenIn = seen?.source === 'broker' && isSpelledAsSeen ? seen.log.logDir : null
    const paths = seenIn !== null ? [seenIn] : [...failed].flatMap(([path, held]) => (held.has(name) ? [path] : []))
    if (paths.length === 0) return [...changed.keys()].every((path) => failed.has(path)) ? 'kept' : 'unsure'
    const [fate = 'kept', ...others] = new Set(paths.map((path): Fate => changed.get(path) ?? 'kept'))
    return others.length === 0 ? fate : 'unsure'
  }
  const isWhollyChanged = whole !== undefined && whole.disks !== 'intact'
  const isAsStopped = !isWhollyChanged && changed.size + failed.size === 0
  // A disk that is declared emptied may not be so yet, or may have taken records since it was.
  const isStillThere = (partition: TopicPartition, seen: SeenLog | undefined): boolean => {
    const dir = seen?.log.logEndOffset === 0 ? null : hostDirOf(seen)
    return dir !== null && mounts.includes(hostPath(broker, dir)) && !absent.has(partitionName(partition))
  }
  return {
    pending,
    returns: whole === undefined || whole.disks === 'intact' || whole.disks === 'emptied',
    isAsLastRead: whole?.by === 'stop',
    // A new or repaired directory has no marker of a clean stop, and one that is left out is not asked for it.
    stop: handled?.stop === 'clean' && !isAsStopped ? null : (handled?.stop ?? null),
    isFlushed: isAsStopped && (handled?.isFlushed ?? handled?.stop === 'clean'),
    failedDirs: [...failed.keys()],
    mounts,
    unreadMounts: mounts.filter((path) => handled?.read.includes(path) !== true),
    isGivenUp: handled?.isGivenUp === true,
    wasOnline: (partition) =>
      whole?.by === 'stop' && ![...failed.values()].some((held) => held.has(partitionName(partition))),
    fateOf(partition, seen) {
      const fate = isWhollyChanged ? FATES[whole.disks] : fateInDirectory(partition, seen)
      if (fate === 'lost' && isStillThere(partition, seen)) return 'readable'
      // "Intact" after an empty log was seen means either that the original disk is back, or that a leader cut the log.
      const isDisputed = whole?.by === 'operator' && seen?.source !== 'disk' && wasSeenEmpty(partition)
      return fate === 'kept' && isDisputed ? 'unsure' : fate
    },
  }
}

/** The log directory of a log that was read on its broker's host. Null: it was read elsewhere. */
function hostDirOf(seen: SeenLog | undefined): string | null {
  const folder = seen?.source === 'disk' ? parseHostPath(seen.log.logDir ?? '') : null
  return folder === null ? null : posix.dirname(folder.path)
}
