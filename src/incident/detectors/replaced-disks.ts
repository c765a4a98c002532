import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { utcText } from '../../lib/text/wording.js'

/** A log directory that its broker registered earlier, and then started without. */
export interface ReplacedDisk {
  readonly broker: number
  /** Its id, as in its meta.properties. The controllers do not know its path. */
  readonly directory: string
  /** The start without it. Null: before the oldest change in the metadata log. */
  readonly at: Date | null
}

/** The newest first. Null: the controllers' metadata log was not read. */
export function replacedDisks({ controllers }: Pick<ClusterSnapshot, 'controllers'>): ReplacedDisk[] | null {
  const history = controllers?.history ?? null
  if (history === null) return null
  return [...history.brokers]
    .flatMap(([broker, { replaced }]) => replaced.map(({ directory, at }) => ({ broker, directory, at })))
    .sort((a, b) => (b.at?.getTime() ?? 0) - (a.at?.getTime() ?? 0) || a.broker - b.broker)
}

/**
 * Whether the metadata log goes back to when the partition's replicas fell out of sync, and shows that none of their
 * brokers has lost a directory. That answers what the operator would be asked.
 */
export function haveKeptDisks(state: PartitionState, controllers: ClusterSnapshot['controllers']): boolean {
  const history = controllers?.history
  const replicas = history?.partitions.get(partitionName(state))?.replicas
  return (
    replicas?.every(({ broker, leftIsrAt }) => {
      const { directories = [], replaced = [] } = history?.brokers.get(broker) ?? {}
      return directories.length > 0 && replaced.length === 0 && (leftIsrAt !== null || state.isr.includes(broker))
    }) === true
  )
}

/** "at 2026-01-31 02:15:00 UTC" */
export function replacedWhen({ at }: ReplacedDisk): string {
  return at === null ? 'at an unknown time' : `at ${utcText(at)}`
}

/** A sentence that names the disk. */
export function replacedDiskText(disk: ReplacedDisk): string {
  return `Broker ${disk.broker} started without its disk ${disk.directory} ${replacedWhen(disk)}.`
}
