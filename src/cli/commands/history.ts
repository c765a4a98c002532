import { stateFolders } from '../../kafka/config/state-folder.js'
import { utcText } from '../../lib/text/wording.js'
import { type InterruptedRun, interruptedText } from '../../recovery/history/interrupted-runs.js'
import { keptRunToJson } from '../../recovery/history/kept-run.js'
import { leftUnread } from '../../recovery/history/left-unread.js'
import { type EarlierRun, type EarlierRuns, findRun, readRun } from '../../recovery/history/list-runs.js'
import { interruptedSince, readHistory } from '../../recovery/history/read-history.js'
import { runMarkdown, runParts } from '../../views/run-parts.js'
import { columns } from '../../views/text/columns.js'
import { type NextStep, nextLines } from '../../views/text/command-line.js'
import { runText } from '../../views/text/run-text.js'
import { lossText, numberText } from '../../views/text/words.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { journalsIn, localStores } from '../tasks/journals.js'

export interface ShowHistoryOptions extends JsonOption {
  readonly markdown?: boolean
}

export const listHistory: CommandHandler<JsonOption> = async ({ output }) => {
  const folder = stateFolders().reports
  const { runs, damaged, interrupted, problem } = await readHistory(folder, journalsIn())
  for (const report of damaged) output.note(report.problem)
  if (problem !== null) output.note(`warning: ${problem}`)
  if (output.json) {
    output.document({ runs: runs.map(runToJson), interrupted: interrupted.map(interruptedToJson), damaged })
  } else if (runs.length + interrupted.length === 0) {
    if (damaged.length === 0 && problem === null) output.note(`no election was made on this machine yet (${folder})`)
  } else {
    output.text([
      ...(runs.length === 0 ? [] : historyLines(runs, output.columns)),
      ...interrupted.flatMap((run) => interruptedLines(run, output.columns)),
    ])
  }
  return damaged.length === 0 ? EXIT.done : EXIT.failed
}

export const showHistory: CommandHandler<ShowHistoryOptions> = async ({ output }, { markdown }, [name = '']) => {
  const path = await findRun(stateFolders().reports, name)
  const run = await readRun(path)
  if (name === 'last') {
    const { interrupted, problem } = await interruptedSince(journalsIn(), run.endedAt)
    if (problem !== null) output.note(`warning: ${problem}`)
    for (const later of interrupted) output.note(`warning: this is not the last election. ${interruptedText(later)}`)
  }
  if (output.json) {
    output.document(keptRunToJson(run))
    return EXIT.done
  }
  const { disks, trouble } = await leftUnread(localStores().memory, run, path)
  if (trouble !== null) output.note(`warning: ${trouble}`)
  const parts = runParts(run, disks)
  output.text(markdown === true ? runMarkdown(parts) : runText(parts, output.columns))
  return EXIT.done
}

function historyLines(runs: EarlierRuns['runs'], width: number | null): string[] {
  const short = ({ planId }: EarlierRun) => planId.slice(0, 8)
  const isAlone = (run: EarlierRun) => runs.every((other) => other === run || short(other) !== short(run))
  return columns(
    [
      { title: 'RUN' },
      { title: 'ENDED' },
      { title: 'CLUSTER', mayCut: true },
      { title: 'ELECTED', align: 'right' },
      { title: 'NOT ELECTED', short: 'NOT', align: 'right' },
      { title: 'OFFSETS LOST', short: 'LOST', align: 'right' },
      { title: 'RECORDS SAVED', short: 'SAVED', align: 'right' },
    ],
    runs.map((run) => [
      isAlone(run) ? short(run) : run.id,
      utcText(run.endedAt),
      run.clusterName ?? run.clusterId,
      numberText(run.elected),
      numberText(run.notElected),
      run.lost.elected === 0 ? '-' : lossText(run.lost.measured ?? run.lost.predicted, 'cell'),
      run.saved === null ? '-' : numberText(run.saved),
    ]),
    width,
  )
}

function interruptedLines(run: InterruptedRun, width: number | null) {
  const { salvage } = run
  const saved: NextStep | null =
    salvage === null ? null : { why: 'look at the records that it cut', words: ['salvage', 'show', salvage] }
  return [interruptedText(run), ...(saved === null ? [] : nextLines({}, saved, width))]
}

function interruptedToJson({ startedAt, ...run }: InterruptedRun) {
  return { ...run, startedAt: startedAt.toISOString() }
}

function runToJson({ endedAt, lost, ...run }: EarlierRun) {
  return { ...run, endedAt: endedAt.toISOString(), lost }
}
