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
