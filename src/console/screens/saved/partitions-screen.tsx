import { basename } from 'node:path'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { brokerList, count, recordTimeText } from '../../../lib/text/wording.js'
import type { SalvagedFile } from '../../../salvage/manifest.js'
import { savedPartitions } from '../../../salvage/reading/saved-partition.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { ListPanel } from '../../app/list-panel.js'
import { type ListLook, lastOf } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { newList } from '../../state/list-state.js'
import { createRows, type Rows } from '../../state/rows.js'
import { produceAction } from './produce-action.js'
import { manifestOf, SAVED_FILES_SCREEN, SAVED_RECORDS_SCREEN, showPage } from './read-saved.js'

/** What one salvage holds: a row for each replica that records were saved from. */
export function savedPartitionsScreen(services: ConsoleServices): Screen<ConsoleData> {
  const all = lastOf<SalvagedFile>()
  const make = createRows<SalvagedFile>({
    key: ({ path }) => path,
    words: (file) => `${partitionName(file)} broker ${file.broker}`,
    sorts: [
      { id: 'name', label: 'by name', compare: null },
      { id: 'records', label: 'most records first', compare: (a, b) => b.records - a.records },
    ],
    markable: false,
  })
  const rows = ({ data, view, list }: AppView<ConsoleData>): Rows<SalvagedFile> => {
    const manifest = manifestOf(data, view.params.folder)
    const files = (): SalvagedFile[] => (manifest ? savedPartitions(manifest, {}).flatMap((one) => one.files) : [])
    return make(all([manifest], files), list)
  }
  return {
    id: SAVED_FILES_SCREEN,
    title: 'Saved partitions',
    rows,
    render: (view) => (
      <ListPanel
        title={`Partitions in ${basename(view.view.params.folder ?? '')}`}
        height={view.body.rows}
        view={view}
        rows={rows(view)}
        columns={COLUMNS}
        look={LOOK}
      />
    ),
    actions: [
      {
        id: 'saved-partitions.open',
        keys: ['enter', 'right'],
        label: 'show the saved records of this partition',
        hint: 'records',
        hintOrder: 10,
        scope: SAVED_FILES_SCREEN,
        enabled: ({ row }) => row !== null,
        run(context) {
          const { control, view, row } = context
          const file = rows(context).rows.find(({ path }) => path === row)
          if (file === undefined) return
          control.changeList(newList, { screen: SAVED_RECORDS_SCREEN, params: {} })
          control.open(SAVED_RECORDS_SCREEN)
          return showPage(control, { folder: view.params.folder ?? '', file, starts: [0] })
        },
      },
      produceAction(SAVED_FILES_SCREEN, services),
    ],
  }
}

function offsetsOf({ ranges }: SalvagedFile): string {
  const [first] = ranges
  return first === undefined ? 'none' : `${count(first.from)} to ${count(ranges.at(-1)?.to ?? first.to)}`
}

const COLUMNS: readonly Column<SalvagedFile>[] = [
  {
    title: 'partition',
    min: 14,
    want: 'rest',
    cut: 'middle',
    cell: (file) => span(file.complete ? 'plain' : 'warning', partitionName(file)),
  },
  { title: 'from broker', min: 11, want: 11, align: 'right', cell: ({ broker }) => String(broker) },
  { title: 'offsets', min: 16, want: 20, align: 'right', drop: 1, cell: offsetsOf },
  { title: 'records', min: 7, want: 9, align: 'right', cell: ({ records }) => count(records) },
  { title: 'size', min: 9, want: 9, align: 'right', drop: 2, cell: ({ bytes }) => bytesText(bytes) },
]

const LOOK: ListLook<ConsoleData, SalvagedFile> = {
  empty: ({ list }) => (list.filter === '' ? 'This folder holds no records.' : 'No partition matches the filter.'),
  detailRows: () => 2,
  details(file, { body }): Line[] {
    if (file === null) return []
    const { reason, firstTimestamp: first, lastTimestamp: last, alsoOn } = file
    if (reason !== null) return sentenceLines(`INCOMPLETE: ${reason}`, body.columns, 'warning')
    const texts = [
      ...(first === null || last === null ? [] : [`Written from ${recordTimeText(first)} to ${recordTimeText(last)}.`]),
      ...(alsoOn.length === 0 ? [] : [`The same records were on ${brokerList(alsoOn)}.`]),
    ]
    return sentenceLines(texts.join(' '), body.columns, 'muted')
  },
}
