import { leftBrokersText } from '../../../../assessment/left-brokers.js'
import { endsByItself } from '../../../../assessment/steps/step.js'
import { worstOutageText } from '../../../../assessment/steps/stop-outage.js'
import { type Shortfall, shortfallOf, shownOutcomes } from '../../../../incident/outcome/outcome.js'
import { someNames } from '../../../../kafka/cluster/snapshot.js'
import { brokerList, counted } from '../../../../lib/text/wording.js'
import { earlierIncidentLine, totalLossLine } from '../../../../views/cost-facts.js'
import type { Block } from '../../../../views/document.js'
import { closingSummary } from '../../../../views/incident-summary-parts.js'
import type { Token } from '../../../../views/layout/line.js'
import { type Line, lineWidth, type Span, span } from '../../../../views/layout/line.js'
import { sentenceLines } from '../../../../views/layout/sentence.js'
import { shownOutcomeLines } from '../../../../views/outcome.js'
import { documentLines } from '../../../../views/render.js'
import { nearlyFullText, serviceFaultTexts, serviceNoteTexts } from '../../../../views/service.js'
import type { AppView } from '../../../app/screen.js'
import { PANEL_EDGES, type PanelProps, panelColumns, panelRows, type Tone } from '../../../components/panel.js'
import { barSpans } from '../../../components/progress-bar.js'
import { moreLine } from '../../../components/section.js'
import { alarmTexts, answers } from '../../../model/alarm-texts.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { StepRun } from '../../../model/steps-state.js'
import { askingIn } from '../../../state/ui-state.js'
import { keptStopped, notCurrentText, stepNumber } from '../../../steps/step-lines.js'
import { waitText } from '../../../steps/wait-text.js'
import { alarmsSentence } from '../../listing/counts.js'
import { everyLeader } from '../../partitions/health-lines.js'
import { shownSummary } from '../../summary/follow-summary.js'
import { hasOfflineFocus } from './offline-rows.js'
import { headline, NEXT, type StepRow, stepRows } from './step-rows.js'

/** A sentence with its look, or a block of a document. */
type Text = readonly [Token, string] | Block

/** Lines of a step's output or notes. The Activity screen has all. */
const RUN_LINES = 3

/** The danger, the step under the cursor with its reason, and the result of the last one. `wanted`: the height that shows all. */
export function nowPanel(
  view: AppView<ConsoleData>,
  width: number,
): { readonly lines: readonly Line[]; readonly wanted: number; within(height: number): PanelProps } {
  const { data, look } = view
  const { assessment, isCurrent } = data.steps
  const running = data.stepRun?.state === 'running' ? data.stepRun : null
  // The header has the alarms while a dialog is open, and the dialog has the reason of its step.
  const isAsking = askingIn(view.ui) !== null
  const alarms = isAsking ? [] : (data.outage?.alarms ?? [])
  const [next] = assessment?.steps ?? []
  const urgent = isCurrent && !isAsking ? assessment?.steps.find(({ isUrgent }) => isUrgent) : undefined
  const dangers = [
    ...(urgent === undefined ? [] : [urgent.reason]),
    ...alarmTexts(alarms.filter((alarm) => urgent === undefined || !answers(urgent, alarm))),
  ]
  const browsed = stepRows(view).rows.find(({ key }) => key === view.list.cursor && key !== NEXT)
  const { heading, tone, texts } = isAsking
    ? ASKING
    : running !== null
      ? underWay(running, data)
      : ((browsed && otherStep(browsed, data)) ?? nextStep(data))
  const turn = isAsking ? [TURNS.you, ' '] : turnOf(data)
  // A title that the border would cut is given whole below it.
  const isTooLong = (title: string): boolean => lineWidth([...turn, title]) > width - 5
  const isCut = isTooLong(heading)
  const before = assessment?.steps.find((_, index, all) => all[index + 1] === urgent)
  const when = before === undefined ? 'now' : `right after step ${stepNumber(data, before)}`
  const named = urgent === undefined ? ' DANGER ' : ` DANGER: ${headline(urgent.title)} ${when} `
  const isNextUrgent = running === null && browsed === undefined && urgent !== undefined && urgent === next
  const danger = isNextUrgent && isTooLong(named) ? ' DANGER ' : named
  const all: readonly Text[] = [
    ...dangers.map((text): Text => ['danger', text]),
    ...lossTexts(data).map((text): Text => ['offline', text]),
    ...((dangers.length > 0 ? !isNextUrgent || danger !== named : isCut) ? [['title', `${heading}.`] as const] : []),
    ...(assessment?.reading.isLive === false
      ? [['warning', 'No broker answers. These steps come from the incident state.'] as const]
      : []),
    ...texts.filter((text) => !('length' in text) || (text[1] !== '' && text[1] !== urgent?.reason)),
    ...(data.stepRun === null || isAsking || running !== null || browsed !== undefined
      ? []
      : resultTexts(data.stepRun, look.glyphs.ok)),
  ]
  const isNextShown = isCurrent && !isAsking && browsed === undefined
  const share = (running ?? (isNextShown ? data.steps.waiting : null))?.share ?? null
  const bar = share === null ? [] : [[...barSpans(share, 40, look, 'key'), ` ${Math.floor(share * 100)} %`]]
  const page = { width: panelColumns(width), all: true, glyphs: look.glyphs }
  const linesOf = (text: Text): Line[] =>
    'length' in text
      ? sentenceLines(text[1], page.width, text[0], '')
      : documentLines([text], page).map((make) => make())
  const lines = [...all.flatMap(linesOf), ...bar]
  return {
    lines,
    wanted: lines.length + PANEL_EDGES,
    within(height) {
      const room = panelRows(height)
      return {
        title: [
          ...turn,
          dangers.length > 0 ? span('alarm', danger) : span('title', isCut ? heading.replace(/:.*/, '') : heading),
        ],
        tone: dangers.length > 0 ? 'offline' : tone,
        lines:
          lines.length > room && room > 1
            ? [...lines.slice(0, room - 1), moreLine(lines.length - room + 1, isAsking)]
            : lines,
        footer: footerOf(view),
        width,
        height,
      }
    },
  }
}

interface Explained {
  readonly heading: string
  readonly tone: Tone
  readonly texts: readonly Text[]
}

const ASKING: Explained = {
  heading: 'Answer the question below',
  tone: 'key',
  texts: [['muted', 'Nothing goes on until you answer.']],
}

const TURNS = {
  you: span('active', ' WAITING FOR YOU '),
  program: span('label.yellow', ' RUNNING '),
  cluster: span('label.yellow', ' WAITING FOR THE CLUSTER '),
  finished: span('label.green', ' FINISHED '),
  failed: span('alarm', ' FAILED '),
}

const SHORTFALLS: Readonly<Record<Shortfall, Omit<Explained, 'texts'>>> = {
  unserved: { heading: 'No step can help', tone: 'warning' },
  failed: { heading: 'Online, but records are lost', tone: 'offline' },
  blocked: { heading: 'Online, but clients are blocked', tone: 'offline' },
  workLeft: { heading: 'Online, but work is left', tone: 'offline' },
}

/** Whose turn it is, whichever step the cursor is on. Empty: the steps are not known, or there was nothing to do. */
function turnOf(data: ConsoleData): Span[] {
  const { stepRun, outage } = data
  const { assessment, isCurrent } = data.steps
  if (stepRun?.state === 'running') return [stepRun.isByHand === true ? TURNS.you : TURNS.program, ' ']
  if (!isCurrent || assessment === null) return []
  const [next] = assessment.steps
  if (next === undefined && outage?.partitions.length === 0)
    return hasEnded(data) ? [shortfallOf(assessment) === null ? TURNS.finished : TURNS.failed, ' '] : []
  if (stepRun?.state === 'failed') return [TURNS.failed, ' ']
  return [next !== undefined && endsByItself(next) ? TURNS.cluster : TURNS.you, ' ']
}

/** Whether no step is left of an incident in which a step was done, or a record was lost. */
function hasEnded({ steps: { assessment } }: ConsoleData): boolean {
  if (assessment === null || assessment.steps.length > 0) return false
  return assessment.done.length > 0 || shownOutcomes(assessment).current.kind !== 'recovered'
}

/** At the end the panel has the whole summary, which lacks only the total losses and the earlier incidents. */
function lossTexts(data: ConsoleData): string[] {
  const { assessment } = data.steps
  if (assessment === null) return []
  if (!hasEnded(data)) return shownOutcomeLines(assessment)
  const { current, earlier } = shownOutcomes(assessment)
  return [totalLossLine(current.totals.lostEntirely), ...earlier.map(earlierIncidentLine)].filter(
    (line) => line !== null,
  )
}

function underWay({ title, step, text, lines }: StepRun, data: ConsoleData): Explained {
  // The run has the step of an earlier reading.
  const same = data.steps.assessment?.steps.find((one) => one.id === step?.id)
  return {
    heading: `${same === undefined ? '' : `Step ${stepNumber(data, same)}: `}${headline(title)}`,
    tone: 'warning',
    texts: [['plain', text], ...outputTexts(lines)],
  }
}

function otherStep({ summary, step }: StepRow, data: ConsoleData): Explained | null {
  if (summary === null) return null
  const { title, reason, partitions } = summary
  return {
    heading: `Step ${stepNumber(data, summary)}${step === null ? ', done' : step.state === 'blocked' ? ', later' : ''}: ${headline(title)}`,
    tone: 'muted',
    texts: [
      ['plain', `${reason}${partitions.length > 2 ? ` Partitions: ${someNames(partitions)}.` : ''}`],
      ['muted', step?.state === 'blocked' ? 'This is a forecast, which earlier steps can change.' : ''],
    ],
  }
}

function nextStep(data: ConsoleData): Explained {
  const { steps, outage } = data
  const { assessment, problem } = steps
  const notCurrent = notCurrentText(steps)
  const { snapshot } = data.watched
  if (outage === null || snapshot === null) {
    return { heading: 'Reading the cluster', tone: 'muted', texts: [['muted', 'What is offline is not known yet.']] }
  }
  if (notCurrent !== null || assessment === null) {
    const tone = problem === null ? 'muted' : 'warning'
    return { heading: problem === null ? 'One moment' : 'No steps', tone, texts: [[tone, notCurrent ?? '']] }
  }
  const [next] = assessment.steps
  if (next === undefined) {
    const offline = outage.partitions.length
    const summary = hasEnded(data) ? shownSummary(data) : null
    const shortfall = shortfallOf(assessment)
    const state =
      offline === 0 ? everyLeader(snapshot) : `No step recovers the ${counted(offline, 'offline partition')}.`
    return {
      ...(shortfall === null
        ? { heading: hasEnded(data) ? 'Recovered' : 'Nothing to recover', tone: 'ok' }
        : SHORTFALLS[shortfall]),
      texts: [
        [shortfall === 'unserved' ? 'warning' : 'ok', `${state} ${alarmsSentence(outage)}`],
        ['offline', serviceFaultTexts(assessment).join(' ')],
        ['warning', [...serviceNoteTexts(assessment), nearlyFullText(snapshot) ?? []].flat().join(' ')],
        ...(summary === null ? [] : closingSummary({ ...summary, folders: [] })),
        ['plain', leftBrokersText(assessment) ?? ''],
      ],
    }
  }
  const stopped = keptStopped(steps)
  const stopCost = next.action.kind === 'stop' ? worstOutageText(next.action.outage) : null
  const cautions = [
    ...(next.kind === 'stop' && next.isUrgent
      ? [`Keep systemd or Kubernetes from restarting broker ${next.broker}.`]
      : []),
    ...(stopped.length === 0 ? [] : [`Do NOT start ${brokerList(stopped)} yet.`]),
    ...(stopCost === null ? [] : [`The stop ${stopCost}.`]),
  ]
  return {
    // Beside FAILED, a bare title would name the next step as the one that has failed.
    heading: `${data.stepRun?.state === 'failed' ? 'Next is step' : 'Step'} ${stepNumber(data, next)}: ${headline(next.title)}`,
    tone: endsByItself(next) ? 'warning' : 'key',
    // A small screen cuts the end, so what must not be done comes before the reason.
    texts: [
      ['warning', cautions.join(' ')],
      ['plain', next.reason],
      ['plain', steps.waiting === undefined ? '' : waitText(steps.waiting)],
    ],
  }
}

function resultTexts({ title, state, text, lines }: StepRun, doneSign: string): Text[] {
  const undone: Text = [state === 'paused' ? 'warning' : 'offline', `NOT DONE: ${title} ${text}`]
  const result: Text = state === 'done' ? ['ok', `${doneSign} ${text}`] : undone
  return [result, ...outputTexts(lines)]
}

function outputTexts(lines: readonly string[]): Text[] {
  const more =
    lines.length > RUN_LINES ? [`and ${counted(lines.length - RUN_LINES, 'more line')}: press 5 for all`] : []
  return [...lines.slice(0, RUN_LINES), ...more].map((line): Text => ['muted', line])
}

/** The ways to go on. They are named here too, since the hints of a narrow screen leave some out. */
function footerOf({ data, list, ui }: AppView<ConsoleData>): Line {
  const { steps, stepRun } = data
  if (stepRun?.state === 'running')
    return [stepRun.isAuto ? 'Auto goes on after this step  ' : '', span('key', 'ctrl-c'), ' stop']
  const [next] = steps.assessment?.steps ?? []
  if (!steps.isCurrent || next === undefined || ui.overlay !== null) return ''
  const single = hasOfflineFocus({ data, ui })
    ? [span('key', 'shift-tab'), ' steps']
    : list.cursor !== NEXT
      ? [span('key', 'esc'), ' back to the next step']
      : endsByItself(next)
        ? [span('muted', 'This step ends by itself')]
        : [span('key', 'enter'), ` do step ${stepNumber(data, next)}`]
  return [...single, '  ', span('key', 'u'), ' auto  ', span('key', 'd'), ' dry run']
}
