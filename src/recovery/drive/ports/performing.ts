import type { Assessment } from '../../../assessment/assessment.js'
import type { MethodChoice } from '../../../assessment/plan/election-method.js'
import type { Action, Step } from '../../../assessment/steps/step.js'
import type { JournalPlace } from '../../../election/journal/journal.js'
import type { Disks } from '../../../hosts/disks.js'
import { type Hosts, localDisks } from '../../../hosts/hosts.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import type { Clock } from '../../../lib/clock.js'
import type { ProducePlan } from '../../../salvage/produce/produce-plan.js'
import type { ClusterToProduce } from '../../../salvage/produce/target.js'
import type { ClusterToSave } from '../../../salvage/take/take.js'
import { disksOnHosts } from '../../read/disks-on-hosts.js'
import type { GroupFollower } from '../../read/group-follower.js'
import type { WaitProgress } from '../../wait/wait-meter.js'
import type { InspectedLogCache } from './inspected-logs.js'
import type { DriveEvent, RemedyPlan, StepOutcome } from './operator.js'

/** Everything outside this program that steps and elections use: the cluster, the hosts, local files and the clock. */
export interface DrivePorts extends IncidentStores {
  readonly cluster: Cluster & ClusterToSave & ClusterToProduce
  readonly journals: Omit<JournalPlace, 'now'>
  readonly clock: Clock
  /** Shell access to the brokers' hosts. Absent if none is configured. */
  readonly hosts?: Hosts
  /** Absent if consumer groups are not read in the background. */
  readonly groups?: GroupFollower
  /** Where files are kept on this machine. Each salvage gets a new folder below `salvages`. */
  readonly folders: { readonly salvages: string; readonly salvageIndex: string; readonly reports: string }
  /** Builds a command line of this program with the current connection options. Absent if there are no such options. */
  readonly commandOf?: (...words: readonly string[]) => readonly string[]
  /** The cluster's name in reports. */
  readonly clusterName: string | null
  readonly readOnly: boolean
  readonly requestTimeoutMs: number
  /** Limits how fast records are read from each broker. Null means no limit. */
  readonly maxBytesPerSecond: number | null
  /** Limits the bytes per second that a replay sends. Absent or 0 means no limit. */
  readonly replayRate?: number | undefined
  /** The election method that the operator has named. The default is `auto`. */
  readonly electionMethod?: MethodChoice
}

/** The folder below which this incident's records are saved: the one that the operator chose, or else the default. */
export function salvageFolderOf(
  { incident }: Assessment,
  { folders }: { readonly folders: Pick<DrivePorts['folders'], 'salvages'> },
): string {
  return incident.progress.options?.salvageFolder ?? folders.salvages
}

/** A command line to show to the operator, with the options that reach the same cluster and hosts. */
export function suggestedCommandLine(
  { commandOf }: Pick<DrivePorts, 'commandOf'>,
  ...words: readonly string[]
): readonly string[] {
  return commandOf?.(...words) ?? ['kafka-recovery', ...words]
}

/** Gives access to the brokers' disks: on their last known hosts if hosts can be reached, and otherwise on this machine only. */
export function brokerDiskAccess(hosts: Hosts | undefined, { reading, incident }: Assessment): Disks {
  return hosts === undefined ? localDisks : disksOnHosts(hosts, reading, incident.progress)
}

/** The same dependencies, with `cluster` null while no broker answers. Steps that only work on disks accept these. */
export type WithOptionalCluster<Ports extends DrivePorts> = Omit<Ports, 'cluster'> & {
  readonly cluster: Ports['cluster'] | null
}

/** The dependencies for performing one confirmed step, with what its preview showed. */
export interface ConfirmedStepPorts extends DrivePorts {
  /** The replay that the operator saw in the preview. No partition is sent more records than it shows. */
  readonly previewed?: ProducePlan | undefined
  /** The action that the operator saw in the preview. */
  readonly shown?: Action
  /** Set if the step follows its preview at once, because no person could be asked in between. */
  readonly isUnattended?: boolean
  /** The remedy that the operator saw in the preview. Nothing else is changed. */
  readonly remedy?: RemedyPlan | undefined
  /** The prefetched reading of this step's host. It resolves to null if it failed and has to be repeated. */
  readonly looked?: Promise<StepOutcome | null> | undefined
  /** Absent if every log has to be read. */
  readonly inspectedLogs?: InspectedLogCache
  /** Whether a step that waits by itself has to give up. Absent if it never has to. */
  readonly isWaitOver?: (progress: WaitProgress, waitedMs: number) => boolean
  readonly stop: AbortSignal
  readonly onEvent: (event: DriveEvent) => void
}

export type StepPortsWithOptionalCluster = WithOptionalCluster<ConfirmedStepPorts>

/** A step whose action has a known kind, with the assessment that it came from. */
export interface StepJob<Kind extends Action['kind']> {
  readonly assessment: Assessment
  readonly step: Step
  readonly action: Action & { readonly kind: Kind }
}
