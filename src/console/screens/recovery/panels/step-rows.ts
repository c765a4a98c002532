import { stepsUpTo } from '../../../../assessment/repair/repair.js'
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

/** The steps of the incident, those that are done first. A view of one broker ends with the last step about it. */
export function stepRows({ data, view }: Pick<AppView<ConsoleData>, 'data' | 'view'>): Rows<StepRow> {
  const { assessment } = data.steps
  const { broker } = view.params
  const { done = [], steps: all = [] } = assessment ?? {}
  const steps = broker === undefined ? all : stepsUpTo({ steps: all }, Number(broker))
  const hasEnd = steps.length === 0 && (broker === undefined ? done.length > 0 : assessment !== null)
  const rows = remembered([assessment, broker], () => [
    ...done.map((summary, index) => ({ key: `done ${index}`, summary, step: null })),
    ...steps.map((step, index) => ({ key: index === 0 ? NEXT : step.id, summary: step, step })),
    ...(hasEnd ? [{ key: NEXT, summary: null, step: null }] : []),
  ])
  const { length } = rows
  const keyAt = (index: number): string => rows[index]?.key ?? ''
  return { rows, length, total: length, sort: null, sorts: [], markable: false, start: done.length, keyAt }
}

/** What a list without a further step says. The steps of one broker can end before the recovery does. */
export function endOfStepsText({ data, view }: Pick<AppView<ConsoleData>, 'data' | 'view'>): string {
  const { broker } = view.params
  if (broker === undefined) return 'no step is left'
  const hasOthers = (data.steps.assessment?.steps.length ?? 0) > 0
  return `no step is left for broker ${broker}${hasOthers ? '. Press ! for the others' : ''}`
}

/** A step's title as a heading or a row, without its full stop. */
export function headline(title: string): string {
  return title.replace(/\.$/, '')
}
