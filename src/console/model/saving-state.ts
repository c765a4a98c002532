import type { Assessment } from '../../assessment/assessment.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { salvageFolderOf } from '../../recovery/drive/ports/performing.js'
import type { SalvageReport } from '../../salvage/events.js'
import { planFolderPath } from '../../salvage/folder/plan-folder.js'

/** Whether and where this console saves what elections truncate. */
export interface SavingState {
  /** Before each election. */
  readonly first: boolean
  /** Folder of new salvages, as the operator named it; null: where the recovery steps save. */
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

interface SavingFacts {
  readonly saving: SavingState
  readonly steps: { readonly assessment: Assessment | null }
}

/** The folder below which elections save. `salvages`: the default in the state folder. */
export function salvageParentOf({ saving, steps: { assessment } }: SavingFacts, salvages: string): string {
  return saving.folder ?? (assessment === null ? salvages : salvageFolderOf(assessment, { folders: { salvages } }))
}

/** Where what this plan loses is saved: a new folder for each run, unless the last run of the plan elected nothing. */
export function salvageFolderFor(
  facts: SavingFacts,
  { planId, partitions }: { readonly planId: string; readonly partitions: readonly TopicPartition[] },
  ownFolder: string,
  now: Date,
): string {
  const { open } = facts.saving
  const names = new Set(partitions.map(partitionName))
  // One that holds more is left as it is.
  if (open?.planId === planId && open.partitions.every((one) => names.has(partitionName(one)))) return open.path
  return planFolderPath(salvageParentOf(facts, ownFolder), planId, now)
}
