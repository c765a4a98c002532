import type { Phase } from '../../assessment/steps/phases.js'

/** The step that this console is doing, or did last. */
export interface StepRun {
  readonly title: string
  /** Null: the work belongs to no step. */
  readonly phase: Phase | null
  /** It is part of an automated recovery. */
  readonly isAuto: boolean
  readonly state: 'running' | 'done' | 'failed'
  /** While it runs its amount, rate and time left, or what it waits for. Then its result. */
  readonly text: string
  /** How much of it is done while it runs, 0 to 1. Null: unknown. */
  readonly share: number | null
  /** The last lines of a command's output, or the notes of the result. Not escaped. */
  readonly lines: readonly string[]
}
