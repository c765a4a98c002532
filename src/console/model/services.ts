import type { DraftStorage } from '../../assessment/plan/draft.js'
import type { MethodChoice } from '../../assessment/plan/election-method.js'
import type { Step } from '../../assessment/steps/step.js'
import type { JournalPlace } from '../../election/journal/journal.js'
import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import type { Progress } from '../../incident/state/record.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { DiskDeclarationPorts } from '../../recovery/drive/declarations/statement.js'
import type { StepQuestion } from '../../recovery/drive/ports/operator.js'
import type { ConfirmedStepPorts } from '../../recovery/drive/ports/performing.js'
import type { RecordPorts } from '../../recovery/read/read-assessment.js'
import type { Watch } from '../../recovery/watch/watch.js'
import type { ConsoleControl } from '../app/screen.js'
import type { ConsoleData } from './console-data.js'
import type { LoadedSummary } from './saved-state.js'

/** What the screens' actions work with: the use cases, and the ports that they are handed. */
export interface ConsoleServices {
  readonly cluster: ConfirmedStepPorts['cluster']
  readonly watcher: Watcher
  readonly live: Watch
  /** The incident record, and what else the steps need of this machine. */
  readonly recordPorts: RecordPorts & DiskDeclarationPorts
  readonly stepTools: StepTools
  readonly drafts: DraftStorage
  readonly journals: Omit<JournalPlace, 'now'>
  readonly readOnly: boolean
  /** How elections are made; `auto` writes nothing where the brokers are unknown. */
  readonly method: MethodChoice
  /** Folder of the reports. */
  readonly reportsFolder: string
  /** Each run saves what it cuts into a new folder in this one. */
  readonly salvagesFolder: string
  readonly runs: Runs
  /** Starts work that no key has started, such as a component's effect. A failure becomes a notice. */
  inBackground(work: (control: ConsoleControl<ConsoleData>) => Promise<void>): void
  /** ms */
  readonly requestTimeoutMs: number
  /** ms */
  readonly recoveryDurationMs: number
}

/** This machine's folders, the limit for replays, and the demo's hosts. */
export interface StepTools {
  readonly folders: ConfirmedStepPorts['folders']
  readonly replayRate?: ConfirmedStepPorts['replayRate']
  /** Null: the cluster is not a demo's. */
  readonly demo: DemoHands | null
  /** The summary of an incident, with this machine's reports. */
  summary(clusterId: string, progress: Progress): Promise<LoadedSummary>
}

/** In a demo the simulator stands in for the person at the brokers' hosts. */
export interface DemoHands {
  /** The true state of the disk that is asked about. Null: only paths are asked for. */
  stateOf(question: StepQuestion): DiskAnswer | null
  /** Mounts what can be read of a disk in this state. */
  pathsOf(question: StepQuestion, disks: DiskAnswer | null): Promise<readonly string[]>
  /** Stops or starts the step's broker, after any work on its disks that the step names. */
  onHost(step: Step): Promise<void>
}

/** Recoveries of this console: one at a time, whatever is on the screen meanwhile. */
export interface Runs {
  /** The one in progress, until its report is saved or its work says that it is over; null: none. Never rejects. */
  readonly underWay: Promise<void> | null
  /** Whether something is in progress, so that nothing else may begin; then a notice says what. Asked before a question: `hold` asks it by itself. */
  isBusy(control: ConsoleControl<ConsoleData>): boolean
  /**
   * Work that must not be left half done: nothing else may begin meanwhile, and leaving waits for it. It does not begin while something else is in
   * progress. Never rejects if `work` does not. `work` calls `over` in the same step in which it shows its end: a `q` at the result asks nothing.
   * `stop`: what ends it before its time.
   */
  hold(
    control: ConsoleControl<ConsoleData>,
    work: (over: () => void) => Promise<void>,
    stop?: AbortController,
  ): Promise<void>
  /** No new batch is begun; the one in progress is finished and restored. @returns whether it is the first time that this is said */
  stop(): boolean
}
