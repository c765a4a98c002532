import type { Step } from '../../../../assessment/steps/step.js'
import type { StepSummary } from '../../../../incident/state/record.js'
import { lastOf } from '../../../app/list-screen.js'
import type { AppView } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { Rows } from '../../../state/rows.js'

export interface StepRow {
  readonly key: string
  /** Null: the row that says that no step is left. */
  readonly summary: StepSummary | null
  /** Null: it is done. */
  readonly step: Step | null
}

/** The key of the first ready row, whichever step that is: the cursor stays on what is next. */
export const NEXT = 'next'

const remembered = lastOf<StepRow>()

/** The steps of the incident, those that are done first. */
export function stepRows({ data }: Pick<AppView<ConsoleData>, 'data'>): Rows<StepRow> {
  const { assessment } = data.steps
  const { done = [], steps = [] } = assessment ?? {}
  const hasEnd = steps.length === 0 && done.length > 0
  const rows = remembered([assessment], () => [
    ...done.map((summary, index) => ({ key: `done ${index}`, summary, step: null })),
    ...steps.map((step, index) => ({ key: index === 0 ? NEXT : step.id, summary: step, step })),
    ...(hasEnd ? [{ key: NEXT, summary: null, step: null }] : []),
  ])
  const { length } = rows
  const keyAt = (index: number): string => rows[index]?.key ?? ''
  return { rows, length, total: length, sort: null, sorts: [], markable: false, start: done.length, keyAt }
}

/** A step's title as a heading or a row, without its full stop. */
export function headline(title: string): string {
  return title.replace(/\.$/, '')
}
