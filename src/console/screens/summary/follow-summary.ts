import type { Progress } from '../../../incident/state/record.js'
import { type IncidentSummary, incidentSummaryOf } from '../../../views/incident-summary.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

/** Reads the summary as `incident show` does: the incident record together with the reports of elections. */
export async function readSummary(
  control: ConsoleControl<ConsoleData>,
  { stepTools, recordPorts }: ConsoleServices,
): Promise<void> {
  const clusterId = control.data.steps.assessment?.reading.snapshot.clusterId
  if (clusterId === undefined) return
  // The steps' own copy of the record lags behind a step that has just ended.
  const summary = await stepTools.summary(clusterId, await recordPorts.progress.load(clusterId))
  control.update((data) => ({ ...data, saved: { ...data.saved, summary } }), 'now')
}

/** Every frame asks, and the record can name 10,000 partitions. */
const known = new WeakMap<Progress, { readonly missing: string; readonly summary: IncidentSummary }>()

/** The one source of every screen's totals. Null: nothing is read. */
export function shownSummary({ steps: { assessment } }: ConsoleData): IncidentSummary | null {
  if (assessment === null) return null
  const [{ progress }, { missingFolders }] = [assessment.incident, assessment.reading]
  const missing = JSON.stringify([...missingFolders])
  const last = known.get(progress)
  const summary = last?.missing === missing ? last.summary : incidentSummaryOf(progress, missingFolders)
  known.set(progress, { missing, summary })
  return summary
}
