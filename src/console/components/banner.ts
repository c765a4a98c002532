import type { Assessment } from '../../assessment/assessment.js'
import { brokersKeptStopped } from '../../assessment/left-brokers.js'
import { endsByItself, type Step } from '../../assessment/steps/step.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { viewIsOld } from '../../kafka/replication/reachability.js'
import { groupBy } from '../../lib/groups.js'
import { brokerList } from '../../lib/text/wording.js'
import { clockText } from '../../views/layout/amounts.js'
import { type Line, span, type Token } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { shownOutcomeLines } from '../../views/outcome.js'
import { nearlyFullText, serviceFaultTexts } from '../../views/service.js'
import type { ConsoleData } from '../model/console-data.js'
import type { Look } from '../terminal/look.js'

export interface Warning {
  readonly label: string
  readonly text: string
  readonly token: Token
  /** The id of the urgent step that it announces. */
  readonly stepId?: string
}

/** All that the operator must know whatever is on the screen, the gravest first. */
export function warningsOf({ watched, steps, outage, choicesProblem }: ConsoleData): Warning[] {
  const { snapshot, failure, failingSince } = watched
  const { assessment, problem } = steps
  const all = (label: string, token: Token, texts: readonly (string | null | undefined)[]): Warning[] =>
    texts.flatMap((text) => (text ? { label, text, token } : []))
  const since =
    failingSince && snapshot && `Since ${clockText(failingSince)}. This is the state of ${clockText(snapshot.readAt)}. `
  const urgent = assessment?.steps.find(({ isUrgent }) => isUrgent)
  const alarms = (outage?.alarms ?? []).filter((alarm) => urgent === undefined || !answers(urgent, alarm))
  const doubts = (snapshot?.problems ?? []).filter(
    ({ code, broker }) =>
      code === 'hiddenTopics' || code === 'fromControllers' || (code === 'staleView' && broker !== null),
  )
  return [
    ...all('NOT CONNECTED', 'danger', [failure && `${since ?? ''}${failure}`]),
    ...(urgent === undefined ? [] : [dangerOf(urgent)]),
    ...all('ALARM', 'danger', alarmTexts(alarms)),
    ...all('NO STEPS', 'warning', [problem]),
    ...all('', 'offline', assessment === null ? [] : ofAssessment(assessment)),
    ...all('', 'warning', [choicesProblem, snapshot && viewIsOld(snapshot), ...doubts.map(({ text }) => text)]),
  ]
}

function dangerOf({ id, title, reason }: Step): Warning {
  return { label: 'DANGER', text: `${title} ${reason}`, token: 'danger', stepId: id }
}

/** Each frame asks, and these sentences count all partitions. */
const known = new WeakMap<Assessment, readonly (string | null)[]>()

function ofAssessment(assessment: Assessment): readonly (string | null)[] {
  const texts = known.get(assessment) ?? [
    ...shownOutcomeLines(assessment),
    ...serviceFaultTexts(assessment),
    nearlyFullText(assessment.reading.snapshot),
  ]
  known.set(assessment, texts)
  return texts
}

/** Whether the reason of an urgent step already says what an alarm says. */
function answers({ kind, broker }: Step, alarm: Alarm): boolean {
  if (kind === 'stop') return alarm.broker === broker
  return alarm.code === (kind === 'disableUnclean' ? 'uncleanElection' : kind === 'acknowledgeWiped' ? 'wiped' : null)
}

/** One text for each kind of alarm: the gravest in full, and the other brokers by name. */
function alarmTexts(alarms: readonly Alarm[]): string[] {
  return [...groupBy(alarms, ({ code }) => code).values()].map(([first, ...others]) => {
    const brokers = others.flatMap(({ broker }) => broker ?? [])
    return `${first?.text.replace(/\.?$/, '.')}${brokers.length === 0 ? '' : ` The same holds for ${brokerList(brokers)}.`}`
  })
}

/** "Do NOT start broker 6 yet." Null: no broker has to stay stopped. */
export function keepStoppedText(assessment: Assessment): string | null {
  const brokers = brokersKeptStopped(assessment)
  return brokers.length === 0 ? null : `Do NOT start ${brokerList(brokers)} yet.`
}

/** Whose turn it is. The Steps tab says that itself. */
function turnOf({ work, steps: { assessment } }: ConsoleData): Warning[] {
  if (work !== null)
    return [
      { label: work.isByHand ? 'WAITING FOR YOU' : 'RUNNING', text: work.step?.title ?? work.text, token: 'title' },
    ]
  const [next] = assessment?.steps ?? []
  if (assessment === null || next === undefined || assessment.steps.some(({ isUrgent }) => isUrgent)) return []
  const text = `${keepStoppedText(assessment) ?? ''} ${endsByItself(next) ? next.title : `Next step: ${next.title}`}`
  return [{ label: '', text: text.trim(), token: 'warning' }]
}

interface BannerRoom {
  readonly isOnSteps: boolean
  /** A dialog or a question lies over the tab. */
  readonly isCovered: boolean
  readonly width: number
  readonly rows: number
}

/** The warnings in at most so many rows. The last row then names the key that shows them whole. */
export function bannerLines(
  data: ConsoleData,
  { isOnSteps, isCovered, width, rows }: BannerRoom,
  { glyphs }: Look,
): Line[] {
  const all = warningsOf(data)
  // A question needs the room, and the Steps tab has the losses in its figures.
  const grave = all.filter((warning) => warning.label !== '' && !isAskedAbout(warning, data))
  const ended = data.steps.assessment?.steps.length === 0 && isOnSteps
  const warnings = isCovered || ended ? grave : isOnSteps ? all : [...all, ...turnOf(data)]
  const lines = warnings.flatMap(({ label, text, token }) =>
    wrapSentence(`${label === '' ? '' : `${label}: `}${text}`, width - 1).map((part, index): Line => {
      if (index > 0 || label === '') return [' ', span(token, part)]
      return [' ', span(token === 'danger' ? 'alarm' : 'active', label), span(token, part.slice(label.length))]
    }),
  )
  if (lines.length <= rows) return lines
  return [...lines.slice(0, rows - 1), [' ', span('key', `${glyphs.ellipsis} i shows all warnings in full`)]]
}

function isAskedAbout({ stepId }: Warning, { question, work }: ConsoleData): boolean {
  return question?.kind === 'confirmation' && stepId !== undefined && stepId === work?.step?.id
}
