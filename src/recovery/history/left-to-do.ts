import { resolve } from 'node:path'
import { type UnreadDisk, withoutUnreadLogsWhere } from '../../incident/detectors/unread-disks.js'
import { brokerDisksLookup } from '../../incident/disks/disks.js'
import { type IncidentStores, loadFacts } from '../../incident/incident-stores.js'
import { isReplayed } from '../../incident/ledger/ledger.js'
import { NO_PROGRESS } from '../../incident/state/progress.js'
import { foldersOf, type KeptRun } from './kept-run.js'

/** The work that remains after an election, according to the present incident state. */
export interface LeftToDo {
  /** The disks that the election left unread, and that are neither saved nor declared lost. */
  readonly unreadDisks: readonly UnreadDisk[]
  /** Whether its saved records are known to need no further replay. */
  readonly isReplayed: boolean
  /** Why the disks are unknown, in one line. Null if they are known. */
  readonly trouble: string | null
}

/** Looks up what remains to do after the election whose report is at `path`. It never rejects. */
export async function leftToDo(stores: IncidentStores, { plan, salvage }: KeptRun, path: string): Promise<LeftToDo> {
  const remembered = await loadFacts(stores.memory, plan.clusterId)
  // If the state cannot be loaded, a replay is advised. The replay itself detects what is left.
  const progress = await stores.progress.load(plan.clusterId).catch(() => NO_PROGRESS)
  const disks = brokerDisksLookup({ remembered, progress })
  return {
    unreadDisks: withoutUnreadLogsWhere(
      remembered.unreadDisks.filter(({ report }) => report === path),
      (broker, log) => disks(broker).fateOf(log, undefined) === 'lost',
    ),
    isReplayed: salvage !== null && foldersOf(salvage).every((folder) => isReplayed(progress, resolve(folder))),
    trouble: remembered.trouble ?? null,
  }
}
