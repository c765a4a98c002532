import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { errorText } from '../../lib/text/error-text.js'
import type { SalvagedFile, SalvageManifest } from '../manifest.js'
import { readManifest } from '../manifest-file.js'
import { damageOf, savedPartitions } from '../reading/saved-partition.js'

/**
 * The files of these partitions that can still be produced. All are read: a record that is left out because of them may have no other copy once the
 * disk's broker starts. Never rejects.
 * @returns with one line for the folder, or for each partition, that cannot be used
 */
export async function intactFiles(
  folder: string,
  clusterId: string,
  partitions: readonly TopicPartition[],
): Promise<{ readonly files: readonly SalvagedFile[]; readonly problems: readonly string[] }> {
  const manifest = await readManifest(folder).catch(errorText)
  if (typeof manifest === 'string') return { files: [], problems: [manifest] }
  if (manifest.clusterId !== clusterId)
    return { files: [], problems: [`${folder}: holds a salvage of another cluster`] }
  const names = new Set(partitions.map(partitionName))
  const files: SalvagedFile[] = []
  const problems: string[] = []
  for (const saved of savedPartitions(manifest, {})) {
    if (!names.has(partitionName(saved))) continue
    const damage = await damageOf(folder, saved)
    if (damage === null) files.push(...saved.files)
    else problems.push(damage)
  }
  return { files, problems }
}

/** What the salvage of an election has already: replicas mostly hold the same, so a disk need not supply it again. */
export class AlreadySaved {
  private readonly ranges = new Map<string, LostRange[]>()

  constructor(files: SalvageManifest['files']) {
    for (const file of files) {
      // What it lacks is not known in offsets.
      if (!file.complete) continue
      const key = keyOf(file)
      // Records without epochs do not compare.
      const ranges = file.ranges.filter(({ epoch }) => epoch !== null)
      this.ranges.set(key, [...(this.ranges.get(key) ?? []), ...ranges])
    }
  }

  /** The loss without it. */
  withoutSaved(partition: TopicPartition & { readonly topicId: string | null }, loss: Loss): Loss {
    const saved = this.ranges.get(keyOf(partition)) ?? []
    if (saved.length === 0) return loss
    const perReplica = loss.perReplica.map((replica) => {
      const ranges = withoutRanges(replica.ranges, saved)
      return { ...replica, ranges, offsets: replica.offsets === null ? null : distinctOffsets(ranges) }
    })
    const atLeast = distinctOffsets(perReplica.flatMap(({ ranges }) => ranges))
    return { known: loss.known === null ? null : atLeast, atLeast, perReplica }
  }
}

function keyOf(partition: TopicPartition & { readonly topicId: string | null }): string {
  return `${partition.topicId ?? ''} ${partitionName(partition)}`
}
