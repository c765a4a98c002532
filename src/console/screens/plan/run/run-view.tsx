import { Box } from 'ink'
import type { ReactElement } from 'react'
import { amountSaved, remainingSalvageMs, shareSaved } from '../../../../salvage/progress.js'
import { salvageTotals, savedText } from '../../../../salvage/report.js'
import { durationText, wholeNumber } from '../../../../views/layout/amounts.js'
import { type Line, span } from '../../../../views/layout/line.js'
import { factLines, sentenceLines } from '../../../../views/layout/sentence.js'
import type { AppView } from '../../../app/screen.js'
import { Lines } from '../../../components/lines.js'
import { Meter, type MeterProps } from '../../../components/meter.js'
import { PANEL_EDGES, Panel, panelColumns, panelRows } from '../../../components/panel.js'
import type { Size } from '../../../engine/terminal/terminal.js'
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

/** Lines that the last finished partitions keep where failures need the room, too. */
const FINISHED_BESIDE_FAILURES = 4

/** What one stage of a run shows: first the salvage, then the elections. */
interface Stage {
  readonly title: string
  readonly meter: Omit<MeterProps, 'width'>
  readonly facts: readonly Line[]
  /** What ctrl-c does. */
  readonly stop: string
  readonly logTitle: string
  /** The newest last. */
  readonly failures: readonly Line[]
  readonly finished: readonly Line[]
}

/** A run in progress: a panel with its bar and counts, and one with its failures and the last partitions it finished. */
export function RunView({
  view: { body, data },
  run,
}: {
  readonly view: AppView<ConsoleData>
  readonly run: RunUnderWay
}): ReactElement {
  const columns = panelColumns(body.columns)
  const { salvage, stopping } = run
  const stage =
    salvage !== null && !salvage.isOver ? saving(run, salvage, data.now, columns) : electing(run, data.now, columns)
  const facts = [
    ...(stopping === null ? [] : sentenceLines(`Stopping: ${stopping}`, columns, 'warning')),
    ...stage.facts,
  ]
  const height = Math.min(body.rows, 1 + facts.length + PANEL_EDGES)
  return (
    <Box flexDirection="column">
      <Panel
        title={stage.title}
        tone="warning"
        footer={stopping === null ? [span('key', 'ctrl-c'), ` ${stage.stop}`] : ''}
        width={body.columns}
        height={height}
      >
        <Meter {...stage.meter} width={columns} />
        <Lines lines={facts.slice(0, Math.max(0, panelRows(height) - 1))} width={columns} />
      </Panel>
      <RunLog stage={stage} size={{ columns: body.columns, rows: body.rows - height }} />
    </Box>
  )
}

function RunLog({
  stage: { logTitle, failures, finished },
  size,
}: {
  readonly stage: Stage
  readonly size: Size
}): ReactElement | null {
  const room = panelRows(size.rows)
  if (room === 0) return null
  const shownFailures = lastOf(
    failures,
    room - Math.min(finished.length, FINISHED_BESIDE_FAILURES, Math.floor(room / 2)),
  )
  const lines = [...shownFailures, ...lastOf(finished, room - shownFailures.length)]
  return <Panel title={logTitle} lines={lines} width={size.columns} height={size.rows} />
}

function electing(run: RunUnderWay, now: Date, columns: number): Stage {
  const { counts, salvage, progress } = run
  const none = notAttempted(run)
  const { done, total } = attempted(run)
  const batchWidth = progress.batches > 1 ? `batch ${progress.batches} of ${progress.batches}: `.length : 0
  const times = phaseTimes(run, now).map(({ phase, ms }) => span('muted', `${PHASE_NAMES[phase]} ${durationText(ms)}`))
  return {
    title: `Electing ${wholeNumber(run.plan.partitions.length)}: ${run.title}`,
    meter: {
      label: ` ${phaseText(run).padEnd(batchWidth + PHASE_WIDTH)}`,
      share: shareOf(run),
      text: `${wholeNumber(done)} of ${wholeNumber(total)}  ${timeText(now.getTime() - run.startedAt.getTime(), timeLeft(run, now))}`,
    },
    facts: [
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
      ...(salvage?.report == null
        ? []
        : sentenceLines(`Salvage: ${savedText(salvageTotals(salvage.report))}`, columns)),
      ...(times.length === 0 ? [] : factLines([span('muted', 'Time so far:'), ...times], columns, '  ')),
    ],
    stop: 'stops after this batch',
    logTitle: `Last elected; ${run.failures.length === 0 ? 'no failure so far' : `failures: ${wholeNumber(counts.failed)}`}`,
    failures: [
      ...run.notes.slice(-3).flatMap((note) => sentenceLines(note, columns, 'muted')),
      ...run.failures.flatMap((failure) => sentenceLines(failure, columns, 'danger')),
    ],
    finished: run.elected.flatMap((text) => sentenceLines(text, columns)),
  }
}

function saving(
  run: RunUnderWay,
  { folder, progress, report, saved, incomplete }: SavingUnderWay,
  now: Date,
  columns: number,
): Stage {
  const elapsedMs = now.getTime() - run.startedAt.getTime()
  const notWhole =
    incomplete === null
      ? []
      : [`Saved only in part: ${partitionsText(incomplete.partitions)}. The last: ${incomplete.last}`]
  return {
    title: `Saving the records that will be cut: ${run.title}`,
    meter: {
      label: ' save',
      share: progress.totalBytes === null ? null : shareSaved(progress),
      text: `${amountSaved(progress, elapsedMs)}  ${timeText(elapsedMs, remainingSalvageMs(progress, elapsedMs))}`,
    },
    facts: [
      ...(report === null ? [] : sentenceLines(`Done: ${savedText(salvageTotals(report))}`, columns)),
      ...sentenceLines(`Into ${folder}`, columns, 'muted'),
      ...notWhole.flatMap((text) => sentenceLines(text, columns, 'warning')),
    ],
    stop: 'stops the salvage, and nothing is elected',
    logTitle: 'Last saved',
    failures: run.notes.flatMap((note) => sentenceLines(note, columns, 'warning')),
    finished: saved.flatMap((text) => sentenceLines(text, columns)),
  }
}

function timeText(elapsedMs: number, remainingMs: number | null): string {
  return `${durationText(elapsedMs)}${remainingMs === null ? '' : `, ${durationText(remainingMs)} left`}`
}

function lastOf(lines: readonly Line[], most: number): readonly Line[] {
  return most <= 0 ? [] : lines.slice(-most)
}
