import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { capitalized } from '../../../lib/text/wording.js'
import type { ChangedPartition, ChangeResult } from '../../../recovery/rehearsal/what-if/apply-change.js'
import { changeText } from '../../../recovery/rehearsal/what-if/change.js'
import { changeCaveats, changedText, changeSummary } from '../../../recovery/rehearsal/what-if/change-text.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import { ruleLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { WhatIfState } from '../../model/rehearsal-state.js'
import { lostText } from './draft/plan-words.js'
import { CHANGED_SCREEN } from './run/what-if.js'
import { stateLines, undoAction } from './what-if-parts.js'

interface ChangedRow {
  readonly key: string
  readonly changed: ChangedPartition
}

const CHANGED_COLUMNS: readonly Column<ChangedRow>[] = [
  { title: 'partition', min: 16, want: 'rest', cut: 'middle', cell: ({ key }) => key },
  {
    title: 'leader',
    min: 11,
    want: 14,
    cell: ({ changed: { leaderBefore, leader } }) =>
      leaderBefore === leader
        ? `${leader ?? 'none'}`
        : span(leader === null ? 'danger' : 'plain', `${leaderBefore ?? 'none'}, now ${leader ?? 'NONE'}`),
  },
  { title: 'in sync', min: 7, want: 12, drop: 1, cell: ({ changed }) => changed.isr.join(' ') || '-' },
  {
    title: 'lost',
    min: 8,
    want: 13,
    align: 'right',
    cell: ({ changed: { lost } }) =>
      span(lost.all || lost.atLeast > 0 ? 'danger' : lost.known === null ? 'unknown' : 'plain', lostText(lost)),
  },
]

/** What the last change did to each partition that it touched, the worst first. */
export function changedScreen(): Screen<ConsoleData> {
  const rows = lastOf<ChangedRow>()
  return listScreen<ConsoleData, ChangedRow>({
    id: CHANGED_SCREEN,
    title: 'Effects',
    key: ({ key }) => key,
    markable: false,
    sorts: [{ id: 'worst', label: 'the worst first', compare: null }],
    all: ({ data: { whatIf } }) =>
      rows([whatIf], () =>
        [...(shownResult(whatIf)?.partitions ?? [])]
          .sort((a, b) => weight(b) - weight(a))
          .map((changed) => ({ key: partitionName(changed), changed })),
      ),
    columns: (shown) => (shown.length === 0 ? [] : CHANGED_COLUMNS),
    head: ({ data: { whatIf }, body: { columns } }) => {
      const result = shownResult(whatIf)
      const change = whatIf?.trying ?? result?.change ?? null
      const before = whatIf?.results.slice(0, result === null ? undefined : -1) ?? []
      return [
        ...headingLines(`WHAT IF: ${change === null ? 'a broker starts or stops' : changeText(change)}`, '', columns),
        ...sentenceLines('On a simulated copy. Nothing happens on the real cluster.', columns, 'warning'),
        ...(whatIf === null ? [] : stateLines(whatIf, ['After', before], columns)),
        ...(result === null ? [] : resultLines(result, columns)),
      ]
    },
    empty: ({ data: { whatIf }, list }) => {
      if (list.filter !== '') return 'no row matches the filter'
      if (whatIf?.trying != null) return 'trying it on the copy'
      return shownResult(whatIf) === null ? 'nothing was tried yet' : 'No partition changes.'
    },
    details: (row, { body, look }) => {
      const text = row === null ? null : changedText(row.changed)
      if (row === null || text === null) return []
      return [ruleLine(row.key, body.columns, look.glyphs), ...sentenceLines(capitalized(text), body.columns)]
    },
    actions: () => [undoAction(CHANGED_SCREEN)],
  })
}

/** Not while the next one is being tried: its numbers would be taken for that one's. */
function shownResult(whatIf: WhatIfState | null): ChangeResult | null {
  return whatIf === null || whatIf.trying !== null || whatIf.problem !== null ? null : (whatIf.results.at(-1) ?? null)
}

function resultLines(result: ChangeResult, columns: number): Line[] {
  return [
    ...sentenceLines(`${capitalized(changeSummary(result.partitions))}.`, columns, 'title'),
    ...result.alarms.flatMap(({ text }) => sentenceLines(`ALARM: ${text}`, columns, 'danger')),
    ...changeCaveats(result, 'K').flatMap((text) => sentenceLines(text, columns, 'muted')),
  ]
}

/** Deleted copies, then lost records, then partitions that have no leader any more. */
function weight({ lost, leader, leaderBefore }: ChangedPartition): number {
  if (lost.all) return Number.MAX_SAFE_INTEGER
  if (lost.atLeast > 0) return 2 + lost.atLeast
  return leader === null && leaderBefore !== null ? 2 : leader !== leaderBefore ? 1 : 0
}
