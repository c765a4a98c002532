import type { Assessment } from '../../assessment/assessment.js'
import { brokersKeptStopped } from '../../assessment/left-brokers.js'
import type { Step } from '../../assessment/steps/step.js'
import { endsByItself } from '../../assessment/steps/step-queries.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { viewIsOld } from '../../kafka/replication/reachability.js'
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

/** The warnings that the operator must see on every tab, the most severe first. */
export function warningsOf({ watched, steps, outage, choicesProblem }: ConsoleData): Warning[] {
  const { snapshot, failure, failingSince } = watched
  const { assessment, problem } = steps
  const all = (label: string, token: Token, texts: readonly (string | null | undefined)[]): Warning[] =>
    texts.flatMap((text) => (text ? { label, text, token } : []))
  const since =
    failingSince && snapshot && `Since ${clockText(failingSince)}. This is the state of ${clockText(snapshot.readAt)}. `
  const urgent = assessment?.steps.find(({ isUrgent }) => isUrgent)
  const alarms = (outage?.alarms ?? []).filter((alarm) => urgent === undefined || !coversAlarm(urgent, alarm))
  const doubts = (snapshot?.problems ?? []).filter(
    ({ code, broker }) =>
      code === 'hiddenTopics' ||
      code === 'uncheckedTopics' ||
      code === 'fromControllers' ||
      (code === 'staleView' && broker !== null),
  )
  return [
    ...all('NOT CONNECTED', 'danger', [failure && `${since ?? ''}${failure}`]),
    ...(urgent === undefined ? [] : [dangerOf(urgent)]),
    ...all('ALARM', 'danger', alarmTexts(alarms)),
    ...all('NO STEPS', 'warning', [problem]),
    ...all('', 'offline', assessment === null ? [] : assessmentTexts(assessment)),
    ...all('', 'warning', [choicesProblem, snapshot && viewIsOld(snapshot), ...doubts.map(({ text }) => text)]),
  ]
}

function dangerOf({ id, title, reason }: Step): Warning {
  return { label: 'DANGER', text: `${title} ${reason}`, token: 'danger', stepId: id }
}

/** Caches these sentences, because every frame needs them, and computing them scans all partitions. */
const assessmentTextsCache = new WeakMap<Assessment, readonly (string | null)[]>()

function assessmentTexts(assessment: Assessment): readonly (string | null)[] {
  const texts = assessmentTextsCache.get(assessment) ?? [
    ...shownOutcomeLines(assessment),
    ...serviceFaultTexts(assessment),
    nearlyFullText(assessment.reading.snapshot),
  ]
  assessmentTextsCache.set(assessment, texts)
  return texts
}

/** Whether the reason of an urgent step already says what an alarm says. */
function coversAlarm({ kind, broker }: Step, alarm: Alarm): boolean {
  if (kind === 'stop') return alarm.broker === broker
  return alarm.code === (kind === 'disableUnclean' ? 'uncleanElection' : kind === 'acknowledgeWiped' ? 'wiped' : null)
}

/** One text for each alarm code. It gives the first alarm in full, and only names the brokers of the others. */
function alarmTexts(alarms: readonly Alarm[]): string[] {
  return [...Map.groupBy(alarms, ({ code }) => code).values()].map(([first, ...others]) => {
    const brokers = others.flatMap(({ broker }) => broker ?? [])
    return `${first?.text.replace(/\.?$/, '.')}${brokers.length === 0 ? '' : ` The same holds for ${brokerList(brokers)}.`}`
  })
}

/** Warns of the brokers that have to stay stopped, as in "Do NOT start broker 6 yet." Null if there are none. */
export function keepStoppedText(assessment: Assessment): string | null {
  const brokers = brokersKeptStopped(assessment)
  return brokers.length === 0 ? null : `Do NOT start ${brokerList(brokers)} yet.`
}

/** The line that says what is running, or which step is next. The Steps tab does not need it. */
function activityOf({ work, steps: { assessment } }: ConsoleData): Warning[] {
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
  /** Whether a dialog or a question covers the tab. */
  readonly isCovered: boolean
  readonly width: number
  readonly rows: number
}

/** Lays the warnings out in at most `rows` rows. If they do not fit, the last row names the key that shows them all. */
export function bannerLines(
  data: ConsoleData,
  { isOnSteps, isCovered, width, rows }: BannerRoom,
  { glyphs }: Look,
): Line[] {
  const all = warningsOf(data)
  // Only warnings with a label are shown above a dialog or a question, which needs the room. The same holds on the
  // Steps tab once no step is left, because its figures already show the losses.
  const grave = all.filter((warning) => warning.label !== '' && !isAskedAbout(warning, data))
  const ended = data.steps.assessment?.steps.length === 0 && isOnSteps
  const warnings = isCovered || ended ? grave : isOnSteps ? all : [...all, ...activityOf(data)]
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
