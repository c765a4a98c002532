import { resolve } from 'node:path'
import { hasNothingToRemember } from '../../incident/detectors/remembered.js'
import { serializeRememberedFacts } from '../../incident/detectors/seen-empty-file.js'
import { exportText, type IncidentExport } from '../../incident/files/export-file.js'
import { progressText } from '../../incident/files/progress-file.js'
import { seenPlacementsText } from '../../incident/files/seen-placements-file.js'
import { salvageFoldersIn } from '../../incident/ledger/ledger.js'
import { isDuring } from '../../incident/outcome/lifecycle.js'
import { repairRunsOf } from '../../incident/state/repair-runs.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import { checkNewFile, writeNewFile } from '../../lib/files/new-file.js'
import { counted } from '../../lib/text/wording.js'
import { interruptedText } from '../../recovery/history/interrupted-runs.js'
import { reportContents, runByThisUser } from '../../recovery/history/kept-run.js'
import { readHistory } from '../../recovery/history/read-history.js'
import { formatCommand } from '../../views/command-line.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import type { Output } from '../process/output.js'
import { type IncidentOptions, onlyCluster } from '../tasks/incident-cluster.js'
import { incidentStateFolder, journalsIn, localStores, ordersLeftOn } from '../tasks/journals.js'

/**
 * Writes a cluster's incident state and election reports to one file, so that a colleague can continue on another
 * machine. Saved records and the journals of elections are not included.
 */
export const incidentExport: CommandHandler<IncidentOptions> = async (context, options, [file = '']) => {
  const { output } = context
  await checkNewFile(file)
  const { clusterId } = await onlyCluster(context, options)
  const remembered = await localStores().memory.load(clusterId)
  const progress = await localStores().progress.load(clusterId)
  const placements = await localStores().directories.load(clusterId)
  const runs = await repairRunsOf(incidentStateFolder(), clusterId)
  if (hasNothingToRemember(remembered) && progress.id === null && placements.directories.length + runs.length === 0) {
    throw new CliError(EXIT.failed, `nothing is recorded of cluster ${clusterId} in ${incidentStateFolder()}`)
  }
  const history = await readHistory(stateFolders().reports, journalsIn())
  for (const { problem } of [...history.damaged, history]) if (problem !== null) output.note(`warning: ${problem}`)
  const isOfIncident = (run: { clusterId: string }, at: Date): boolean =>
    run.clusterId === clusterId && isDuring(progress, at)
  const reports = await readReports(output, [
    ...remembered.unreadDisks.flatMap(({ report }) => report ?? []),
    ...history.runs.flatMap((run) => (isOfIncident(run, run.endedAt) ? run.path : [])).reverse(),
  ])
  const exported: IncidentExport = {
    clusterId,
    exportedAt: new Date().toISOString(),
    by: runByThisUser(),
    seenEmpty: JSON.parse(serializeRememberedFacts(clusterId, remembered)),
    placements: JSON.parse(seenPlacementsText(clusterId, placements)),
    incident: JSON.parse(progressText(clusterId, progress)),
    // The arguments of a repair command may hold a secret.
    repairRuns: runs.map((run) => ({ ...run, startedAt: run.startedAt.toISOString(), argv: [] })),
    reports,
  }
  await writeNewFile(file, exportText(exported))
  const reordered = (await ordersLeftOn(journalsIn(), clusterId)).length
  if (reordered > 0) {
    const what = counted(reordered, 'reordered assignment')
    output.note(`warning: journals are not exported: run kafka-recovery restore on this machine for ${what}`)
  }
  for (const run of history.interrupted.filter((one) => isOfIncident(one, one.startedAt)))
    output.note(`warning: only this machine's history lists this election. ${interruptedText(run)}`)
  const folders = salvageFoldersIn(progress)
  if (output.json) {
    output.document({ file: resolve(file), clusterId, reports: reports.map(({ path }) => path), folders })
    return EXIT.done
  }
  output.text([
    `Exported cluster ${clusterId} to ${file}, with ${counted(reports.length, 'report')}.`,
    ...(folders.length === 0 ? [] : ['Saved records are not included. Your colleague needs them at the same path:']),
    ...folders.map((folder) => `  ${folder}`),
    'Your colleague continues with:',
    ...formatCommand({}, ['incident', 'import', file], output.columns),
  ])
  return EXIT.done
}

/** A report that is missing does not stop the export: the facts that name it still protect its disks. */
async function readReports(output: Output, paths: readonly string[]): Promise<IncidentExport['reports']> {
  const reports: IncidentExport['reports'] = []
  for (const path of new Set(paths)) {
    try {
      reports.push({ path, contents: await reportContents(path) })
    } catch (error) {
      output.note(`warning: a report is not included: ${messageOf(error)}`)
    }
  }
  return reports
}
