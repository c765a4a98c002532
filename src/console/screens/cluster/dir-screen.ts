import { leaderText, type PartitionState, partitionName } from '../../../kafka/cluster/snapshot.js'
import { NONE } from '../../../lib/shared-lists.js'
import { span } from '../../../views/layout/line.js'
import { listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { openCompare } from '../compare/open-compare.js'
import { openRow } from '../listing/open-row.js'
import { repairKey } from '../repair/repair-state.js'
import { dirRows } from './log-dirs-screen.js'

const DIR_SCREEN = 'dir'

/** The partitions whose replica is offline because of one directory. */
export function dirScreen(): Screen<ConsoleData> {
  return listScreen<ConsoleData, PartitionState>({
    id: DIR_SCREEN,
    title: 'Offline because of a log directory',
    key: partitionName,
    markable: false,
    sorts: [{ id: 'name', label: 'by name', compare: null }],
    all: ({ data, view }) => dirRows(data).find((dir) => repairKey(dir) === view.params.dir)?.offline ?? NONE,
    columns: () => [
      { title: 'partition', min: 20, want: 'rest', cut: 'middle', cell: partitionName },
      {
        title: 'leader',
        min: 16,
        want: 24,
        cell: ({ leader }) =>
          leader === null ? span('offline', 'OFFLINE, no leader') : `led by ${leaderText(leader)}`,
      },
    ],
    head: ({ view }) => [[' ', span('title', `offline because of ${view.params.dir ?? ''}`)]],
    empty: () => 'no replica is offline any more',
    actions: () => [
      openRow(DIR_SCREEN, { label: 'compare the replicas of this partition', hint: 'compare' }, (row, { control }) =>
        openCompare(control, row),
      ),
    ],
  })
}
