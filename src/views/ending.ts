import type { Assessment } from '../assessment/assessment.js'
import { leftBrokersText } from '../assessment/left-brokers.js'
import { type ClusterSnapshot, offlineCount } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import { earlierIncidentLine, totalLossLine } from './cost-facts.js'
import { type Document, sentences } from './document.js'
import type { IncidentSummary } from './incident-summary.js'
import { closingSummary } from './incident-summary-parts.js'
import { NO_TOPICS } from './new-cluster.js'
import { nearlyFullText, serviceFaultTexts, serviceNoteTexts } from './service.js'

/** The state of the cluster once no step is left, and what the incident has cost. */
export function endingView(assessment: Assessment, summary: IncidentSummary): Document {
  const { snapshot } = assessment.reading
  return [
    ...sentences([totalLossLine(summary.totals.lostEntirely)], 'danger'),
    ...stateReached(snapshot),
    ...sentences(serviceFaultTexts(assessment), 'offline'),
    ...sentences([...serviceNoteTexts(assessment), nearlyFullText(snapshot)], 'warning'),
    ...sentences([leftBrokersText(assessment)]),
    ...(assessment.incident.progress.id === null ? [] : closingSummary(summary)),
    ...summary.earlier.flatMap((one) => [{ line: '' }, ...sentences([earlierIncidentLine(one)])]),
  ]
}

function stateReached(snapshot: ClusterSnapshot): Document {
  const { partitions } = snapshot
  const offline = offlineCount(snapshot)
  if (offline > 0) {
    const left = `${count(offline)} of ${counted(partitions.length, 'partition')} still ${offline === 1 ? 'has' : 'have'}`
    return sentences([`No step is left, but ${left} no leader.`], 'warning')
  }
  if (partitions.length === 0) return sentences([`No step is left. ${NO_TOPICS}`])
  const all = partitions.length === 1 ? 'The partition has' : `All ${count(partitions.length)} partitions have`
  const led = `No step is left. ${all} a leader.`
  const behind = partitions.filter(({ isr, replicas }) => isr.length < replicas.length).length
  if (behind === 0) return sentences([led], 'ok')
  return sentences([`${led} ${counted(behind, 'partition is', 'partitions are')} still under-replicated.`], 'warning')
}
