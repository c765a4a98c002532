import { restoredByToolText } from '../election/apply/restore-guard.js'
import type { RestorePreview } from '../election/restore/plan-restore.js'
import type { RestoreReport } from '../election/restore/restore.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import { type Document, sentences, table } from './document.js'
import { namesText } from './grouping.js'
import type { Column } from './layout/columns.js'
import { listed } from './plan.js'

// The output of `restore`, which undoes the reordering of assignments that an interrupted election has left. `inPlace`
// have their original order already, `left` are not restored, and `gone` belong to deleted topics.

const COLUMNS: readonly Column<RestorePreview['toRestore'][number]>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  { title: 'PRESENT ORDER', cell: ({ present }) => present.join(',') },
  { title: 'TO BE RESTORED', cell: ({ original }) => original.join(',') },
]

const CHECKED_AGAIN = 'Each assignment is checked again, and is restored if that is needed and safe by then.'

/** The assignments that would be restored. */
export function restorePreviewView({ toRestore, inPlace, left, gone }: RestorePreview): Document {
  const all = toRestore.length + inPlace.length + left.length + gone.length
  const already = inPlace.length === 0 ? '' : `, ${count(inPlace.length)} as before already`
  return [
    { heading: `Restore: ${count(toRestore.length)} of ${count(all)} to restore${already}` },
    ...table(COLUMNS, toRestore),
    ...sentences([all > toRestore.length ? CHECKED_AGAIN : null]),
  ]
}

export function restoredView({ restored, inPlace, left, unknown, gone }: RestoreReport, all: boolean): Document {
  const counts = [
    `${counted(restored.length, 'assignment')} restored`,
    `${count(inPlace.length)} as before already`,
    `${count(left.length)} left`,
    `${count(unknown.length)} unknown`,
    ...(gone.length === 0 ? [] : [`${count(gone.length)} of topics that were deleted`]),
  ]
  return [
    ...sentences([counts.join(', ')], 'title'),
    ...listed(restored.length === 0 ? [] : [`restored: ${namesText(restored, all)}`]),
  ]
}

/** Each assignment that is not restored, with its reason. */
export function notRestoredView({
  left,
  notes,
  unknown = [],
}: Pick<RestoreReport, 'left' | 'notes'> & Partial<RestoreReport>): Document {
  const byTool = (json: string | null) => (json === null ? '' : `; ${restoredByToolText(json)}`)
  return listed(
    [
      ...left.map((order) => `${partitionName(order)}: left: ${order.reason}${byTool(order.reassignmentJson)}`),
      ...unknown.map((order) => `${partitionName(order)}: unknown: ${order.reason}; run it again`),
      ...notes.map((note) => `warning: ${note}`),
    ],
    'warning',
  )
}
