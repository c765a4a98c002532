import { restoredByToolText } from '../../../election/apply/restore-guard.js'
import { describeUnfinished } from '../../../election/journal/found.js'
import type { RestorePreview } from '../../../election/restore/plan-restore.js'
import type { RestoreReport } from '../../../election/restore/restore.js'
import { restoreWaitText } from '../../../election/restore/wait-text.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { capitalized } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Token } from '../../../views/layout/line.js'
import { type Line, span } from '../../../views/layout/line.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { textScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData, RestoreState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { confirmRestore, openRestore, RESTORE_SCREEN } from './restore-state.js'

/** What an interrupted run has left re-ordered: what would be restored, the confirmation, and what became of it. */
export function restoreScreen(services: ConsoleServices): Screen<ConsoleData> {
  return textScreen<ConsoleData>({
    id: RESTORE_SCREEN,
    title: 'Restore',
    parts: ({ data: { restore, unfinished } }) => [restore, unfinished],
    lines: ({ data }, width) => linesOf(data, width),
    head: ({ data }) => [[' ', span('title', titleOf(data.restore))]],
    empty: '',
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

function titleOf(restore: RestoreState | null): string {
  switch (restore?.kind) {
    case undefined:
    case 'reading':
      return 'Restore: reading what was left'
    case 'failed':
      return 'Restore: failed'
    case 'preview':
      return `Restore: ${previewCounts(restore.preview)}; nothing has been sent`
    case 'running':
      return 'Restore: restoring'
    case 'done':
      return `Restore: ${reportCounts(restore.report)}`
  }
}

/** The parts make up the whole that the journals name. */
function previewCounts({ toRestore, inPlace, left, gone }: RestorePreview): string {
  const all = toRestore.length + inPlace.length + left.length + gone.length
  return `${wholeNumber(toRestore.length)} of ${wholeNumber(all)} to restore${inPlace.length > 0 ? `, ${wholeNumber(inPlace.length)} as before already` : ''}`
}

function reportCounts({ restored, inPlace, left, unknown }: RestoreReport): string {
  const already = inPlace.length > 0 ? `${wholeNumber(inPlace.length)} as before already, ` : ''
  return `${wholeNumber(restored.length)} restored, ${already}${wholeNumber(left.length)} left, ${wholeNumber(unknown.length)} unknown`
}

function linesOf({ restore, unfinished, now }: ConsoleData, width: number): Line[] {
  const say = (token: Token, text: string) => wrapSentence(text, width, '  ').map((part): Line => [span(token, part)])
  const found = unfinished.flatMap((journal) => say('warning', describeUnfinished(journal)))
  switch (restore?.kind) {
    case undefined:
    case 'reading':
      return found
    case 'failed':
      return [...found, ...say('danger', restore.text)]
    case 'running':
      return restore.waiting === null ? [] : say('plain', restoreWaitText(restore.waiting, now) ?? '')
    case 'preview':
      return [...previewLines(restore.preview, say), ...found]
    case 'done':
      return reportLines(restore.report, say)
  }
}

type Say = (token: Token, text: string) => Line[]

function previewLines({ toRestore, inPlace, left, gone, notes }: RestorePreview, say: Say): Line[] {
  return [
    ...toRestore.flatMap((one) =>
      say('plain', `${partitionName(one)}: [${one.present.join(', ')}] back to [${one.original.join(', ')}]`),
    ),
    ...(inPlace.length > 0 ? say('ok', `${wholeNumber(inPlace.length)} are as before already`) : []),
    ...leftLines(left, say),
    ...goneLines(gone, say),
    ...notes.flatMap((note) => say('warning', note)),
    ...(toRestore.length === 0
      ? say('plain', 'Press a to close the journals: their assignments are as before, so nothing is sent.')
      : []),
  ]
}

function reportLines({ restored, inPlace, left, gone, unknown, notes }: RestoreReport, say: Say): Line[] {
  return [
    ...restored.flatMap((one) => say('ok', `${partitionName(one)}: restored`)),
    ...(inPlace.length > 0 ? say('ok', `${wholeNumber(inPlace.length)} were as before already`) : []),
    ...leftLines(left, say),
    ...goneLines(gone, say),
    ...unknown.flatMap((one) => say('danger', `${partitionName(one)}: unknown: ${one.reason}; look again (r)`)),
    ...notes.flatMap((note) => say('warning', note)),
  ]
}

function goneLines(gone: RestoreReport['gone'], say: Say): Line[] {
  return gone.flatMap((one) => say('muted', `${partitionName(one)}: nothing to restore: ${one.reason}`))
}

function leftLines(left: RestoreReport['left'], say: Say): Line[] {
  return left.flatMap((one) => [
    ...say('danger', `${partitionName(one)}: left: ${one.reason}`),
    ...(one.reassignmentJson === null ? [] : say('plain', capitalized(restoredByToolText(one.reassignmentJson)))),
  ])
}
