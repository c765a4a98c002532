import { isInternal, systemTopic } from '../../../kafka/cluster/system-topics.js'
import { unservedText } from '../../../kafka/replication/reachability.js'
import { countUp } from '../../../lib/groups.js'
import { brokerList, count, counted, lostOffsetsText } from '../../../lib/text/wording.js'
import { lossOver, type OfflinePartition, type Outage } from '../../../recovery/watch/outage.js'
import { type Document, sentences } from '../../../views/document.js'
import { type Line, span } from '../../../views/layout/line.js'
import { shownOutcomeLines } from '../../../views/outcome.js'
import { VERDICTS, type VerdictClass, verdictClass } from '../../../views/partitions.js'
import { nearlyFullText } from '../../../views/service.js'
import type { ConsoleData } from '../../model/console-data.js'
import { keptStopped, notCurrentText } from '../../steps/step-lines.js'
import { alarmsSentence, countsOf, offlineCounts, onceFor, reachabilityIn } from '../listing/counts.js'
import { everyLeader, healthFacts } from './health-lines.js'

/** "16 OFFLINE of 74, in 6 topics; 1 under min ISR" */
export function summaryTitle({ outage, watched: { snapshot } }: ConsoleData): Line {
  if (outage === null || snapshot === null || outage.partitions.length === 0) return 'Cluster'
  const { ledUnderMinIsr } = countsOf(snapshot)
  const topics = counted(offlineCounts(outage.partitions).byTopic.size, 'topic')
  return [
    span('danger', `${count(outage.partitions.length)} OFFLINE of ${count(snapshot.partitions.length)}, in ${topics}`),
    span('warning', ledUnderMinIsr === 0 ? '' : `; ${count(ledUnderMinIsr)} under min ISR`),
  ]
}

const verdictCounts = onceFor((partitions: readonly OfflinePartition[]): string => {
  const counts = new Map<VerdictClass, number>()
  for (const partition of partitions) countUp(counts, verdictClass(partition))
  const parts = Object.entries(VERDICTS)
    .filter(([kind]) => counts.has(kind as VerdictClass))
    .map(([kind, { words }], index) => {
      const number = counts.get(kind as VerdictClass) ?? 0
      return `${index === 0 ? counted(number, 'partition') : count(number)} ${words}`
    })
  return parts.length === 0 ? '' : `${parts.join(', ')}.`
})

const lossOfElectingNow = onceFor((partitions: readonly OfflinePartition[]): string | null => {
  const loss = lossOver(partitions)
  return loss === null ? null : `Electing leaders now would truncate ${lostOffsetsText(loss)}.`
})

/** The state of the whole cluster, the gravest fact first. */
export function summary(data: ConsoleData): Document {
  const { outage, steps } = data
  const { snapshot } = data.watched
  if (outage === null || snapshot === null) return []
  const reachability = reachabilityIn(snapshot)
  const { ledByUnreachable, notOnListener } = reachability
  const silent = [...new Set(ledByUnreachable.map(({ leader }) => leader))].sort((a, b) => a - b)
  const grave = [
    ...(steps.assessment === null ? [] : shownOutcomeLines(steps.assessment)),
    unservedText(reachability),
    steps.assessment?.reading.service?.faults[0]?.cause ?? null,
    silent.length === 0
      ? null
      : `Leader does not answer: ${counted(ledByUnreachable.length, 'partition')}, led by ${brokerList(silent)}.`,
  ]
  const isLed = outage.partitions.length === 0
  const [problem, ...others] = outage.problems
  const warnings = [
    readingText(outage),
    nearlyFullText(snapshot),
    internalText(outage, snapshot.internalTopics),
    notOnListener.length === 0
      ? null
      : `Leader not on this listener: ${counted(notOnListener.length, 'partition')}. They are not offline.`,
    problem === undefined
      ? null
      : `Not read: ${problem}${others.length === 0 ? '' : ` (${others.length} more: see Brokers)`}`,
  ]
  return [
    ...sentences(grave, 'offline'),
    ...sentences(
      [isLed ? everyLeader(snapshot) : verdictCounts(outage.partitions)],
      isLed && silent.length === 0 ? 'ok' : 'plain',
    ),
    ...nextStep(data),
    ...sentences([alarmsSentence(outage)]),
    ...sentences(warnings, 'warning'),
    ...(isLed ? healthFacts(data) : sentences([lossOfElectingNow(outage.partitions)])),
  ]
}

function nextStep({ steps, watched }: ConsoleData): Document {
  const [next] = steps.assessment?.steps ?? []
  if (next === undefined || steps.problem !== null) {
    const isCalm = steps.problem === null && watched.snapshot?.brokers.every(({ state }) => state === 'up') === true
    return sentences([isCalm ? null : notCurrentText(steps)], 'warning')
  }
  const stopped = keptStopped(steps)
  const hold = stopped.length === 0 ? '' : ` Do NOT start ${brokerList(stopped)} yet.`
  if (!steps.isCurrent) return sentences([`OUTDATED: ${next.title}${hold}`], 'muted')
  return sentences([`DO NOW: ${next.title}${hold}`], next.isUrgent ? 'danger' : 'title')
}

function internalText({ partitions }: Outage, internalTopics: ReadonlySet<string>): string | null {
  const internal = [...offlineCounts(partitions).byTopic].filter(([topic]) => isInternal(topic, internalTopics))
  if (internal.length === 0) return null
  const owners = [...new Set(internal.flatMap(([topic]) => systemTopic(topic)?.owner ?? []))]
  const topics = internal.map(([topic, number]) => `${topic} ${count(number)}`).join(', ')
  return `Internal: ${topics} (affects ${owners.join(', ') || 'what needs them'}).`
}

/** Brokers that are down are not asked, so they are not counted. */
function readingText({ reading, notRead, outdated }: Outage): string | null {
  if (reading === null || notRead + outdated === 0) return null
  if (reading.brokers === null) return 'The logs are being read, and no broker has answered yet.'
  const { answered, failed, asked } = reading.brokers
  return `The logs are being read: ${count(answered)} of ${count(asked)} brokers answered${failed === 0 ? '' : `, ${count(failed)} failed`}.`
}
