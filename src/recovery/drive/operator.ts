import type { Assessment } from '../../assessment/assessment.js'
import type { DryRun, ForecastStep } from '../../assessment/dry-run.js'
import type { OfflineTime } from '../../assessment/offline-time.js'
import type { WantedAcknowledgement } from '../../assessment/plan/election-policy.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { RepairCommandName } from '../../assessment/repair/repair-commands.js'
import type { Action, Step } from '../../assessment/steps/step.js'
import type { RecoveryEvent, RecoveryReport } from '../../election/apply/outcome.js'
import type { DiskState } from '../../incident/detectors/declarations.js'
import type { IncidentEvent } from '../../incident/event.js'
import type { SalvageEvent, SalvageReport } from '../../salvage/events.js'
import type { Finding } from '../../salvage/inspection/diagnose.js'
import type { findingsIn } from '../../salvage/produce/produce.js'
import type { ProducePlan } from '../../salvage/produce/produce-plan.js'
import type { Change } from '../../salvage/remedy/changes.js'
import type { PlanToSave } from '../../salvage/take/take.js'

/** Decides and watches a recovery: a person at a terminal or in the console, the options of a script, or the demo. */
export interface Operator {
  /** Whether someone is there who can do a step on a broker's host, and wait as long as it takes. */
  readonly isPresent: boolean
  /** Whether an answer takes time, so that the cluster has to be read again after it. */
  readonly deliberates: boolean
  /** Aborted when the operator stops the work. Reading ends at once, and a write ends cleanly. */
  readonly stop: AbortSignal
  /** One form, with a reply for each question. Null: there is none, and the recovery stops here. */
  ask(questions: readonly StepQuestion[]): Promise<readonly Reply[] | null>
  confirm(request: Confirmation): Promise<Answer>
  progress(event: DriveEvent): void
  /** Stops or starts a simulated node at once. Absent: a person or a profile's command does it. */
  readonly onHost?: (step: Step) => Promise<void>
}

/** skip: go on without this step, without these partitions, or without the dry run's approval, step by step. */
export type Answer = 'yes' | 'skip' | 'no'

/** What a `declare` step needs to know: the state of a disk, paths, or both. */
export interface StepQuestion {
  readonly step: Step
  readonly action: Action & { readonly kind: 'declare' }
  readonly assessment: Assessment
  /** "Broker 1", "/data/b on broker 3". */
  readonly subject: string
  /** The possible states with their meanings. Empty: only paths are asked for. */
  readonly choices: Readonly<Partial<Record<DiskState, string>>>
  /** What the paths are. Null: there are none to give. */
  readonly paths: string | null
  /** How to find the answer. */
  readonly advice: string
  /** The last reply, and why it could not be recorded. Null: there was none. */
  readonly refused: { readonly reply: Reply; readonly problem: string } | null
}

export interface Reply {
  /** Null: the question has no choices. */
  readonly disks: DiskState | null
  readonly paths: readonly string[]
}

/** What a remedy would change, as the disks are now. */
export interface RemedyPlan {
  /** The directories that are held meanwhile, each with its path without links. */
  readonly dirs: ReadonlyMap<string, string>
  readonly findings: readonly Finding[]
  readonly changes: readonly Change[]
  /** The folders on the host that take what is moved out. */
  readonly asides: readonly string[]
}

/** A command of the profile, with its placeholders filled in. */
export interface HostCommand {
  readonly name: RepairCommandName
  readonly argv: readonly [string, ...string[]]
  /** The stop commands that run before it. Absent: none. */
  readonly stops?: readonly HostCommand['argv'][]
  /** The roles that the program gives the node in its server.properties, between those and this one. */
  readonly roles?: 'controller' | 'own'
}

/** The command lines in the order in which they run. */
export function argvsOf({ stops = [], argv }: HostCommand): readonly HostCommand['argv'][] {
  return [...stops, argv]
}

/** `phrase` is what a person types to say yes. */
export type Confirmation =
  /** The previewed step, with its codes. `phrase` null: it has no risk. `changes`: it writes, or runs a command. */
  | { readonly kind: 'step'; readonly step: Step; readonly phrase: string | null; readonly changes: boolean }
  /** The whole path. `phrase` null: no step has a risk. `beyond`: why the last approval does not reach. */
  | (PathPreview & { readonly kind: 'dryRun'; readonly phrase: string | null; readonly beyond: string | null })
  /** A command that belongs to no step. */
  | {
      readonly kind: 'command'
      readonly command: HostCommand
      readonly phrase: string
      readonly notes: readonly string[]
      readonly timeLimitMs: number
    }
  /** A risk that shows only after saving. `others`: the number of partitions that are elected if these are skipped. */
  | { readonly kind: 'risk'; readonly wanted: WantedAcknowledgement; readonly others: number; readonly phrase: string }
  /** A plan with all its risks. skip: ask again without the partitions of those that are not accepted. */
  | { readonly kind: 'election'; readonly plan: Plan }
  /** Saving from brokers with a failed log directory, which can take their other directories offline. */
  | { readonly kind: 'failingBrokers'; readonly brokers: readonly number[]; readonly phrase: string }

/** What a step would change, beyond what the step itself says. */
export interface Preview {
  readonly step: Step
  readonly assessment: Assessment
  readonly forecast: ForecastStep
  /** What a `produce` step would send. */
  readonly replay: ProducePlan | undefined
  readonly remedy: RemedyPlan | undefined
  /** What a copy needs and leaves out, one sentence each. */
  readonly copying: readonly string[]
  readonly command: HostCommand | null
}

/** A dry run, and how its steps on hosts would be done. */
export interface PathPreview {
  readonly dryRun: DryRun
  /** The path if brokers were killed, where nothing shows how they stopped and that changes it. */
  readonly ifKilled: DryRun | null
  /** Null: the path brings no partition online. */
  readonly offline: OfflineTime | null
  /** By the id of each step on a host: the profile's command, or who does it. */
  readonly onHosts: ReadonlyMap<string, HostCommand | 'hand' | 'demo'>
}

export interface StepOutcome {
  readonly isDone: boolean
  /** One sentence for the operator and the timeline. */
  readonly text: string
  /** One line each: what failed, or what the operator has to know. */
  readonly notes: readonly string[]
  /** The command that reverses it. */
  readonly undo?: readonly string[]
  /** What the incident record has to learn. */
  readonly events?: readonly IncidentEvent[]
  readonly election?: { readonly plan: Plan; readonly report: RecoveryReport }
  readonly produced?: { readonly plan: ProducePlan; readonly findings: ReturnType<typeof findingsIn> }
}

/** What the driver reports. Front ends only render it. */
export type DriveEvent =
  | { readonly type: 'step'; readonly step: Step; readonly assessment: Assessment }
  /** note: about the present step. alert: about the recovery. warning: something could not be recorded. */
  | { readonly type: 'note' | 'alert' | 'warning'; readonly text: string }
  /** Work begins that may take a while and sends no write. */
  | { readonly type: 'reading'; readonly text: string }
  | ({ readonly type: 'preview' } & Preview)
  | { readonly type: 'performing'; readonly step: Step }
  | { readonly type: 'running'; readonly command: HostCommand }
  /** One line that the running command has printed, not escaped. */
  | { readonly type: 'output'; readonly line: string }
  | { readonly type: 'performed'; readonly outcome: StepOutcome }
  /** The end of a turn that performed nothing on the cluster itself: an answer, a skip, a command, a changed cluster. */
  | { readonly type: 'result'; readonly isDone: boolean; readonly text: string }
  /** A step on a host is done once the cluster shows it. `by`: who carries it out. */
  | {
      readonly type: 'awaiting'
      readonly step: Step
      readonly assessment: Assessment
      readonly by: 'hand' | 'command' | 'demo'
    }
  | { readonly type: 'saving'; readonly plan: PlanToSave; readonly folder: string }
  | { readonly type: 'salvage'; readonly event: SalvageEvent }
  | { readonly type: 'saved'; readonly report: SalvageReport }
  | { readonly type: 'electing'; readonly plan: Plan }
  | { readonly type: 'election'; readonly event: RecoveryEvent }
  | {
      readonly type: 'count'
      /** A part of the step with a total and a speed of its own. Absent: the step's main work. */
      readonly phase?: 'read disk' | 'compare'
      readonly done: number
      readonly total: number
      readonly unit: 'record' | 'partition' | 'byte' | 'file'
    }

export { untilStopped } from '../../lib/deadline.js'
