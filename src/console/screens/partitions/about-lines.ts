import { systemTopic } from '../../../kafka/cluster/system-topics.js'
import { unservedText } from '../../../kafka/replication/reachability.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import { alarmsSentence } from '../../../recovery/diagnosis/overview.js'
import { recentLossLine } from '../../../views/account-parts.js'
import type { AppView } from '../../app/screen.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import type { Line } from '../../engine/layout/line.js'
import { clauseWithin, sentenceLines } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import { countsOf } from './counts.js'
import { everyLeader } from './health-lines.js'
import type { Level } from './overview-level.js'
import { partitionsBar } from './partitions-bar.js'
import { readingBarLines } from './reading-bar.js'

type View = AppView<ConsoleData>

/** How bad it is: what is offline, what was not read. */
export function aboutLines({ data, body, look }: View, { rules, terse, lesson }: Level): Line[] {
  const { diagnosis } = data
  if (diagnosis === null) return []
  const { overview, progress, problems } = diagnosis
  const { offline, partitions, offlineTopics, internal, failedLogDirs } = overview
  const { ledByUnreachable, notOnListener } = overview.reachability
  const alarms = alarmsSentence(overview)
  const counts =
    offline === 0
      ? everyLeader(overview)
      : `${wholeNumber(offline)} OFFLINE of ${wholeNumber(partitions)}, in ${wholeNumber(offlineTopics)} ${offlineTopics === 1 ? 'topic' : 'topics'}.`
  const unserved = unservedText(overview.reachability)
  const served = offline + ledByUnreachable.length === 0 && unserved === null
  const lost = data.steps.guide === null ? null : recentLossLine(data.steps.guide)
  const lines = [
    ...(lost === null ? [] : sentenceLines(lost, body.columns, 'offline')),
    ...sentenceLines(`${counts}  ${alarms}`, body.columns, served ? 'ok' : 'title'),
  ]
  const { snapshot } = data.watched
  if (rules && snapshot !== null && offline > 0 && ledByUnreachable.length === 0) {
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
    const topics = internal.map(({ topic, offline: number }) => `${topic} ${wholeNumber(number)}`).join(', ')
    lines.push(
      ...sentenceLines(
        `Internal: ${topics} (affects ${dependentsOf(internal.map(({ topic }) => topic))}).`,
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
  lines.push(...readingBarLines(progress, body.columns, look.glyphs))
  const [problem, ...others] = problems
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
