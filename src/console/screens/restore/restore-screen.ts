import { describeUnfinished } from '../../../election/journal/found.js'
import { restoreWaitText } from '../../../election/restore/wait-text.js'
import { type Document, sentences } from '../../../views/document.js'
import { notRestoredView, restoredView, restorePreviewView } from '../../../views/restore.js'
import { documentScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { confirmRestore, openRestore, RESTORE_SCREEN } from './restore-state.js'

/** What an interrupted run has left re-ordered: what would be restored, and then what became of it. */
export function restoreScreen(services: ConsoleServices): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: RESTORE_SCREEN,
    title: 'Restore',
    parts: ({ data: { restore, unfinished } }) => [restore, unfinished],
    document: ({ data }) => restoreDocument(data),
    empty: 'The program is reading what earlier runs have left.',
    actions: [
      {
        id: 'restore.apply',
        changes: true,
        keys: ['a'],
        label: 'restore the assignments',
        hint: 'restore',
        hintOrder: 10,
        scope: RESTORE_SCREEN,
        enabled: ({ data }) => data.restore?.kind === 'preview' || 'nothing to restore now',
        run: ({ control }) => confirmRestore(control, services),
      },
      {
        id: 'restore.again',
        keys: ['r'],
        label: 'read the assignments again',
        hint: 'look again',
        hintOrder: 20,
        scope: RESTORE_SCREEN,
        enabled: ({ data }) => data.restore?.kind !== 'running' || 'assignments are being restored',
        run: ({ control }) => {
          control.back()
          return openRestore(control, services)
        },
      },
    ],
  })
}

function restoreDocument({ restore, unfinished, now }: ConsoleData): Document {
  const found = sentences(unfinished.map(describeUnfinished), 'warning')
  switch (restore?.kind) {
    case undefined:
    case 'reading':
      return found
    case 'failed':
      return [...sentences([`Restoring failed: ${restore.text}`], 'danger'), ...found]
    case 'running':
      return sentences(['Restoring.', restore.waiting && restoreWaitText(restore.waiting, now)])
    case 'preview': {
      const { preview } = restore
      const next =
        preview.toRestore.length === 0
          ? 'Press a to close the journals, which sends nothing.'
          : 'Nothing has been sent.'
      return [...restorePreviewView(preview), ...notRestoredView(preview), ...sentences([next]), ...found]
    }
    case 'done':
      return [...restoredView(restore.report, false), ...notRestoredView(restore.report)]
  }
}
