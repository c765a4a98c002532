import { amountSaved, remainingSalvageMs, shareSaved } from '../../../../salvage/progress.js'
import { salvageTotals, savedText } from '../../../../salvage/report.js'
import type { AppView } from '../../../app/screen.js'
import { barLine, progressLine } from '../../../components/progress-bar.js'
import { ruleLine } from '../../../components/section.js'
import { durationText, wholeNumber } from '../../../engine/layout/amounts.js'
import { type Line, span, spansOf } from '../../../engine/layout/line.js'
import { factLines, sentenceLines } from '../../../engine/layout/sentence.js'
import type { Glyphs } from '../../../engine/terminal/glyphs.js'
import type { ConsoleData } from '../../../model/console-data.js'
import {
  attempted,
  left,
  notAttempted,
  PHASE_NAMES,
  phaseText,
  phaseTimes,
  type RunUnderWay,
  type SavingUnderWay,
  shareOf,
  timeLeft,
} from '../../../model/run-progress.js'
import { partitionsText } from '../draft/plan-words.js'

/** Room for a phase's name, so that the bar does not jump. */
const PHASE_WIDTH = Math.max(...Object.values(PHASE_NAMES).map(({ length }) => length))

/** Lines that the last elected take where failures need the room, too. */
const ELECTED_BESIDE_FAILURES = 4

/**
 * A recovery in progress: one bar for the whole with its phase, the counts, the time that each phase took, then failures and the last that were
 * elected, the newest last.
 */
export function runLines({ body, look, data }: AppView<ConsoleData>, run: RunUnderWay): Line[] {
  const { columns, rows } = body
  const { counts, salvage } = run
  if (salvage !== null && !salvage.isOver) return savingLines(run, salvage, data.now, body, look.glyphs)
  const none = notAttempted(run)
  const { batches } = run.progress
  const batchWidth = batches > 1 ? `batch ${batches} of ${batches}: `.length : 0
  const bar = progressLine(
    {
      phase: phaseText(run).padEnd(batchWidth + PHASE_WIDTH),
      ...attempted(run),
      part: shareOf(run),
      elapsedMs: data.now.getTime() - run.startedAt.getTime(),
      remainingMs: timeLeft(run, data.now),
    },
    columns - 1,
    look.glyphs,
  )
  const head: Line[] = [
    ...sentenceLines(`Electing ${wholeNumber(run.plan.partitions.length)}: ${run.title}`, columns, 'title'),
    [' ', ...spansOf(bar)],
    ...factLines(
      [
        span('ok', `${wholeNumber(counts.done)} done`),
        span(counts.failed > 0 ? 'danger' : 'plain', `${wholeNumber(counts.failed)} failed`),
        `${wholeNumber(counts.skipped)} skipped`,
        `${wholeNumber(left(run))} to go`,
        ...(none > 0 ? [span('warning', `${wholeNumber(none)} not attempted`)] : []),
      ],
      columns,
      '  ',
    ),
    ...(salvage?.report == null ? [] : sentenceLines(`Salvage: ${savedText(salvageTotals(salvage.report))}`, columns)),
    ...phaseTimeLines(run, data.now, columns),
    ...stoppingLines(run, columns),
  ]
  const failures = [
    ...run.notes.slice(-3).flatMap((note) => sentenceLines(note, columns, 'muted')),
    ...run.failures.flatMap((failure) => sentenceLines(failure, columns, 'danger')),
  ]
  const elected = run.elected.flatMap((one) => sentenceLines(one, columns))
  const room = Math.max(0, rows - head.length - 2)
  const least = Math.min(elected.length, ELECTED_BESIDE_FAILURES, Math.floor(room / 2))
  const shownFailures = lastOf(failures, room - least)
  const shownElected = lastOf(elected, room - shownFailures.length)
  const title = run.failures.length === 0 ? 'no failure so far' : `failures: ${wholeNumber(counts.failed)}`
  return [
    ...head,
    ruleLine(title, columns, look.glyphs),
    ...shownFailures,
    ...(elected.length === 0 ? [] : [ruleLine('last elected', columns, look.glyphs), ...shownElected]),
  ].slice(0, rows)
}

/** What is cut is being saved: a bar of its own, by bytes; then the last partitions that were, and those that could not be. */
function savingLines(
  run: RunUnderWay,
  { folder, progress, report, saved, incomplete }: SavingUnderWay,
  now: Date,
  { columns, rows }: AppView<ConsoleData>['body'],
  glyphs: Glyphs,
): Line[] {
  const elapsedMs = now.getTime() - run.startedAt.getTime()
  const bar = barLine(
    {
      phase: 'save',
      amount: amountSaved(progress, elapsedMs),
      share: progress.totalBytes === null ? null : shareSaved(progress),
      elapsedMs,
      remainingMs: remainingSalvageMs(progress, elapsedMs),
    },
    columns - 1,
    glyphs,
  )
  const head: Line[] = [
    ...sentenceLines(`Saving what is lost: ${run.title}`, columns, 'title'),
    ...(report === null
      ? [[' ', ...spansOf(bar)]]
      : sentenceLines(`Done: ${savedText(salvageTotals(report))}`, columns)),
    ...sentenceLines(`Into ${folder}`, columns, 'muted'),
    ...(run.stopping === null
      ? sentenceLines('Nothing was elected so far. ctrl-c stops the salvage, and then nothing is.', columns, 'muted')
      : sentenceLines(`Stopping: ${run.stopping}`, columns, 'warning')),
    ...(incomplete === null
      ? []
      : sentenceLines(
          `Not saved whole: ${partitionsText(incomplete.partitions)}. The last: ${incomplete.last}`,
          columns,
          'warning',
        )),
  ]
  const notes = lastOf(
    run.notes.flatMap((note) => sentenceLines(note, columns, 'warning')),
    rows - head.length,
  )
  const room = rows - head.length - notes.length - 1
  const last = lastOf(
    saved.flatMap((one) => sentenceLines(one, columns)),
    room,
  )
  return [...head, ...notes, ...(last.length === 0 ? [] : [ruleLine('last saved', columns, glyphs), ...last])]
}

function lastOf(lines: readonly Line[], most: number): readonly Line[] {
  return most <= 0 ? [] : lines.slice(-most)
}

/** "read logs 2 s, elect 4 s": over all batches so far. */
function phaseTimeLines(run: RunUnderWay, now: Date, columns: number): Line[] {
  const times = phaseTimes(run, now).map(({ phase, ms }) => span('muted', `${PHASE_NAMES[phase]} ${durationText(ms)}`))
  return times.length === 0 ? [] : factLines([span('muted', 'Time so far:'), ...times], columns, '  ')
}

function stoppingLines({ stopping }: RunUnderWay, columns: number): Line[] {
  if (stopping === null) return [[' ', span('muted', 'ctrl-c stops after this batch')]]
  return sentenceLines(`Stopping: ${stopping}`, columns, 'warning')
}
