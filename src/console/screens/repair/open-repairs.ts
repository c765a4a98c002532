import { nodeRunRecords, type RunRecords } from '../../../incident/repair-runs.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import type { Watcher } from '../../../kafka/cluster/watcher.js'
import { monotonicTimers } from '../../../lib/clock.js'
import type { GuidePorts } from '../../../recovery/guide/read-guide.js'
import { type DirectoryNotes, noteDirectories } from '../../../recovery/repair/note-directories.js'
import type { RepairKeeper } from '../../model/services.js'
import { createRepairKeeper } from './repair-keeper.js'

export interface OpenedRepairs {
  readonly keeper: RepairKeeper
  readonly records: RunRecords
  /** Runs as long as the console does: whatever fails, it is known what was in it. */
  readonly notes: DirectoryNotes
}

/** What repairs of this console are made of. */
export function openRepairs(
  cluster: Cluster,
  watcher: Watcher,
  options: {
    readonly guidePorts: GuidePorts
    /** Where what was seen is kept from run to run. */
    readonly seenFolder: string
    readonly requestTimeoutMs: number
    readonly refreshMs: number
  },
): OpenedRepairs {
  const records = nodeRunRecords(options.seenFolder)
  const { guidePorts: ports, requestTimeoutMs, refreshMs } = options
  const keeper = createRepairKeeper({ cluster, ports, requestTimeoutMs, refreshMs })
  return { keeper, records, notes: noteDirectories(cluster, watcher, ports, monotonicTimers) }
}
