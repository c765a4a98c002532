import type { Assessment } from '../../assessment/assessment.js'

/** The steps as they were last advised. */
export interface AdvisedSteps {
  /** Null: none were advised yet. */
  readonly guide: Assessment | null
  /** False: the cluster or the incident record has changed since, and the steps must not be followed. */
  readonly isCurrent: boolean
  /** Why the last attempt to advise failed, one line. Null: it did not. */
  readonly problem: string | null
}

export const NO_STEPS: AdvisedSteps = { guide: null, isCurrent: false, problem: null }

/** The step that this console is doing, or did last. */
export interface StepRun {
  readonly title: string
  readonly state: 'running' | 'done' | 'failed'
  /** Its progress while it runs, then its result. */
  readonly text: string
  /** How much of it is done while it runs, 0 to 1. Null: unknown. */
  readonly share: number | null
  /** The last lines of a command's output, or the notes of the result. Not escaped. */
  readonly lines: readonly string[]
}
