import type { Assessment } from '../../assessment/assessment.js'
import { type IncidentStores, recordApplied } from '../../incident/incident-stores.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import { update } from '../../incident/update.js'

/**
 * Adds what a further check has found to the assessment's incident state, and stores it. A failed write is ignored:
 * `observeAndAssess` writes to the same state, and raises an alarm if it cannot.
 */
export async function withFindings(
  stores: IncidentStores,
  assessment: Assessment,
  events: readonly IncidentEvent[],
): Promise<Assessment> {
  if (events.length === 0) return assessment
  const { incident: before, reading } = assessment
  const after = events.reduce(update, before)
  await recordApplied(stores, reading.snapshot.clusterId, events, { before, after }).catch(() => {})
  return { ...assessment, incident: after }
}
