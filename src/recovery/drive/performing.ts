import type { Assessment } from '../../assessment/assessment.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Action, Step, StepCode } from '../../assessment/steps/step.js'
import type { RecoveryEvent, RecoveryReport } from '../../election/apply/outcome.js'
import type { JournalPlace } from '../../election/journal/journal.js'
import type { IncidentEvent } from '../../incident/event.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { Clock } from '../../lib/clock.js'
import type { SalvageEvent } from '../../salvage/events.js'
import type { findingsIn } from '../../salvage/produce/produce.js'
import type { ProducePlan } from '../../salvage/produce/produce-plan.js'
import type { ClusterToProduce } from '../../salvage/produce/target.js'
import type { ClusterToSave } from '../../salvage/take/take.js'

/** What a step reports while it runs; front ends only render it. */
export type StepEvent =
  | { readonly type: 'election'; readonly event: RecoveryEvent }
  | { readonly type: 'salvage'; readonly event: SalvageEvent }
  | {
      readonly type: 'count'
      readonly done: number
      readonly total: number
      readonly unit: 'record' | 'partition' | 'byte'
    }

/** What performing a step needs. */
export interface Performer extends IncidentStores {
  readonly cluster: Cluster & ClusterToSave & ClusterToProduce
  readonly journals: Omit<JournalPlace, 'now'>
  readonly clock: Clock
  /** `salvages`: each salvage is a new folder below it. */
  readonly folders: { readonly salvages: string; readonly salvageIndex: string; readonly reports: string }
  /** What reports call the cluster. */
  readonly clusterName: string | null
  readonly readOnly: boolean
  /** ms */
  readonly requestTimeoutMs: number
  /** For each broker; null: no limit. */
  readonly maxBytesPerSecond: number | null
  readonly accepted: ReadonlySet<StepCode>
  /** What the operator was shown of a replay: no partition gets more records. Absent: nothing was shown. */
  readonly previewed?: ProducePlan | undefined
  readonly stop: AbortSignal
  readonly onEvent: (event: StepEvent) => void
}

/** For the steps that work on disks and on the record. `cluster` null: no broker answers. */
export type LocalPerformer = Omit<Performer, 'cluster'> & { readonly cluster: Performer['cluster'] | null }

export interface StepOutcome {
  readonly isDone: boolean
  /** One sentence for the operator and the timeline. */
  readonly text: string
  /** One line each: what failed, or what the operator has to know. */
  readonly notes: readonly string[]
  /** What the incident record has to learn. */
  readonly events?: readonly IncidentEvent[]
  readonly election?: { readonly plan: Plan; readonly report: RecoveryReport }
  readonly produced?: { readonly plan: ProducePlan; readonly findings: ReturnType<typeof findingsIn> }
}

/** A step of one kind, with the reading that it was advised from. */
export interface Job<Kind extends Action['kind']> {
  readonly guide: Assessment
  readonly step: Step
  readonly action: Action & { readonly kind: Kind }
}

/** A job that can also be done while no broker answers. */
export type LocalJob<Kind extends Action['kind']> = Omit<Job<Kind>, 'guide'> & { readonly guide: Assessment }
