import { join } from 'node:path'
import type { ElectedPartition } from '../../election/files/report-file.js'
import { type Files, readEnd, unusable } from '../../hosts/files.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { foldersOf } from './folder-names.js'
import type { MountedLogDir } from './mounted-log-dir.js'

export interface PartitionLogFolder {
  readonly dir: MountedLogDir
  readonly path: string
  /** False for a -stray, -future or -delete folder: the broker's current log may be in another directory. */
  readonly isCurrent: boolean
  /** Why the folder's records may not belong to the elected topic, or null if they do. */
  readonly mismatch: string | null
}

/**
 * Finds all folders of an elected partition in these log directories, with the current logs first. A -stray, -future or
 * -delete folder with another topic's id is left out.
 */
export async function findPartitionFolders(
  dirs: readonly MountedLogDir[],
  elected: ElectedPartition,
): Promise<PartitionLogFolder[]> {
  const copies: PartitionLogFolder[] = []
  for (const dir of dirs) {
    for (const folder of foldersOf(dir.folders, elected)) {
      const path = join(dir.path, folder)
      const copy = { dir, path, isCurrent: folder === partitionName(elected), mismatch: null }
      const [found, expected] = [await readTopicIdOfFolder(dir.files, path), elected.leaderLog.topicId]
      if (found === null || expected === null) {
        const mismatch = `${path} has no topic id to compare, and may be of a deleted topic. To save it, name a copy of the directory in which it is called ${partitionName(elected)}`
        copies.push(copy.isCurrent ? copy : { ...copy, mismatch })
      } else if (found === expected) copies.push(copy)
      else if (copy.isCurrent) {
        copies.push({ ...copy, mismatch: `${path} holds another topic of that name: it was deleted and created again` })
      }
    }
  }
  return copies.sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent))
}

export const TOPIC_ID_FILE = 'partition.metadata'

export function partitionMetadataText(topicId: string): string {
  return `version: 0\ntopic_id: ${topicId}`
}

/** Returns null if the folder has no topic id (as before Kafka 2.8), or if partition.metadata is damaged. */
export async function readTopicIdOfFolder(files: Files, folder: string): Promise<string | null> {
  const text = String((await readEnd(files, join(folder, TOPIC_ID_FILE)).catch(unusable)) ?? '')
  return /^topic_id: *([\w-]{1,255})\s*$/m.exec(text)?.[1] ?? null
}
