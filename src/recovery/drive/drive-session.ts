import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import type { Watch } from '../read/current-evidence.js'
import type { DiskDeclarationPorts } from './declarations/statement.js'
import type { HostCommandSettings } from './nodes/host-command.js'
import type { StepOutcome } from './ports/operator.js'
import type { DrivePorts, WithOptionalCluster } from './ports/performing.js'

/** The result of reading the cluster. If no broker answers, `error` says why, and the steps come from the incident state. */
export interface AssessedCluster {
  readonly assessment: Assessment
  readonly error?: Error
}

/** The usual `pollMs` of a session. */
export const POLL_MS = 1_000

/** The driver's access to one cluster. It lasts for a whole recovery, during which any broker may stop. */
export interface DriveSession<R extends AssessedCluster> extends HostCommandSettings {
  /** The name of the cluster's profile, which confirmation phrases include. Null if the cluster has no profile. */
  readonly savedAs: string | null
  /** The time limit for a profile's command, and for a wait in an unattended run. Without one, both go on while they advance. */
  readonly timeLimitMs?: number | undefined
  /** The shortest pause between two readings of the cluster while the driver waits. */
  readonly pollMs: number
  /** Takes note of each wait for a person, during which the driver does not follow the cluster. */
  readonly watch?: Pick<Watch, 'noteGap'> | undefined
  read(): Promise<R>
  /**
   * Returns the cluster client and the other dependencies that steps use (see `DrivePorts`). They belong to one
   * reading, because each reading may have opened a new connection.
   */
  portsAt(assessed: R): WithOptionalCluster<DrivePorts> & DiskDeclarationPorts
}

/** Why the driver stops: the step needs the operator's decision or manual work, it has failed, or a wait has timed out. */
export type DriverStopReason = 'decision' | 'byHand' | 'failed' | 'timedOut'

/** The result of one attempt at a step. `next` means that the driver reads the cluster again and continues. */
export type StepAttemptResult = 'next' | DriverStopReason

export interface DriverResult<R> {
  readonly lastAssessed: R
  readonly turn: StepAttemptResult
  /** The id of the step that has stopped the run, which need not be the first one. */
  readonly stoppedAt?: string
}

export interface PerformedStep {
  readonly step: Step
  readonly outcome: StepOutcome
}
