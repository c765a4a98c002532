/** How much is left out where rows are few; each level leaves out more. */
export interface Level {
  readonly rules: boolean
  readonly shortGroups: boolean
  /** The most rows for the steps after the next one. */
  readonly laterSteps: number
  /** Only what cannot be missed stands above the groups. */
  readonly terse: boolean
  /** How much of the demo's lesson: all, what fits into one line, or nothing. */
  readonly lesson: 'all' | 'line' | 'none'
  /** Rows of the list of partitions that are to fit. */
  readonly list: number
}
