import { commandExitText } from '../../hosts/run-command.js'
import { salvageFoldersIn } from '../../incident/ledger/ledger.js'
import { isDuring } from '../../incident/outcome/lifecycle.js'
import type { Progress } from '../../incident/state/progress.js'
import { repairRunsOf } from '../../incident/state/repair-runs.js'
import { errorText } from '../../lib/text/error-text.js'
import { reportsOf } from '../../recovery/history/list-runs.js'
import { hasSalvageOnDisk, missingFoldersOf } from '../../recovery/read/missing-salvages.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { type IncidentSummary, incidentSummaryOf } from '../../views/incident-summary.js'

const SALVAGES_ON_DISK = {
  has: hasSalvageOnDisk,
  filesIn: async (folder: string) => (await readManifest(folder)).files,
}

/**
 * Builds an incident's summary, with the reports and repair runs in these folders. `problems` names the reports and
 * manifests that cannot be read.
 */
export async function summaryIn(
  folders: { readonly reports: string; readonly seen: string },
  clusterId: string,
  progress: Progress,
  salvages = SALVAGES_ON_DISK,
  now = new Date(),
): Promise<{ readonly summary: IncidentSummary; readonly problems: readonly string[] }> {
  const { reports, problems } = await reportsOf(folders.reports, clusterId, (at) => isDuring(progress, at))
  const repairs = (await repairRunsOf(folders.seen, clusterId)).map((run) => ({
    at: run.startedAt,
    text: `Repair of ${run.path} on broker ${run.broker}, command ${run.step}: ${commandExitText(run)}.`,
  }))
  const missing = await missingFoldersOf(progress, salvages.has)
  const unreadable: string[] = []
  const filesIn = (folder: string) =>
    salvages.filesIn(folder).catch((error: unknown) => {
      unreadable.push(`the times of saved records are unknown: ${errorText(error)}`)
      return []
    })
  const saved = await Promise.all(salvageFoldersIn(progress).flatMap((one) => (missing.has(one) ? [] : filesIn(one))))
  return {
    summary: incidentSummaryOf(progress, missing, { reports, repairs, saved: saved.flat() }, now),
    problems: [...problems, ...unreadable],
  }
}
