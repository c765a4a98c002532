import type { Assessment } from '../assessment/assessment.js'
import { leftBrokersText } from '../assessment/left-brokers.js'
import { type ClusterState, type ClusterStatus, statusOf } from '../assessment/status.js'
import { mayHideTopics, offlineCount, refusesTopics } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import { earlierIncidentLine, totalLossLine } from './cost-facts.js'
import { type Document, sentences } from './document.js'
import type { IncidentSummary } from './incident-summary.js'
import { closingSummary } from './incident-summary-parts.js'
import { NO_TOPICS } from './new-cluster.js'
import { STATE_WORDS } from './outcome.js'
import { nearlyFullText, serviceFaultTexts, serviceNoteTexts } from './service.js'

interface Ending {
  /** The state that the document describes, for a front end that also shows it as a heading. */
  readonly state: ClusterState
  readonly document: Document
}

/** The state of the cluster once the outage is over, and what the incident has cost. */
export function endingView(assessment: Assessment, summary: IncidentSummary): Ending {
  const { snapshot } = assessment.reading
  const status = statusOf(assessment.reading)
  const document = [
    ...sentences([totalLossLine(summary.totals.lostEntirely)], 'danger'),
    ...stateReached(status, assessment.steps.length === 0 ? 'No step is left' : 'Only the replication is left'),
    ...sentences([unlistedText(snapshot)], 'warning'),
    ...sentences(serviceFaultTexts(assessment), 'offline'),
    ...sentences([...serviceNoteTexts(assessment), nearlyFullText(snapshot)], 'warning'),
    ...sentences([leftBrokersText(assessment)]),
    ...(assessment.incident.progress.id === null ? [] : closingSummary(summary)),
    ...summary.earlier.flatMap((one) => [{ line: '' }, ...sentences([earlierIncidentLine(one)])]),
  ]
  return { state: status.state, document }
}

function unlistedText(snapshot: ClusterStatus['snapshot']): string | null {
  if (!mayHideTopics(snapshot)) return null
  const advice = refusesTopics(snapshot) ? 'Use a login with Describe on all topics' : 'Run this again'
  return `The brokers may not have listed every topic, so further partitions may be offline. ${advice}.`
}

function stateReached(status: ClusterStatus, opening: string): Document {
  const { snapshot } = status
  const { partitions } = snapshot
  const offline = offlineCount(snapshot)
  if (offline > 0) {
    const left = `${count(offline)} of ${counted(partitions.length, 'partition')} still ${offline === 1 ? 'has' : 'have'}`
    return sentences([`${opening}, but ${left} no leader.`], 'warning')
  }
  if (mayHideTopics(snapshot))
    return sentences([`${opening} for the ${counted(partitions.length, 'listed partition')}.`])
  if (partitions.length === 0) return sentences([`${opening}. ${NO_TOPICS}`])
  const all = partitions.length === 1 ? 'The partition has' : `All ${count(partitions.length)} partitions have`
  return sentences([`${opening}. ${all} a leader. ${stateText(status)}`], status.state === 'whole' ? 'ok' : 'warning')
}

/** The state that the cluster has reached, with what it lacks to be whole. */
function stateText({ state, underReplicated, snapshot }: ClusterStatus): string {
  const reached = `The cluster is ${STATE_WORDS[state]}`
  if (state === 'whole') return `${reached}: every replica is in sync.`
  if (underReplicated.length === 0) return `${reached}.`
  const lone = underReplicated.filter(({ isr }) => isr.length === 1).length
  const share = `${count(underReplicated.length)} of ${counted(snapshot.partitions.length, 'partition')}`
  const verb = underReplicated.length === 1 ? 'is' : 'are'
  return `${reached}: ${share} ${verb} under-replicated${lone === 0 ? '' : `, ${count(lone)} with only one copy`}.`
}
