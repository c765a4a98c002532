import type { Repair } from '../../../assessment/repair/reading.js'
import { fillCommand } from '../../../assessment/repair/repair-commands.js'
import type { RepairStep, StepAction } from '../../../assessment/repair/repair-step.js'
import { commandText } from '../../../lib/text/command-text.js'
import { endText } from '../../../recovery/drive/run-command.js'
import type { RunRecord } from '../../../recovery/repair/run-records.js'
import { ageText, clockText } from '../../engine/layout/amounts.js'
import { type Line, span } from '../../engine/layout/line.js'
import { wrapSentence } from '../../engine/layout/wrap.js'
import type { Token } from '../../engine/terminal/theme.js'
import type { Place } from '../../model/console-data.js'
import { mayTick } from './tick-step.js'

/** What is said of one step: why, what to do, how to check it, what is seen of it now, and the last run of its command. */
export function stepLines(step: RepairStep, { reading, runs }: Repair, place: Place, width: number, now: Date): Line[] {
  const labelled = (label: string, text: string, token: Token = 'plain') =>
    wrapSentence(text, width - LABEL).map((part, index): Line => {
      return [span('muted', (index === 0 ? label : '').padEnd(LABEL)), span(token, part)]
    })
  const last = runs.filter((run) => run.step === step.id).at(-1)
  return [
    ...labelled('why', step.why),
    ...step.how.flatMap((action, index) => labelled(index === 0 ? 'do' : '', ...actionText(action, place))),
    ...labelled('check', step.check),
    ...(step.seen === null
      ? []
      : step.seenAt === null
        ? labelled('now', step.seen)
        : labelled(
            'seen',
            `${step.seen} at ${clockText(step.seenAt)}, ${ageText(now.getTime() - step.seenAt.getTime())}`,
          )),
    ...(step.status === 'unseen' ? labelled('seen', 'the cluster does not show whether this was done', 'unknown') : []),
    ...enterText(step, reading, place).flatMap(([text, token]) => labelled('enter', text, token)),
    ...(last === undefined ? [] : labelled('ran', lastRunText(last, now))),
  ]
}

const LABEL = 7

/** A command is to be copied as it stands. */
function actionText(action: StepAction, place: Place): readonly [text: string, token: Token] {
  switch (action.kind) {
    case 'words':
      return [action.text, 'plain']
    case 'config':
      return [action.line, 'input']
    case 'onHost':
      return [commandText(action.words), 'input']
    case 'program':
      return [commandText([...place.program, ...action.words, ...place.connectionOptions]), 'input']
  }
}

/** What enter does on it here. */
function enterText(step: RepairStep, reading: Repair['reading'], place: Place): [text: string, token: Token][] {
  if (step.status === 'done' || step.status === 'already') return []
  if (step.id === 'elect') return step.partitions.length === 0 ? [] : [['opens the plan for these partitions', 'key']]
  if (step.id === 'gate') return [['lists the partitions that block the start', 'key']]
  if (step.id === 'watch') return [['shows each replica as it returns', 'key']]
  if (step.command === null) return tickText(step)
  const { broker, path, host } = reading
  const filled = fillCommand(place.repairCommands, step.command, { broker, host, logDir: path })
  switch (filled.kind) {
    case 'none':
      return tickText(step)
    case 'impossible':
      return [[filled.reason, 'warning']]
    case 'command':
      return [[`asks first, then runs: ${commandText(filled.argv)}`, 'key']]
  }
}

function tickText(step: RepairStep): [text: string, token: Token][] {
  if (!mayTick(step)) return []
  return [[step.status === 'ticked' ? 'undoes the tick' : 'ticks this step off', 'key']]
}

function lastRunText(run: RunRecord, now: Date): string {
  return `${clockText(run.startedAt)}, ${ageText(now.getTime() - run.startedAt.getTime())}: ${endText(run)}`
}
