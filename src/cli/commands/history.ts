import { stateFolders } from '../../kafka/config/state-folder.js'
import { type InterruptedRun, interruptedText } from '../../recovery/history/interrupted-runs.js'
import { keptRunToJson } from '../../recovery/history/kept-run.js'
import { leftToDo } from '../../recovery/history/left-to-do.js'
import { type EarlierRun, findRun, readRun } from '../../recovery/history/list-runs.js'
import { interruptedSince, readHistory } from '../../recovery/history/read-history.js'
import { startedAs } from '../../views/command-line.js'
import { historyView } from '../../views/history.js'
import { documentMarkdown, documentText } from '../../views/render.js'
import { keptReportView } from '../../views/report.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { journalsIn, localStores } from '../tasks/journals.js'

export interface ShowHistoryOptions extends JsonOption {
  readonly markdown?: boolean
}

export const listHistory: CommandHandler<JsonOption> = async ({ output }) => {
  const folder = stateFolders().reports
  const history = await readHistory(folder, journalsIn())
  const { runs, damaged, interrupted, problem } = history
  for (const report of damaged) output.note(report.problem)
  if (problem !== null) output.note(`warning: ${problem}`)
  if (output.json) {
    output.document({ runs: runs.map(runToJson), interrupted: interrupted.map(interruptedToJson), damaged })
  } else if (runs.length + interrupted.length === 0) {
    if (damaged.length === 0 && problem === null) output.note(`no election was made on this machine yet (${folder})`)
  } else {
    output.text(documentText(historyView(history, startedAs('kafka-recovery')), { width: output.columns, all: true }))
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
  const { unreadDisks, isReplayed, trouble } = await leftToDo(localStores(), run, path)
  if (trouble !== null) output.note(`warning: ${trouble}`)
  const view = keptReportView({ ...run, isReplayed }, unreadDisks)
  output.text(markdown === true ? documentMarkdown(view) : documentText(view, { width: output.columns, all: true }))
  return EXIT.done
}

function interruptedToJson({ startedAt, ...run }: InterruptedRun) {
  return { ...run, startedAt: startedAt.toISOString() }
}

function runToJson({ endedAt, ...run }: EarlierRun) {
  return { ...run, endedAt: endedAt.toISOString() }
}
