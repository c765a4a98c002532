import { brokerList } from '../../lib/text/wording.js'
import type { Declaration } from '../detectors/declarations.js'
import { withSightingsOutdated } from '../detectors/seen-empty.js'
import type { IncidentEvent } from '../state/event.js'
import { changedNodes } from '../state/node-records.js'
import type { Incident } from '../state/progress.js'
import { downgradeDiskLogs } from '../updates/outdated-reads.js'

/**
 * Ends the evidence about these brokers (see expiry.ts), so that the steps ask about their disks and read them again.
 * What only warns is kept: the offsets that a log was seen with are still to be saved, and within an incident, a disk
 * that was declared lost still explains short logs.
 */
export function withoutExpiredEvidence(
  { remembered, progress }: Incident,
  { expiries, at }: IncidentEvent & { readonly type: 'evidenceExpired' },
): Incident {
  const causes = new Map(expiries.map(({ broker, cause }) => [broker, cause]))
  const isExpired = (broker: number): boolean => causes.has(broker)
  const isCurrent = ({ broker }: { readonly broker: number }): boolean => !isExpired(broker)
  const ended = (fact: Declaration): Declaration | [] => {
    if (isCurrent(fact)) return fact
    const { contradiction: _, ...uncontested } = fact
    return causes.get(fact.broker) === 'mayHaveRun' && fact.by === 'operator' ? { ...uncontested, phase: 'past' } : []
  }
  const unavailable = [
    ...progress.brokers.flatMap(({ id, state }) => (state === 'up' ? [] : id)),
    ...progress.failedDirs.map(({ broker }) => broker),
  ].filter(isExpired)
  const named = [...new Set(unavailable)].sort((a, b) => a - b)
  const text = `What was read or declared about the disks of ${brokerList(named)} is outdated, and no longer counts.`
  return {
    remembered: {
      ...remembered,
      seenEmpty: withSightingsOutdated(remembered.seenEmpty, isExpired),
      ...(remembered.declarations && { declarations: remembered.declarations.flatMap(ended) }),
    },
    progress: {
      ...progress,
      disks: progress.disks.filter(isCurrent),
      ...(progress.looks && { looks: progress.looks.filter(isCurrent) }),
      partitions: progress.partitions.map((watched) => downgradeDiskLogs(watched, isExpired)),
      nodes: changedNodes(progress, named, ({ id }) => (named.includes(id) ? { isUnread: true } : {})),
      timeline: named.length === 0 ? progress.timeline : [...progress.timeline, { at, text, step: null }],
    },
  }
}
