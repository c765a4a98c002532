import { basename } from 'node:path'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { count } from '../../../lib/text/wording.js'
import type { SalvagedFile } from '../../../salvage/manifest.js'
import { savedPartitions } from '../../../salvage/reading/saved-partition.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { fileSummary } from '../../../views/salvage.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { newList } from '../../state/list-state.js'
import { openRow } from '../listing/open-row.js'
import { replayAction } from './folders-screen.js'
import { manifestOf, SAVED_FILES_SCREEN, SAVED_RECORDS_SCREEN, showPage } from './read-saved.js'

const COLUMNS: readonly Column<SalvagedFile>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  { title: 'FROM BROKER', align: 'right', cell: ({ broker }) => String(broker) },
  { title: 'RECORDS', align: 'right', cell: ({ records }) => count(records) },
  { title: 'SIZE', align: 'right', drop: 1, cell: ({ bytes }) => bytesText(bytes) },
  { title: 'STATE', cell: ({ complete }) => (complete ? span('ok', 'complete') : span('warning', 'INCOMPLETE')) },
]

/** What one folder holds: a row for each replica that records were saved from. */
export function savedPartitionsScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<SalvagedFile>()
  const names = { label: 'show the saved records of this partition', hint: 'records' }
  return listScreen<ConsoleData, SalvagedFile>({
    id: SAVED_FILES_SCREEN,
    title: 'Saved partitions',
    key: ({ path }) => path,
    words: (file) => `${partitionName(file)} broker ${file.broker}`,
    sorts: [
      { id: 'name', label: 'by name', compare: null },
      { id: 'records', label: 'most records first', compare: (a, b) => b.records - a.records },
    ],
    markable: false,
    all({ data, view }) {
      const manifest = manifestOf(data, view.params.folder)
      return rows([manifest], () => (manifest ? savedPartitions(manifest, {}).flatMap(({ files }) => files) : []))
    },
    columns: () => COLUMNS,
    heading: ({ view }) => `Partitions in ${basename(view.params.folder ?? '')}`,
    empty: ({ list }) => (list.filter === '' ? 'This folder holds no records.' : 'No partition matches the filter.'),
    details: (file) => (file === null ? [] : fileSummary(file)),
    detailRows: () => 4,
    actions: (rowsOf) => [
      openRow(SAVED_FILES_SCREEN, names, (row, context) => {
        const { control, view } = context
        const file = rowsOf(context).rows.find(({ path }) => path === row)
        if (file === undefined) return
        control.changeList(newList, { screen: SAVED_RECORDS_SCREEN, params: {} })
        control.open(SAVED_RECORDS_SCREEN)
        return showPage(control, { folder: view.params.folder ?? '', file, starts: [0] })
      }),
      replayAction(SAVED_FILES_SCREEN, services),
    ],
  })
}
