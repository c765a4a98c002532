import type { DraftStorage } from '../../assessment/plan/draft.js'
import type { MethodChoice } from '../../assessment/plan/election-method.js'
import type { Step } from '../../assessment/steps/step.js'
import type { DiskAnswer } from '../../incident/detectors/declarations.js'
import type { Progress } from '../../incident/state/progress.js'
import type { DiskDeclarationPorts } from '../../recovery/drive/declarations/statement.js'
import type { StepQuestion } from '../../recovery/drive/ports/operator.js'
import type { DrivePorts } from '../../recovery/drive/ports/performing.js'
import type { IncidentPorts } from '../../recovery/read/ports.js'
import type { IncidentSummary } from '../../views/incident-summary.js'

/**
 * The console's dependencies, which the command supplies: the cluster client, this machine's stores and the settings.
 */
export interface ConsoleServices
  extends Pick<DrivePorts, 'cluster' | 'journals' | 'folders' | 'replayRate' | 'requestTimeoutMs'> {
  readonly recordPorts: IncidentPorts & DiskDeclarationPorts
  readonly drafts: DraftStorage
  readonly method: MethodChoice
  readonly refreshMs: number
  /** How long to wait for the replicas of offline partitions to report their logs. */
  readonly recoveryDurationMs: number
  /** Null unless the cluster is that of a demo. */
  readonly demo: DemoHands | null
  /**
   * Builds an incident's summary with the reports on this machine. `problems` names the reports that cannot be read.
   */
  summary(
    clusterId: string,
    progress: Progress,
  ): Promise<{ readonly summary: IncidentSummary; readonly problems: readonly string[] }>
}

/** In a demo the simulator stands in for the person at the brokers' hosts. */
export interface DemoHands {
  /** The true state of the disk that is asked about. Null if the question asks only for paths. */
  stateOf(question: StepQuestion): DiskAnswer | null
  /** Mounts whatever can be read of a disk in this state, and resolves to its paths. */
  pathsOf(question: StepQuestion, disks: DiskAnswer | null): Promise<readonly string[]>
  /** Stops or starts the step's broker, after any work on its disks that the step names. */
  onHost(step: Step): Promise<void>
}
