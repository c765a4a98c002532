import { isInternal, systemTopic } from '../../../kafka/cluster/system-topics.js'
import { unservedText } from '../../../kafka/replication/reachability.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import { recentLossLine } from '../../../views/account-parts.js'
import type { AppView } from '../../app/screen.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import type { Line } from '../../engine/layout/line.js'
import { clauseWithin, sentenceLines } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import { alarmsSentence, countsOf, offlineCounts, reachabilityIn } from './counts.js'
import { everyLeader } from './health-lines.js'
import type { Level } from './overview-level.js'
import { partitionsBar } from './partitions-bar.js'
import { readingBarLines } from './reading-bar.js'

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
  const lost = data.steps.guide === null ? null : recentLossLine(data.steps.guide)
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
