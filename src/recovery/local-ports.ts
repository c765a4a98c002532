import { identityOf, openLogDirs, pathsOf } from '../disks/log-dir/mounted-log-dir.js'
import { findRestorable, isUnfinished, unfinishedOn } from '../election/journal/found.js'
import type { JournalPlace } from '../election/journal/journal.js'
import type { Hosts } from '../hosts/hosts.js'
import type { RememberedFactsStore } from '../incident/detectors/remembered.js'
import { nodeDirectoriesStore } from '../incident/files/seen-placements-file.js'
import type { DiskDeclarationPorts } from './drive/declarations/statement.js'
import { brokerDiskAccess } from './drive/ports/performing.js'
import { migratingProgressStore } from './history/migrating-store.js'
import { HistoryStartReader } from './read/history-starts.js'
import { HostFinder } from './read/host-finder.js'
import { LeaderStarts } from './read/leader-starts.js'
import { LeftOutDirSearch } from './read/left-out-dirs.js'
import { hasSalvageOnDisk } from './read/missing-salvages.js'
import type { IncidentPorts } from './read/ports.js'
import { StrayFolderReader } from './read/stray-folders.js'

/** What the command line and the console know about a cluster before they connect to it. */
export interface LocalState {
  /** The folder of the incident state. */
  readonly folder: string
  readonly memory: RememberedFactsStore
  readonly journals: Omit<JournalPlace, 'now'>
  readonly servers: readonly string[]
  /** Absent if the brokers' hosts cannot be reached. */
  readonly hosts?: Hosts
}

/** Builds the stores and the readers of hosts that a recovery uses, on this machine's files. */
export function localPorts({
  folder,
  memory,
  journals,
  servers,
  hosts,
}: LocalState): IncidentPorts & DiskDeclarationPorts {
  const finder = hosts && HostFinder.of(hosts, folder)
  const directories = nodeDirectoriesStore(folder)
  return {
    memory,
    progress: migratingProgressStore(folder),
    directories,
    leftOutDirs: new LeftOutDirSearch({ directories }, hosts),
    leaderStarts: new LeaderStarts(),
    servers,
    ...(hosts && { hosts, strayFolders: new StrayFolderReader(hosts), historyStarts: new HistoryStartReader(hosts) }),
    ...(finder && { findHosts: finder.complete.bind(finder), nameHost: finder.name.bind(finder) }),
    async leftByElections(clusterId) {
      // Unreadable journals are ignored here. Each command reports them when it starts, and they block every election.
      const found = unfinishedOn(await findRestorable(journals.storage, journals.processes).catch(() => []), clusterId)
      const ordersLeft = found
        .flatMap(({ contents }) => contents?.left ?? [])
        .map(({ topic, partition }) => ({ topic, partition }))
      return { ordersLeft, hasUnfinishedJournal: found.some(isUnfinished) }
    },
    hasSalvage: hasSalvageOnDisk,
    async identify(path, { assessment, mayRun }) {
      const disks = brokerDiskAccess(hosts, assessment)
      const [first = path] = await pathsOf(disks, [path])
      if (mayRun) return identityOf(disks, first)
      const [dir] = await openLogDirs([path], {
        disks,
        ifRunning: 'it is starting or hangs: wait for it or stop it, and answer again',
      })
      if (dir === undefined) throw new Error(`'${path}' names no log directory`)
      return dir
    },
  }
}
