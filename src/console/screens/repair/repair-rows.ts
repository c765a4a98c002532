import { costNumbers, nextStep, type RepairStep, type StepAction } from '../../../assessment/repair/checklist.js'
import type { Repair } from '../../../assessment/repair/repair.js'
import { fillCommand } from '../../../assessment/repair/repair-commands.js'
import { nothingText } from '../../../assessment/repair/run-refusal.js'
import { partitionsText } from '../../../assessment/steps/text.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { commandText } from '../../../lib/text/command-text.js'
import { counted } from '../../../lib/text/wording.js'
import { endText } from '../../../recovery/drive/run-command.js'
import { ageText, clockText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Glyphs } from '../../../views/layout/glyphs.js'
import type { Token } from '../../../views/layout/line.js'
import { type Line, span } from '../../../views/layout/line.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { diagnosisLines, hasImpact, impactLines, line, type RepairLine, stepWord } from '../../../views/repair-lines.js'
import type { ConsoleData, Place, RepairState } from '../../model/console-data.js'
import { mayTick } from './repair-actions.js'

/** One row of the Repair screen: one line, and more below it while the cursor is there. */
export interface RepairRow {
  /** `known`, `cost`, `return`, or a step's id. */
  readonly key: string
  readonly title: string
  readonly token: Token
  /** Before the title: its number and sign. */
  readonly sign: string
  readonly step: RepairStep | null
  lines(width: number, all: boolean, data: Pick<ConsoleData, 'place' | 'now'>): Line[]
}

/** What is known, what it costs, and the steps in their order. */
export function repairRows({ repair }: RepairState, glyphs: Glyphs): readonly RepairRow[] {
  if (repair === null) return []
  const { steps, impact, progress, phase, held } = repair
  const { alarms, directories } = repair.assessment.view
  const told = (key: string, title: string, lines: (now: Date) => readonly RepairLine[], token: Token): RepairRow => ({
    key,
    title,
    token,
    sign: '  ',
    step: null,
    lines: remembered((width, all, now) => toldLines(lines(now), width, all)),
  })
  return [
    told(
      'known',
      `What is known: ${knownText(repair)}`,
      (now) => [
        ...alarms.map(({ text }) => line(`ALARM: ${text}`, 'danger')),
        ...(phase === 'nothing' ? [line(nothingText(repair))] : []),
        ...diagnosisLines(repair, (at) => `${clockText(at)} (${ageText(now.getTime() - at.getTime())})`),
        ...(directories?.problems ?? []).map((text) => line(text, 'warning')),
      ],
      phase === 'wiped' || phase === 'emptyBack' ? 'danger' : 'plain',
    ),
    ...(hasImpact(repair)
      ? [
          told(
            'cost',
            impact.noGoAhead === null ? restartText(repair) : impact.noGoAhead,
            () => impactLines(impact),
            impact.noGoAhead !== null || impact.emptiedLeads.length > 0 ? 'danger' : 'plain',
          ),
        ]
      : []),
    ...steps.map(
      (step, index): RepairRow => ({
        key: step.id,
        title: `${stepWord(step, steps).padEnd(8)} ${step.title}${evidenceText(step)}`,
        token: STEP_TOKENS[step.status],
        sign: `${String(index + 1).padStart(2)}${step.status === 'done' || step.status === 'ticked' ? glyphs.ok : step.status === 'now' && nextStep(steps) === step ? glyphs.warning : ' '}`,
        step,
        lines: (width, _, { place, now }) => stepLines(step, repair, place, width, now),
      }),
    ),
    // Without steps there is still a return to look at.
    ...(steps.length === 0 && held.partitions.length > 0
      ? [
          told(
            'return',
            `The replicas: ${wholeNumber(progress.inSync)} of ${wholeNumber(progress.replicas.length)} in sync`,
            () => [line('Press enter to list the replicas.')],
            'plain',
          ),
        ]
      : []),
  ]
}

/** There may be thousands of partitions to tell of, and ages in it go on once a second: worked out once for each second. */
function remembered(make: (width: number, all: boolean, now: Date) => Line[]): RepairRow['lines'] {
  let last: { readonly of: string; readonly lines: Line[] } | null = null
  return (width, all, { now }) => {
    const of = `${width} ${all} ${now.getTime()}`
    if (last?.of !== of) last = { of, lines: make(width, all, now) }
    return last.lines
  }
}

/** What was so before this repair is reported with what shows it. */
function evidenceText({ seen, seenAt }: RepairStep): string {
  return seen === null || seenAt === null ? '' : `: ${seen} at ${clockText(seenAt)}`
}

const STEP_TOKENS: Readonly<Record<RepairStep['status'], Token>> = {
  done: 'ok',
  now: 'warning',
  byHand: 'plain',
  later: 'muted',
  blocked: 'muted',
  unseen: 'unknown',
  already: 'plain',
  ticked: 'ok',
}

/** The row in one line: how many are in which case. */
function knownText({ affected, held, wiped }: Repair): string {
  if (wiped.length > 0) return `${partitionsText(wiped)} MAYBE WIPED`
  const leaderless = affected.filter(({ kind }) => kind === 'leaderless')
  const alone = leaderless.filter(({ otherCopies }) => otherCopies === 'no').length
  const served = affected.filter(({ kind }) => kind === 'servedElsewhere').length
  if (held.source === 'unknown') return 'the partitions in this directory are UNKNOWN'
  return [
    `${counted(held.partitions.length, 'partition')}${held.exact ? '' : ' or fewer'}`,
    ...(leaderless.length === 0 ? [] : [`${wholeNumber(leaderless.length)} without a leader`]),
    ...(alone === 0 ? [] : [`${wholeNumber(alone)} with NO other copy`]),
    ...(served === 0 ? [] : [`${wholeNumber(served)} led by other brokers`]),
  ].join(', ')
}

function restartText({ impact }: Repair): string {
  const { away, emptiedLeads } = impact
  const erased = `Restart with an empty disk: ${partitionsText(emptiedLeads)} would be erased on every broker.`
  const cost = `Restart with this disk: ${away ? 'nothing else goes offline' : costNumbers(impact)}.`
  return emptiedLeads.length === 0 ? cost : `${erased} ${cost}`
}

/** Names that stand behind a line where the screen has no room for all. */
const EXAMPLES = 3

/** What is known of a repair as lines of a screen; `all`: with every name, and a line about each where there is one. */
function toldLines(told: readonly RepairLine[], width: number, all: boolean): Line[] {
  return told.flatMap(({ text, indent, tone, partitions, each }) => {
    const shown = all ? partitions : partitions.slice(0, EXAMPLES)
    const rest = partitions.length - shown.length
    const names =
      shown.length === 0
        ? ''
        : `: ${shown.map(partitionName).join(' ')}${rest === 0 ? '' : ` and ${wholeNumber(rest)} more`}`
    const left = '  '.repeat(indent)
    const wrap = (sentence: string, before: string) =>
      wrapSentence(sentence, Math.max(20, width - before.length - 2), '  ').map(
        (part): Line => [span(tone, before + part)],
      )
    return [
      ...wrap(text + names, left),
      ...(all ? each : each.slice(0, EXAMPLES)).flatMap((one) => wrap(one, `${left}  `)),
    ]
  })
}

/** What is said of one step: why, what to do, how to check it, what is seen of it now, and the last run of its command. */
function stepLines(step: RepairStep, repair: Repair, place: Place, width: number, now: Date): Line[] {
  const labelled = (label: string, text: string, token: Token = 'plain'): Line[] =>
    wrapSentence(text, width - LABEL).map((part, index) => [
      span('muted', (index === 0 ? label : '').padEnd(LABEL)),
      span(token, part),
    ])
  const timeText = (at: Date): string => `${clockText(at)}, ${ageText(now.getTime() - at.getTime())}`
  const { seen, seenAt } = step
  const enter = enterText(step, repair, place)
  const last = repair.runs.findLast((run) => run.step === step.id)
  return [
    ...labelled('why', step.why),
    ...step.how.flatMap((action, index) => labelled(index === 0 ? 'do' : '', ...actionText(action, place))),
    ...labelled('check', step.check),
    ...(seen === null
      ? []
      : seenAt === null
        ? labelled('now', seen)
        : labelled('seen', `${seen} at ${timeText(seenAt)}`)),
    ...(step.status === 'unseen' ? labelled('seen', 'the cluster does not show whether this was done', 'unknown') : []),
    ...(enter === null ? [] : labelled('enter', ...enter)),
    ...(last === undefined ? [] : labelled('ran', `${timeText(last.startedAt)}: ${endText(last)}`)),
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

/** What enter does on a step. Null: it shows the details. */
function enterText(
  step: RepairStep,
  { broker, path, host }: Repair,
  place: Place,
): [text: string, token: Token] | null {
  if (step.status === 'done' || step.status === 'already') return null
  if (step.id === 'elect') return step.partitions.length === 0 ? null : ['opens the plan for these partitions', 'key']
  if (step.id === 'gate') return ['lists the partitions that block the start', 'key']
  if (step.id === 'watch') return ['shows each replica as it returns', 'key']
  const filled = step.command && fillCommand(place.repairCommands, step.command, { broker, host, logDir: path })
  if (filled?.kind === 'impossible') return [filled.reason, 'warning']
  if (filled?.kind === 'command') return [`asks first, then runs: ${commandText(filled.argv)}`, 'key']
  return mayTick(step) ? [step.status === 'ticked' ? 'undoes the tick' : 'ticks this step off', 'key'] : null
}
