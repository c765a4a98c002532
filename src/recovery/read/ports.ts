import type { Assessment } from '../../assessment/assessment.js'
import type { OperatorChoices } from '../../assessment/steps/choices.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { Reading } from '../../incident/state/reading.js'
import type { Progress } from '../../incident/state/record.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { Service } from '../../kafka/cluster/service.js'
import type { Broker, ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { CheckedCluster } from './check-replicas.js'
import type { GroupFollower } from './group-follower.js'
import type { HistoryStartReader } from './history-starts.js'
import type { LeaderStarts } from './leader-starts.js'
import type { LeftOutDirSearch } from './left-out-dirs.js'
import type { DirectoryCluster } from './read-directories.js'
import type { GroupsCluster } from './read-groups.js'
import type { LogsCluster } from './read-logs.js'
import type { StrayFolderReader } from './stray-folders.js'

export type ClusterToRead = LogsCluster &
  DirectoryCluster &
  GroupsCluster &
  CheckedCluster &
  Pick<Cluster, 'pendingMoves' | 'reachesController' | 'unloadedCoordinators' | 'throttles'>

/** Checks that a cluster serves, beyond what its metadata and its leaders show. */
export interface ServiceChecks {
  /** Adds the problem `noQuorum` if ZooKeeper is down, or the KRaft controllers of a migration are. */
  withZookeeper(cluster: ClusterToRead, snapshot: ClusterSnapshot): Promise<ClusterSnapshot>
  /** Without `mayWait`, a suspect is left to the next reading. */
  read(cluster: ClusterToRead, snapshot: ClusterSnapshot, progress: Progress, mayWait: boolean): Promise<Service>
}

/** What the nodes' supervisors and hosts show, from reading to reading. */
export interface Supervision {
  /** Calls `assess` with `Reading.supervised` added, once or twice. */
  assess(reading: Reading, progress: Progress, assess: (reading: Reading) => Promise<Assessment>): Promise<Assessment>
  /** Whether the hosts have shown something new since this assessment. Call it regularly: it also asks them again. */
  hasNewsFor(assessment: Assessment): boolean
}

/** What a reading needs of this machine. */
export interface RecordPorts extends IncidentStores {
  /** The addresses at which the cluster is reached. */
  readonly servers: readonly string[]
  /** What interrupted elections have left on a cluster. Never rejects. */
  leftByElections(clusterId: string): Promise<Pick<Reading, 'ordersLeft' | 'hasUnfinishedJournal'>>
  hasSalvage(folder: string): Promise<boolean>
  /** How many bytes fit into the incident's folder for saves. Null if it cannot be used. Never rejects. */
  readonly bytesForSaves?: (progress: Progress) => Promise<number | null>
  /** What the operator has chosen by hand. Never rejects. Absent: nothing. */
  readonly choices?: (clusterId: string) => Promise<OperatorChoices>
  /** Whether the profile has a command that inspects this broker's disks on its host. Absent: it has none. */
  readonly canInspect?: (broker: Broker) => boolean
  /** Absent: each reading reads the groups by itself. */
  readonly groups?: GroupFollower
  readonly request?: Assessment['request']
  /** What the command line has chosen for this run. */
  readonly runChoices?: Pick<OperatorChoices, 'isFirst' | 'moveRate'>
  /** Absent: no host is reached. */
  readonly hosts?: Hosts
  /** Adds `foundHosts` to a reading, and remembers the addresses in it. */
  readonly findHosts?: (reading: Reading, progress: Progress) => Promise<Reading>
  /** Absent: no host is searched for the stray logs of KRaft brokers. */
  readonly strayFolders?: StrayFolderReader
  readonly historyStarts?: HistoryStartReader
  readonly leftOutDirs?: LeftOutDirSearch
  /** Absent: each reading asks the leaders by itself. */
  readonly leaderStarts?: LeaderStarts
  /** Absent where no node is stopped, started or shown, so that no host is waited for. */
  readonly supervision?: Supervision
  /** Absent in commands that do not say whether the cluster is well. */
  readonly service?: ServiceChecks
  /** How long a protective stop must be seen to hold. Absent: the default. ms */
  readonly holdMs?: number
}
