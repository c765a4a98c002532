import { commandExitText } from '../../hosts/run-command.js'
import { isDuring } from '../../incident/outcome/lifecycle.js'
import type { Progress } from '../../incident/state/record.js'
import { repairRunsOf } from '../../incident/state/repair-runs.js'
import { reportsOf } from '../../recovery/history/list-runs.js'
import { hasSalvageOnDisk, missingFoldersOf } from '../../recovery/read/missing-salvages.js'
import { type IncidentSummary, incidentSummaryOf } from '../../views/incident-summary.js'

/** The summary of an incident, with the reports and repair runs in these folders. `problems`: reports that cannot be read. */
export async function summaryIn(
  folders: { readonly reports: string; readonly seen: string },
  clusterId: string,
  progress: Progress,
  hasSalvage = hasSalvageOnDisk,
): Promise<{ readonly summary: IncidentSummary; readonly problems: readonly string[] }> {
  const { reports, problems } = await reportsOf(folders.reports, clusterId, (at) => isDuring(progress, at))
  const repairs = (await repairRunsOf(folders.seen, clusterId)).map((run) => ({
    at: run.startedAt,
    text: `Repair of ${run.path} on broker ${run.broker}, command ${run.step}: ${commandExitText(run)}.`,
  }))
  return {
    summary: incidentSummaryOf(progress, await missingFoldersOf(progress, hasSalvage), { reports, repairs }),
    problems,
  }
}
