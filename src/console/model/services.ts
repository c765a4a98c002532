import type { DraftStorage } from '../../assessment/plan/draft.js'
import type { MethodChoice } from '../../assessment/plan/election-method.js'
import type { Step } from '../../assessment/steps/step.js'
import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import type { Progress } from '../../incident/state/record.js'
import type { DiskDeclarationPorts } from '../../recovery/drive/declarations/statement.js'
import type { StepQuestion } from '../../recovery/drive/ports/operator.js'
import type { DrivePorts } from '../../recovery/drive/ports/performing.js'
import type { RecordPorts } from '../../recovery/read/read-assessment.js'
import type { IncidentSummary } from '../../views/incident-summary.js'

/** The cluster and this machine, as the command hands them to the console. */
export interface ConsoleServices
  extends Pick<DrivePorts, 'cluster' | 'journals' | 'folders' | 'replayRate' | 'requestTimeoutMs'> {
  readonly recordPorts: RecordPorts & DiskDeclarationPorts
  readonly drafts: DraftStorage
  readonly method: MethodChoice
  readonly refreshMs: number
  /** How long the logs of offline partitions may take. */
  readonly recoveryDurationMs: number
  /** Null: the cluster is not a demo's. */
  readonly demo: DemoHands | null
  /** The summary of an incident with this machine's reports, and the reports that cannot be read. */
  summary(
    clusterId: string,
    progress: Progress,
  ): Promise<{ readonly summary: IncidentSummary; readonly problems: readonly string[] }>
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
