import type { ChangeResult } from '../../../recovery/rehearsal/what-if/apply-change.js'
import { changeText } from '../../../recovery/rehearsal/what-if/change.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Line } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { WhatIfState } from '../../model/rehearsal-state.js'
import { undoChange } from './run/what-if.js'

type Context = ActionContext<ConsoleData>

export function undoAction(scope: string): Action<Context> {
  return {
    id: `${scope}.undo`,
    keys: ['u'],
    label: 'undo the last change',
    hint: 'undo',
    hintOrder: 40,
    scope,
    enabled: ({ data: { whatIf } }) =>
      whatIf !== null && whatIf.trying === null && whatIf.results.length > 0 ? true : 'there is no change to undo',
    run: ({ control }) => undoChange(control),
  }
}

/** What both screens say of how far it is. `before`: the changes that came first, and how they are called. */
export function stateLines(
  { notElected, problem }: WhatIfState,
  before: readonly [label: string, results: readonly ChangeResult[]],
  columns: number,
): Line[] {
  const [label, results] = before
  return [
    ...(notElected === 0
      ? []
      : sentenceLines(
          `${wholeNumber(notElected)} of the planned partitions were not elected on this copy: the cluster has changed since the rehearsal.`,
          columns,
          'warning',
        )),
    ...(results.length === 0
      ? []
      : sentenceLines(`${label}: ${results.map(({ change }) => changeText(change)).join(', then ')}`, columns)),
    ...(problem === null ? [] : sentenceLines(problem, columns, 'danger')),
  ]
}
