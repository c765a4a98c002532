import type { ForecastStep } from '../../assessment/dry-run.js'
import type { StepRiskCode } from '../../assessment/steps/step.js'
import { partitionsText } from '../../assessment/steps/words.js'
import type { StepSummary } from '../../incident/state/progress.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { count, counted } from '../../lib/text/wording.js'
import type { DryRunPreview } from '../../recovery/drive/ports/operator.js'
import type { Document } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { cutLine, lineWidth, type Span, span, spansOf, textOf, tokenOf } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { stepNumbers } from '../../views/step-numbers.js'
import { progressBar } from '../components/progress-bar.js'
import type { Work } from '../model/console-data.js'
import type { Look } from '../terminal/look.js'

/** A row of the list of steps. The same list shows the dry run, the approval, the progress and the result. */
export interface StepRow {
  /** Empty for the later steps of a running recovery. */
  readonly number: string
  readonly step: StepSummary
  /** Null: the step is done. */
  readonly forecast: ForecastStep | null
  readonly isByHand: boolean
}

export function stepRows({ dryRun, onHosts }: DryRunPreview): StepRow[] {
  const done = dryRun.assessment.done.map((step) => ({ step, forecast: null, isByHand: false }))
  const left = dryRun.steps.map((forecast) => {
    const { step } = forecast
    return { step, forecast, isByHand: onHosts.get(step.id) === 'hand' }
  })
  const numberOf = stepNumbers(dryRun.assessment)
  return [...done, ...left].map((row) => ({ ...row, number: numberOf(row.step) }))
}

/**
 * The rows while a recovery runs. The running step follows the done ones, and the later steps have no numbers, because
 * the run can still reorder them. Example: a disk is read before the saves that the forecast lists first, and what is
 * found on it adds a save.
 */
export function runRows(rows: readonly StepRow[], running: Pick<StepSummary, 'id'> | null): StepRow[] {
  const done = rows.filter(({ forecast }) => forecast === null)
  const left = rows.filter(({ forecast }) => forecast !== null).map((row) => ({ ...row, number: '' }))
  const current = left.find(({ step }) => step.id === running?.id)
  const begun = current === undefined ? [] : [{ ...current, number: String(done.length + 1) }]
  return [...done, ...begun, ...left.filter((row) => row !== current)]
}

/** The columns of the list. The step that `work` is running shows its progress instead of its forecast effects. */
export function stepColumns(look: Look, work: Work | null): Column<StepRow>[] {
  const isRunning = ({ step, forecast }: StepRow): boolean => forecast !== null && step.id === work?.step?.id
  const { ok, current } = look.isSpoken ? { ok: 'done', current: 'running' } : look.glyphs
  return [
    { title: '', align: 'right', cell: ({ number }) => number },
    {
      title: '  STEP AND ITS EFFECTS',
      min: 20,
      want: 'rest',
      cell(row, room) {
        const { forecast } = row
        const sign = forecast === null ? [span('ok', `${ok} `)] : isRunning(row) ? [span('key', `${current} `)] : ['  ']
        const token = forecast === null ? 'muted' : forecast.step.isUrgent ? 'danger' : 'plain'
        const title = [...sign, span(token, titleOf(row))]
        const progress = isRunning(row) ? work?.progress : null
        const effect =
          progress?.share == null
            ? listed(effectsOf(row))
            : [...progressBar(progress.share, 10, look), ` ${progress.text}`]
        if (room === null || effect.length === 0) return title
        // The effects are aligned in one column. A long title is shortened only as far as they need the room.
        const column = Math.floor(room.width * 0.45)
        const titleWidth = Math.max(column, Math.min(lineWidth(title), room.width - lineWidth(effect) - 2))
        const cut = cutLine(title, titleWidth, look.glyphs.ellipsis)
        return [...spansOf(cut), ' '.repeat(titleWidth - lineWidth(cut) + 2), ...effect]
      },
    },
  ]
}

/** Lays the steps out for an approval, where no text may be shortened. Effects that do not fit go below their title. */
export function wholeSteps(rows: readonly StepRow[], width: number): Document {
  const indent = Math.max(0, ...rows.map(({ number }) => number.length)) + 2
  const room = width - indent
  return rows.flatMap((row): Document => {
    const [title, effects] = [titleOf(row), listed(effectsOf(row))]
    const token = row.forecast?.step.isUrgent ? 'danger' : 'plain'
    const column = Math.max(displayWidth(title) + 2, Math.min(Math.floor(room * 0.45), room - lineWidth(effects)))
    const lines: Span[][] =
      column + lineWidth(effects) <= room
        ? [[span(token, title), ' '.repeat(column - displayWidth(title)), ...effects]]
        : [
            ...wrapSentence(title, room).map((part) => [span(token, part)]),
            ...inLines(effectsOf(row), room - 2).map((line) => ['  ', ...line]),
          ]
    const number = `${row.number}  `.padStart(indent)
    return lines.map((line, index) => ({ line: [index === 0 ? number : ' '.repeat(indent), ...line] }))
  })
}

/** Lists the phrases in lines of this width, and breaks none of them. */
function inLines(phrases: readonly Span[], width: number): Span[][] {
  const lines: Span[][] = []
  for (const [index, phrase] of phrases.entries()) {
    const part = span(tokenOf(phrase), textOf(phrase) + (index < phrases.length - 1 ? ',' : ''))
    const last = lines.at(-1)
    if (last !== undefined && lineWidth([...last, ' ', part]) <= width) last.push(' ', part)
    else lines.push([part])
  }
  return lines
}

const listed = (phrases: readonly Span[]): Span[] =>
  phrases.flatMap((part, index) => (index === 0 ? part : [', ', part]))

/** A step's title in the list. That of `deleteSave` is reworded, since its number of records would read like a loss. */
export function titleOf({ step }: StepRow): string {
  return step.kind === 'deleteSave'
    ? `Delete the safety copy of ${partitionsText(step.partitions)}, which is no longer needed`
    : step.title.replace(/\.$/, '')
}

/**
 * The effects of a step in short phrases, the worst first. It uses only the forecast, so it works for any kind of step.
 */
function effectsOf({ forecast, isByHand }: StepRow): Span[] {
  if (forecast === null) return []
  const { totals, risks, replays, step } = forecast
  const { lostEntirely, lost, truncated, recovers, isExact } = totals
  const offline = 'outage' in step.action ? step.action.outage.offline.length : 0
  const replayed = replays.reduce((sum, { offsets }) => sum + offsets, 0)
  const effects: (Span | false)[] = [
    lostEntirely.length > 0 && span('danger', `empties ${counted(lostEntirely.length, 'partition')}`),
    lost > 0 && span('danger', `loses ${count(lost)}`),
    recovers > 0 && span('ok', `brings ${count(recovers)} online`),
    offline > 0 && span('warning', `takes ${count(offline)} offline`),
    truncated > lost && span('warning', `truncates ${count(truncated)}${isExact ? '' : ' or more'}`),
    truncated === 0 && totals.unknown.length > 0 && span('unknown', 'may truncate'),
    replayed > 0 && `up to ${counted(replayed, 'record')}`,
    isByHand && span('marked', 'by you'),
    ...risks.map((code) => span('warning', RISK_PHRASES[code])),
  ]
  return effects.filter((effect) => effect !== false)
}

/** A short phrase for each risk. The approval and the step's details explain each in a whole sentence. */
const RISK_PHRASES: Readonly<Record<StepRiskCode, string>> = {
  committedLoss: 'some committed',
  empty: 'an empty log leads',
  unread: 'a log is unread',
  unknownEpoch: 'logs not comparable',
  contested: 'most of a log goes',
  betterMissing: 'a missing log may hold more',
  internalTopic: 'affects consumers',
  salvageIncomplete: 'gives up damaged records',
  readFailingBroker: 'reads a failing broker',
  unsavedDisk: 'a disk is unsaved',
  unreadLog: 'its disk is unread',
  repairDisk: 'you repair the disk',
  recreateEmpty: 'restarts at offset 0',
  fewerReplicas: 'fewer replicas',
  stopForCopy: 'down during the copy',
  unprovenStop: 'may be needless',
  endQuorum: 'pauses the quorum',
  supervised: 'you prevent restarts',
  untestedStrimzi: 'untested Strimzi',
  killHung: 'may kill the process',
  wiped: 'ends the alarm',
  unprovenRemedy: 'the remedy is unproven',
  destructiveStart: 'can destroy records',
  staleMetadata: 'metadata may be stale',
  unprovenDeletion: 'the deletion is unproven',
  mayHaveCommitted: 'may abort a commit',
  deletedRecords: 'deleted records return',
}
