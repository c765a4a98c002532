import { basename } from 'node:path'
import { type ReactElement, useEffect } from 'react'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { count, utcText } from '../../../lib/text/wording.js'
import { reassessAsIfNoReplayWasSkipped } from '../../../recovery/drive/perform/perform-produce.js'
import { type Document, sentences } from '../../../views/document.js'
import { lossSummary } from '../../../views/incident-summary-parts.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { missingRecords, type SavedAmounts, savedAmounts } from '../../../views/salvage.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import { doStep } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { SavedFolder } from '../../model/saved-state.js'
import type { ConsoleServices } from '../../model/services.js'
import { openRow } from '../listing/open-row.js'
import { shownSummary } from '../summary/follow-summary.js'
import { manifestOf, readFolders, SAVED_FILES_SCREEN, SAVED_SCREEN } from './read-saved.js'

interface FolderRow extends SavedFolder {
  /** Null: the folder cannot be read. */
  readonly amounts: SavedAmounts | null
}

/** The saved records of this cluster by folder, below what the incident has truncated, saved and replayed. */
export function savedScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<FolderRow>()
  const summary = lastOf<Document[number]>()
  const screen = listScreen<ConsoleData, FolderRow>({
    id: SAVED_SCREEN,
    title: 'Saved records',
    key: ({ folder }) => folder,
    words: ({ folder, manifest }) =>
      [basename(folder), ...(typeof manifest === 'string' ? [] : manifest.files.map(partitionName))].join(' '),
    sorts: [{ id: 'newest', label: 'newest first', compare: null }],
    markable: false,
    all: ({ data: { saved } }) => rows([saved.folders], () => (saved.folders ?? []).map(folderRow)),
    columns: ({ length }) => (length === 0 ? [] : COLUMNS),
    headTitle: () => 'This incident',
    head: ({ data }) => summary([data.steps.assessment], () => lossesIn(data)),
    empty({ data: { saved } }) {
      if (saved.folders === null) return 'Reading the folders.'
      return saved.folders.length === 0 ? 'No records are saved for this cluster.' : 'No folder matches the filter.'
    },
    details: (row) => (row === null ? [] : folderDetails(row)),
    detailRows: () => 3,
    actions: () => [
      {
        ...openRow(SAVED_SCREEN, { label: 'list the partitions of this folder', hint: 'partitions' }, (folder, view) =>
          view.control.open(SAVED_FILES_SCREEN, { folder }),
        ),
        enabled: ({ data, row }) => row !== null && (manifestOf(data, row) !== null || 'this folder cannot be read'),
      },
      replayAction(SAVED_SCREEN, services),
    ],
  })
  return {
    ...screen,
    render: (view) => (
      <>
        <FollowFolders data={view.data} services={services} />
        {screen.render(view)}
      </>
    ),
  }
}

/** Draws nothing, and keeps the folders current while the screen shows. */
function FollowFolders({ data, services }: { data: ConsoleData; services: ConsoleServices }): ReactElement | null {
  // Each save adds to the timeline, whichever program makes it.
  const events = data.steps.assessment?.incident.progress.timeline.length
  // biome-ignore lint/correctness/useExhaustiveDependencies: the folders are read again after each event
  useEffect(() => services.inBackground((control) => readFolders(control, services)), [events])
  return null
}

function lossesIn(data: ConsoleData): Document {
  const summary = shownSummary(data)
  if (summary === null) return sentences(['The incident state has not been read yet.'], 'muted')
  return summary.startedAt === null ? sentences(['No incident is recorded.']) : lossSummary(summary)
}

function folderRow(saved: SavedFolder): FolderRow {
  return { ...saved, amounts: typeof saved.manifest === 'string' ? null : savedAmounts(saved.manifest) }
}

function known(text: (amounts: SavedAmounts) => string): Column<FolderRow>['cell'] {
  return ({ amounts }) => (amounts === null ? span('unknown', '?') : text(amounts))
}

const COLUMNS: readonly Column<FolderRow>[] = [
  { title: 'FOLDER', cut: 'middle', cell: ({ folder }) => basename(folder) },
  { title: 'PARTITIONS', align: 'right', cell: known(({ partitions }) => count(partitions)) },
  { title: 'RECORDS', align: 'right', cell: known(({ records }) => count(records)) },
  { title: 'SIZE', align: 'right', drop: 1, cell: known(({ bytes }) => bytesText(bytes)) },
  {
    title: 'STATE',
    cell({ manifest, isOfIncident }) {
      if (typeof manifest === 'string') return span('offline', 'UNREADABLE')
      if (manifest.missing.length > 0) return span('warning', 'incomplete')
      return isOfIncident ? span('ok', 'complete') : span('muted', 'earlier')
    },
  },
]

function folderDetails({ folder, manifest, isOfIncident }: FolderRow): Document {
  if (typeof manifest === 'string') return sentences([manifest], 'offline')
  const other = isOfIncident ? null : 'This folder is not part of this incident: use "salvage produce FOLDER".'
  return [...missingRecords(manifest), ...sentences([other, `Saved at ${utcText(manifest.takenAt)} in ${folder}`])]
}

/** Does the recovery's replay step, also if the step was skipped. */
export function replayAction(scope: string, services: ConsoleServices): Action<ActionContext<ConsoleData>> {
  return {
    id: `${scope}.produce`,
    keys: ['p'],
    label: 'replay all saved records of this incident that the leaders lack',
    changes: true,
    hint: 'replay',
    hintOrder: 20,
    scope,
    enabled: ({ data }) => data.steps.isCurrent || 'the steps are not current: wait a moment',
    async run({ control, data }) {
      if (data.steps.assessment === null) return
      const assessment = await reassessAsIfNoReplayWasSkipped(data.steps.assessment)
      const step = assessment.steps.find(({ kind }) => kind === 'produce')
      const leftOut = assessment.incident.progress.options?.topicsNotReplayed ?? []
      if (step === undefined && leftOut.length > 0)
        return control.notice(`Press ctrl-o to replay the topics that you left out: ${leftOut.join(', ')}.`, 'warning')
      if (step === undefined) return control.notice('The leaders lack no saved record of this incident.', 'ok')
      if (step.state !== 'ready') {
        return control.notice('Finish the earlier steps first: they decide which records are truncated.', 'warning')
      }
      await doStep(control, services, { step, assessment, readvise: reassessAsIfNoReplayWasSkipped })
    },
  }
}
