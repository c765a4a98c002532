import { join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { SalvageReport } from '../../salvage/events.js'

/** Whether and where this console saves what elections truncate. */
export interface SavingState {
  /** Before each election. */
  readonly first: boolean
  /** Folder of new salvages, as the operator named it; null: the program's own. */
  readonly folder: string | null
  /** A salvage that no election has followed: the next run of that plan goes on with it. */
  readonly open: {
    readonly planId: string
    readonly path: string
    readonly partitions: readonly TopicPartition[]
  } | null
  /** The last one that was taken without an election. */
  readonly alone: SalvageReport | null
}

export const SAVE_FIRST: SavingState = { first: true, folder: null, open: null, alone: null }

/** Where what this plan loses is saved: a new folder for each run, unless the last run of the plan elected nothing. */
export function salvageFolderFor(
  { folder, open }: SavingState,
  { planId, partitions }: { readonly planId: string; readonly partitions: readonly TopicPartition[] },
  ownFolder: string,
  now: Date,
): string {
  const names = new Set(partitions.map(partitionName))
  // One that holds more is left as it is.
  if (open?.planId === planId && open.partitions.every((one) => names.has(partitionName(one)))) return open.path
  const time = now.toISOString().slice(0, 19).replace(/[-:]/g, '')
  return join(folder ?? ownFolder, `${time}-${planId.slice(0, 8)}`)
}
