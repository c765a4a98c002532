import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { LogSizes } from '../../kafka/cluster/log-sizes.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { Service } from '../../kafka/cluster/service.js'
import type { ClusterSnapshot, StrayLogsByBroker, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { SupervisedNodes } from '../../kafka/cluster/supervised-node.js'
import type { SupervisorRisk } from '../../kafka/cluster/supervision.js'
import type { ThrottlesRead } from '../../kafka/cluster/throttles.js'
import type { VoterEntry } from '../../kafka/cluster/voter-set.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Alarm } from '../detectors/alarm.js'
import type { PossiblyEmptiedLeaders } from '../detectors/led-by-emptied.js'
import type { DirectoryReading } from './directories.js'

/** What is known of a cluster at one moment. The steps follow from this and the incident record alone. */
export interface Reading {
  readonly snapshot: ClusterSnapshot
  /** False: every broker is down and no metadata can be read. The snapshot has only the partitions that the record remembers. */
  readonly isLive: boolean
  /** By partitionName: the logs of all offline partitions, and of the watched or suspect ones that have a leader. */
  readonly logs: ReadonlyMap<string, PartitionEvidence>
  readonly alarms: readonly Alarm[]
  /** Leaders of which it is unknown whether their logs were emptied. */
  readonly doubts: readonly PossiblyEmptiedLeaders[]
  readonly planning: PlanningContext
  /** When this run last read the cluster, if the incident state has what that showed, or all partitions served. */
  readonly previousAt?: Date
  /** Brokers that were down when this reading began, and are up. Absent: none. */
  readonly returned?: readonly number[]
  /** Absent: no partition is offline or can be moved, or the brokers did not report them. */
  readonly capabilities?: Capabilities
  /** Absent: the contents of log directories were not asked for. */
  readonly directories?: DirectoryReading
  /** The targets of pending reassignments, by partitionName. */
  readonly moveTargets: ReadonlyMap<string, readonly number[]>
  /** The replicas that those reassignments add. Absent: none is pending. */
  readonly addedByMoves?: ReadonlyMap<string, readonly number[]>
  /** Set if the request for the pending reassignments has failed, so that `moveTargets` may lack some. */
  readonly areMovesUnknown?: true
  /** The sizes of the partitions that have a replica on a broker that returns without its records, or never. */
  readonly logSizes?: LogSizes
  /** The replication throttles of all brokers and topics. Absent: they were not asked for. */
  readonly throttles?: ThrottlesRead
  /** Absent: it was not checked, because other steps come first. */
  readonly service?: Service
  /** Partitions that an interrupted election left reordered. */
  readonly ordersLeft: readonly TopicPartition[]
  /** An interrupted election has left a journal, and no other election may begin. */
  readonly hasUnfinishedJournal: boolean
  /** Salvage folders of the record that this machine cannot open: their records count as not saved. */
  readonly missingFolders: ReadonlySet<string>
  /** The snapshot's topic configurations, and those of the healthy topics that a stop affects. Absent: only the former. */
  readonly configsForStops?: ClusterSnapshot['topicConfigs']
  /** Brokers whose disks the profile's inspect command can read on their hosts. Absent: none. */
  readonly inspectable?: ReadonlySet<number>
  /** `Hosts.key` of the settings that give a shell on the brokers' hosts. Absent: there are none. */
  readonly hostsVia?: string
  /** What the operator has to accept for each stop and start by the supervisor. */
  readonly supervisorRisk?: SupervisorRisk
  /** The hosts of stopped brokers that the cluster reports no address for. Null: the prefix needs one, and none was found. */
  readonly foundHosts?: ReadonlyMap<number, string | null>
  /** The -stray folders of the running KRaft brokers whose hosts were searched. Absent: none was. */
  readonly strayFolders?: StrayLogsByBroker
  /** The log directories that running brokers have started without, and that hold records which their logs lack. Absent: none was found. */
  readonly leftOutDirs?: ReadonlyMap<
    number,
    readonly { readonly path: string; readonly partitions: readonly TopicPartition[] }[]
  >
  /** The nodes that do not serve or have a mark, as their supervisors and hosts show them. Absent if none was asked. */
  readonly supervised?: SupervisedNodes
  /** When each of those hosts answered. A slow host is not asked at each reading. */
  readonly supervisedAt?: ReadonlyMap<number, Date>
  /** The voters in a running broker's configuration. They are read only where no quorum reports them or their hosts. */
  readonly configuredVoters?: readonly VoterEntry[]
  /** How many bytes fit into the folder for saves. Absent if no partition is offline, or the folder cannot be used. */
  readonly bytesForSaves?: number
  /** How long a protective stop must be seen to hold. Absent: the default. ms */
  readonly holdMs?: number
}
