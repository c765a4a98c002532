import { basename } from 'node:path'
import { type ReactElement, useEffect } from 'react'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { count, counted, utcText } from '../../../lib/text/wording.js'
import { totalLossLine } from '../../../views/account-parts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { SummaryAndList } from '../../app/list-panel.js'
import { type ListLook, lastOf } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { panelColumns } from '../../components/panel.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { SavedFolder } from '../../model/saved-state.js'
import type { ConsoleServices } from '../../model/services.js'
import { createRows, type Rows } from '../../state/rows.js'
import { shownAccount, useAccount, verdictTexts } from '../account/follow-account.js'
import { produceAction } from './produce-action.js'
import { manifestOf, readFolders, SAVED_FILES_SCREEN, SAVED_SCREEN } from './read-saved.js'

type View = AppView<ConsoleData>

interface FolderRow extends SavedFolder {
  readonly partitions: readonly string[]
  readonly records: number
  readonly bytes: number
}

/** The salvages of this cluster, below what the incident has cut, saved and produced again. */
export function savedScreen(services: ConsoleServices): Screen<ConsoleData> {
  const all = lastOf<FolderRow>()
  const summary = lastOf<string>()
  const make = createRows<FolderRow>({
    key: ({ folder }) => folder,
    words: ({ folder, partitions }) => `${basename(folder)} ${partitions.join(' ')}`,
    sorts: [{ id: 'newest', label: 'newest first', compare: null }],
    markable: false,
  })
  const rows = ({ data: { saved }, list }: View): Rows<FolderRow> =>
    make(
      all([saved.folders], () => (saved.folders ?? []).map(folderRow)),
      list,
    )

  return {
    id: SAVED_SCREEN,
    title: 'Saved records',
    rows,
    render(view) {
      const totals = summary([view.data.steps.assessment, view.data.saved.account], () => totalsTexts(view.data))
      return <SavedFolders view={view} rows={rows(view)} totals={totals} services={services} />
    },
    actions: [
      {
        id: 'saved.open',
        keys: ['enter', 'right'],
        label: 'list the partitions of this folder',
        hint: 'partitions',
        hintOrder: 10,
        scope: SAVED_SCREEN,
        enabled: ({ data, row }) => row !== null && (manifestOf(data, row) !== null || 'this folder cannot be read'),
        run: ({ control, row }) => control.open(SAVED_FILES_SCREEN, { folder: row ?? '' }),
      },
      produceAction(SAVED_SCREEN, services),
    ],
  }
}

interface SavedFoldersProps {
  readonly view: View
  readonly rows: Rows<FolderRow>
  readonly totals: readonly string[]
  readonly services: ConsoleServices
}

/** Rows that the list of folders keeps, with its titles, details and borders. */
const LEAST_LIST = 9

function SavedFolders({ view, rows, totals, services }: SavedFoldersProps): ReactElement {
  useAccount(view.data, services)
  // Each salvage adds to the timeline, whichever program takes it.
  const events = view.data.steps.assessment?.incident.progress.timeline.length
  // biome-ignore lint/correctness/useExhaustiveDependencies: the folders are read again after each event
  useEffect(() => services.inBackground((control) => readFolders(control, services)), [events])
  const lines = totals.flatMap((text) => sentenceLines(text, panelColumns(view.body.columns), 'plain', ''))
  const summary = { title: 'This incident', lines }
  const list = { view, rows, columns: rows.total === 0 ? [] : COLUMNS, look: LOOK }
  return <SummaryAndList title="Saved records" summary={summary} leastList={LEAST_LIST} {...list} />
}

function totalsTexts(data: ConsoleData): string[] {
  const account = shownAccount(data)
  if (account === null) return ['The incident record has not been read yet.']
  return account.startedAt === null
    ? ['No incident is recorded.']
    : [totalLossLine(account.totals.lostEntirely) ?? [], verdictTexts(account)].flat()
}

function folderRow(saved: SavedFolder): FolderRow {
  const files = typeof saved.manifest === 'string' ? [] : saved.manifest.files
  return {
    ...saved,
    partitions: [...new Set(files.map(partitionName))],
    records: files.reduce((sum, { records }) => sum + records, 0),
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
  }
}

/** A cell of a folder that could be read. What another one holds is unknown. */
function known(text: (row: FolderRow) => string): Column<FolderRow>['cell'] {
  return (row) => (typeof row.manifest === 'string' ? span('unknown', '?') : text(row))
}

const COLUMNS: readonly Column<FolderRow>[] = [
  { title: 'folder', min: 16, want: 28, cut: 'middle', cell: ({ folder }) => basename(folder) },
  { title: 'partitions', min: 10, want: 10, align: 'right', cell: known(({ partitions }) => count(partitions.length)) },
  { title: 'records', min: 7, want: 11, align: 'right', cell: known(({ records }) => count(records)) },
  { title: 'size', min: 9, want: 9, align: 'right', drop: 1, cell: known(({ bytes }) => bytesText(bytes)) },
  {
    title: 'state',
    min: 10,
    want: 'rest',
    cell({ manifest, isOfIncident }) {
      if (typeof manifest === 'string') return span('offline', 'UNREADABLE')
      if (manifest.missing.length > 0) return span('warning', 'incomplete')
      return isOfIncident ? span('ok', 'complete') : span('muted', 'earlier')
    },
  },
]

const LOOK: ListLook<ConsoleData, FolderRow> = {
  empty({ data: { saved } }) {
    if (saved.folders === null) return 'Reading the folders.'
    return saved.folders.length === 0 ? 'No records are saved for this cluster.' : 'No folder matches the filter.'
  },
  detailRows: () => 3,
  details(row, { body }): Line[] {
    if (row === null) return []
    const { folder, manifest, isOfIncident } = row
    if (typeof manifest === 'string') return sentenceLines(manifest, body.columns, 'offline')
    const [missing] = manifest.missing
    const texts = [
      `Saved at ${utcText(manifest.takenAt)} in ${folder}`,
      ...(missing === undefined
        ? []
        : [`Records of ${counted(manifest.missing.length, 'replica')} are missing: ${missing.reason}`]),
      ...(isOfIncident ? [] : ['This folder is not part of this incident: use "salvage produce FOLDER".']),
    ]
    return texts.flatMap((text) => sentenceLines(text, body.columns, 'muted'))
  },
}
