import type { Assessment } from '../../assessment/assessment.js'
import { lastHostOf } from '../../assessment/steps/inspect-rules.js'
import type { Action, Step } from '../../assessment/steps/step.js'
import type { JournalPlace } from '../../election/journal/journal.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { Clock } from '../../lib/clock.js'
import { type Disks, type Hosts, localDisks } from '../../salvage/files/hosts.js'
import type { ProducePlan } from '../../salvage/produce/produce-plan.js'
import type { ClusterToProduce } from '../../salvage/produce/target.js'
import type { ClusterToSave } from '../../salvage/take/take.js'
import type { DriveEvent, RemedyPlan, StepOutcome } from './operator.js'

/** The cluster and this machine, as steps and elections use them. */
export interface DrivePorts extends IncidentStores {
  readonly cluster: Cluster & ClusterToSave & ClusterToProduce
  readonly journals: Omit<JournalPlace, 'now'>
  readonly clock: Clock
  /** Absent: no host is reached. */
  readonly hosts?: Hosts
  /** `salvages`: each salvage is a new folder below it. */
  readonly folders: { readonly salvages: string; readonly salvageIndex: string; readonly reports: string }
  /** This program's command line for the same cluster and hosts. Absent: it has no connection options. */
  readonly commandOf?: (...words: readonly string[]) => readonly string[]
  /** What reports call the cluster. */
  readonly clusterName: string | null
  readonly readOnly: boolean
  /** ms */
  readonly requestTimeoutMs: number
  /** For each broker; null: no limit. */
  readonly maxBytesPerSecond: number | null
}

/** A command of this program for the same cluster and hosts. */
export function commandFor(
  { commandOf }: Pick<DrivePorts, 'commandOf'>,
  ...words: readonly string[]
): readonly string[] {
  return commandOf?.(...words) ?? ['kafka-recovery', ...words]
}

/** The disks for one step, on hosts as the cluster or the record names them. */
export function disksOf(hosts: Hosts | undefined, { reading, incident }: Assessment): Disks {
  return (
    hosts?.disks((broker) => lastHostOf(broker, reading, incident.progress), reading.snapshot.clusterId) ?? localDisks
  )
}

/** For the steps that work on disks and on the record. `cluster` null: no broker answers. */
export type Local<Ports extends DrivePorts> = Omit<Ports, 'cluster'> & { readonly cluster: Ports['cluster'] | null }

/** What performing a confirmed step needs. */
export interface Performer extends DrivePorts {
  /** What the operator was shown of a replay: no partition gets more records. Absent: nothing was shown. */
  readonly previewed?: ProducePlan | undefined
  /** What the operator was shown of a remedy: nothing else is changed. */
  readonly remedy?: RemedyPlan | undefined
  /** The result of a look that has begun before its turn. Null: it has to be repeated. */
  readonly looked?: Promise<StepOutcome | null> | undefined
  readonly stop: AbortSignal
  readonly onEvent: (event: DriveEvent) => void
}

export type LocalPerformer = Local<Performer>

/** A step of one kind, with the reading that it was advised from. */
export interface Job<Kind extends Action['kind']> {
  readonly assessment: Assessment
  readonly step: Step
  readonly action: Action & { readonly kind: Kind }
}
