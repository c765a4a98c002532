import { isInternal, systemTopic } from '../../../kafka/cluster/system-topics.js'
import { unservedText } from '../../../kafka/replication/reachability.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import type { Outage } from '../../../recovery/watch/outage.js'
import { recentLossLine } from '../../../views/account-parts.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Glyphs } from '../../../views/layout/glyphs.js'
import { type Line, lineWidth, span } from '../../../views/layout/line.js'
import { clauseWithin, sentenceLines } from '../../../views/layout/sentence.js'
import type { AppView } from '../../app/screen.js'
import type { Look } from '../../components/look.js'
import { barParts } from '../../components/progress-bar.js'
import { ruleLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { nextStepLines } from '../../steps/step-lines.js'
import { partitionsText } from '../plan/draft/plan-words.js'
import { alarmsSentence, countsOf, offlineCounts, reachabilityIn } from './counts.js'
import { everyLeader } from './health-lines.js'

type View = AppView<ConsoleData>

/** How bad it is: what is offline, what was not read. */
export function aboutLines({ data, body, look }: View, { rules, terse, lesson }: Level): Line[] {
  const { outage } = data
  const { snapshot } = data.watched
  if (outage === null || snapshot === null) return []
  const [offline, partitions] = [outage.partitions.length, snapshot.partitions.length]
  const { byTopic } = offlineCounts(outage.partitions)
  const internal = [...byTopic].filter(([topic]) => isInternal(topic, snapshot.internalTopics))
  const failedLogDirs = snapshot.logDirs?.filter(({ state }) => state === 'offline').length ?? 0
  const reachability = reachabilityIn(snapshot)
  const { ledByUnreachable, notOnListener } = reachability
  const alarms = alarmsSentence(outage)
  const counts =
    offline === 0
      ? everyLeader(snapshot)
      : `${wholeNumber(offline)} OFFLINE of ${wholeNumber(partitions)}, in ${counted(byTopic.size, 'topic')}.`
  const unserved = unservedText(reachability)
  const served = offline + ledByUnreachable.length === 0 && unserved === null
  const lost = data.steps.assessment === null ? null : recentLossLine(data.steps.assessment)
  const lines = [
    ...(lost === null ? [] : sentenceLines(lost, body.columns, 'offline')),
    ...sentenceLines(`${counts}  ${alarms}`, body.columns, served ? 'ok' : 'title'),
  ]
  if (rules && offline > 0 && ledByUnreachable.length === 0) {
    const { ledUnderMinIsr } = countsOf(snapshot)
    lines.push(partitionsBar({ offline, under: ledUnderMinIsr, all: partitions }, look))
  }
  if (unserved !== null) lines.push(...sentenceLines(unserved, body.columns, 'offline'))
  if (ledByUnreachable.length > 0) {
    const brokers = [...new Set(ledByUnreachable.map(({ leader }) => leader))].sort((a, b) => a - b)
    lines.push(
      ...sentenceLines(
        `Leader does not answer: ${counted(ledByUnreachable.length, 'partition')}, led by ${brokerList(brokers)}.`,
        body.columns,
        'offline',
      ),
    )
  }
  if (notOnListener.length > 0) {
    lines.push(
      ...sentenceLines(
        `Leader not on this listener: ${counted(notOnListener.length, 'partition')}. They are not offline.`,
        body.columns,
        'warning',
      ),
    )
  }
  if (internal.length > 0) {
    const topics = internal.map(([topic, number]) => `${topic} ${wholeNumber(number)}`).join(', ')
    lines.push(
      ...sentenceLines(
        `Internal: ${topics} (affects ${dependentsOf(internal.map(([topic]) => topic))}).`,
        body.columns,
        'warning',
      ),
    )
  }
  if (lesson === 'none') return lines
  if (terse)
    return [...lines, ...lessonLines(data.place.lesson, body.columns, lesson === 'line' ? look.glyphs.ellipsis : null)]
  if (failedLogDirs > 0) {
    const dirs = failedLogDirs === 1 ? '1 log directory has' : `${wholeNumber(failedLogDirs)} log directories have`
    lines.push(...sentenceLines(`${dirs} FAILED: see [2].`, body.columns, 'warning'))
  }
  lines.push(...readingBarLines(outage, body.columns, look.glyphs))
  const [problem, ...others] = outage.problems
  if (problem !== undefined) {
    const more = others.length === 0 ? '' : ` (${others.length} more: see [3])`
    lines.push(...sentenceLines(`Not read: ${problem}${more}`, body.columns, 'warning'))
  }
  return [...lines, ...lessonLines(data.place.lesson, body.columns)]
}

/** What stands still while partitions of these internal topics are offline. */
function dependentsOf(topics: readonly string[]): string {
  const dependents = [...new Set(topics.flatMap((topic) => systemTopic(topic)?.owner ?? []))]
  return dependents.length === 0 ? 'what needs them' : dependents.join(', ')
}

/** `ellipsis`: only as much as fits into one line; null: all of it. */
export function lessonLines(lesson: string | null, width: number, ellipsis: string | null = null): Line[] {
  if (lesson === null) return []
  const before = 'Demo: '
  const text = ellipsis === null ? `${lesson}.` : clauseWithin(lesson, width - 1 - before.length, ellipsis)
  return sentenceLines(`${before}${text}`, width, 'muted')
}

/** Columns. */
const BAR = 40

/**
 * `[####=.....]  16 offline  1 under min ISR  57 others`: all partitions of the cluster as one bar. What is there at all has one cell at least. `under`: they
 * have a leader, but fewer replicas in sync than acks=all needs.
 */
export function partitionsBar(
  { offline, under, all }: { readonly offline: number; readonly under: number; readonly all: number },
  { glyphs, profile }: Pick<Look, 'glyphs' | 'profile'>,
): Line {
  const others = all - offline - under
  const cells = (part: number) => (part === 0 ? 0 : Math.max(1, Math.round((part / all) * BAR)))
  const last = others === 0 ? 0 : 1
  const red = Math.min(cells(offline), BAR - last - (under === 0 ? 0 : 1))
  const yellow = others === 0 && under > 0 ? BAR - red : Math.min(cells(under), BAR - last - red)
  const bar = [
    span('muted', ' ['),
    span('offline', glyphs.barDone.repeat(others + under === 0 ? BAR : red)),
    span('warning', glyphs.barSome.repeat(yellow)),
    span('muted', `${glyphs.barLeft.repeat(others === 0 ? 0 : BAR - red - yellow)}]`),
  ]
  return [
    // Forty signs are nothing to listen to.
    ...(profile.screenReader ? [] : bar),
    span('offline', `  ${wholeNumber(offline)} offline`),
    ...(under === 0 ? [] : [span('warning', `  ${wholeNumber(under)} under min ISR`)]),
    span('muted', `  ${wholeNumber(others)} ${others === 1 ? 'other' : 'others'}`),
  ]
}

/** Columns. */
const READING_BAR = 20

/**
 * `Reading logs [####......] 2 of 3 brokers answered, 1 failed, 40 partitions to go`: how far the reading of logs has come. Brokers that are down
 * are not asked, so they are not among them.
 */
function readingBarLines(
  { reading, notRead, outdated }: Pick<Outage, 'reading' | 'notRead' | 'outdated'>,
  width: number,
  glyphs: Glyphs,
): Line[] {
  const toGo = notRead + outdated
  if (reading === null || toGo === 0) return []
  const { answered, failed, asked } = reading.brokers ?? { answered: 0, failed: 0, asked: 0 }
  const bar = barParts(asked === 0 ? 0 : (answered + failed) / asked, READING_BAR, glyphs)
  const brokers =
    reading.brokers === null
      ? ' no broker has answered yet'
      : ` ${wholeNumber(answered)} of ${wholeNumber(asked)} brokers answered`
  const line: Line = [
    span('muted', ' Reading logs ['),
    span('ok', bar.done),
    span('muted', `${bar.left}]${brokers}`),
    ...(failed === 0 ? [] : [span('warning', `, ${wholeNumber(failed)} failed`)]),
  ]
  const whole: Line = [...line, span('muted', `, ${partitionsText(toGo)} to go`)]
  return [lineWidth(whole) <= width ? whole : line]
}

/** What to do now, and as many of the later steps as the level has room for. */
export function startBlock({ data, body, look }: AppView<ConsoleData>, { rules, laterSteps, terse }: Level): Line[] {
  // An alarm in the header gives the reason already.
  const hasAlarm = (data.outage?.alarms.length ?? 0) > 0
  const room = {
    width: body.columns,
    ellipsis: look.glyphs.ellipsis,
    later: laterSteps,
    hasReason: !terse && !hasAlarm,
  }
  const lines = nextStepLines(data, room)
  return rules && lines.length > 0 ? [ruleLine('', body.columns, look.glyphs), ...lines] : lines
}

/** How much is left out where rows are few; each level leaves out more. */
export interface Level {
  readonly rules: boolean
  readonly shortGroups: boolean
  /** The most rows for the steps after the next one. */
  readonly laterSteps: number
  /** Only what cannot be missed stands above the groups. */
  readonly terse: boolean
  /** How much of the demo's lesson: all, what fits into one line, or nothing. */
  readonly lesson: 'all' | 'line' | 'none'
  /** Rows of the list of partitions that are to fit. */
  readonly list: number
}
