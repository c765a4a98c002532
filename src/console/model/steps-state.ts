import type { Step } from '../../assessment/steps/step.js'

/** The step that this console is doing, or did last. */
export interface StepRun {
  readonly title: string
  /** Null: the work belongs to no step. */
  readonly step: Step | null
  /** It is part of an automated recovery. */
  readonly isAuto: boolean
  /** paused: it ended without a fault, because the operator stopped it or has to do something first. */
  readonly state: 'running' | 'done' | 'paused' | 'failed'
  /** While it runs: it only waits until the operator has done the step on a host. */
  readonly isByHand?: boolean
  /** While it runs its amount, rate and time left, or what it waits for. Then its result. */
  readonly text: string
  /** How much of it is done while it runs, 0 to 1. Null: unknown. */
  readonly share: number | null
  /** The last lines of a command's output, or the notes of the result. Not escaped. */
  readonly lines: readonly string[]
}
