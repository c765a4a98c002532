import { hostname } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { looksLikeInspection, parseInspection } from '../../disks/inspection/inspection.js'
import { contradictedDeclarationAlarms } from '../../incident/detectors/declarations.js'
import type { RememberedFacts } from '../../incident/detectors/remembered.js'
import { parseRememberedFacts } from '../../incident/detectors/seen-empty-file.js'
import { type IncidentExport, parseExport } from '../../incident/files/export-file.js'
import { progressOf } from '../../incident/files/progress-file.js'
import { seenPlacementsOf } from '../../incident/files/seen-placements-file.js'
import { loadIncident, record } from '../../incident/incident-stores.js'
import { salvageFoldersIn } from '../../incident/ledger/ledger.js'
import type { Incident, Progress } from '../../incident/state/progress.js'
import { addRepairRuns, type RunRecord, runRecordOf } from '../../incident/state/repair-runs.js'
import type { SeenCluster } from '../../incident/state/seen-placements.js'
import { isEarlier } from '../../incident/updates/merge.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import { readInputFile } from '../../lib/files/input-file.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { inputName } from '../../lib/standard-input.js'
import { utcText } from '../../lib/text/wording.js'
import { importReport } from '../../recovery/history/kept-run.js'
import { hasSalvageOnDisk, missingAmong } from '../../recovery/read/missing-salvages.js'
import { nextLines } from '../../views/command-line.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { importInspection } from '../tasks/import-inspection.js'
import { type Candidates, candidateClusters, type IncidentOptions } from '../tasks/incident-cluster.js'
import { incidentStateFolder, localStores } from '../tasks/journals.js'

interface Parts {
  readonly remembered: RememberedFacts
  readonly progress: Progress
  readonly placements: SeenCluster
  readonly runs: readonly RunRecord[]
}

/**
 * Matches the summary that `inspect` prints, which may be given by mistake. No line of a JSON file begins like this.
 */
const INSPECT_SUMMARY = /^\s*Cluster \S+, read on /m

/** Adds a file from `incident export` or from `inspect` to this machine's incident state. */
export const incidentImport: CommandHandler<IncidentOptions> = async (context, options, [path = '']) => {
  const file = inputName(path)
  const { output } = context
  const bytes = await readInputFile(path)
  if (looksLikeInspection(bytes)) return importInspection(context, options, parseInspection(bytes, file), file)
  if (INSPECT_SUMMARY.test(Buffer.from(bytes.subarray(0, 4096)).toString())) {
    throw new InputFileError(
      `${file}: is the summary that inspect prints: run inspect with --output FILE, and import that file`,
    )
  }
  const exported = parseExport(bytes, file)
  const { clusterId, exportedAt, by } = exported
  const parts = partsOf(exported, file)
  const candidates = await candidateClusters(context, options)
  checkCluster(file, clusterId, parts, candidates)
  const { changed, remembered } = await merge(exported, parts, candidates.servers)
  // Load the state again, because loading migrates the reports of an export from an earlier release into it.
  const progress = await localStores().progress.load(clusterId)
  const folders = salvageFoldersIn(progress)
  const missingFolders = await missingAmong(folders, hasSalvageOnDisk)
  const warnings = [
    ...contradictedDeclarationAlarms(remembered.declarations).map(({ text }) => text),
    ...(isEarlier(parts.progress, progress) ? ['The file is of an earlier incident; its timeline was left out.'] : []),
    ...missingFolders.map((folder) => `The salvage ${folder} is not on this machine. Copy it to the same path.`),
  ]
  for (const warning of warnings) output.note(`warning: ${warning}`)
  if (output.json) {
    output.document({ clusterId, exportedAt, by, changed, missingFolders, warnings })
    return EXIT.done
  }
  const origin = `exported by ${by.user ?? 'an unknown user'} on ${by.host} at ${utcText(new Date(exportedAt))}`
  output.text([
    changed ? `Imported cluster ${clusterId}, ${origin}.` : `Nothing new: all of ${file} is recorded here already.`,
    ...(candidates.servers.length === 0
      ? ['Next, run kafka-recovery status with the connection options of this cluster.']
      : nextLines(options, { why: 'see what to do', words: ['status'] }, output.columns)),
  ])
  return EXIT.done
}

/** The checksum has matched, so a part that cannot be parsed was written by a newer version. */
function partsOf({ clusterId, seenEmpty, incident, placements, repairRuns }: IncidentExport, file: string): Parts {
  const bytesOf = (part: unknown): Uint8Array => Buffer.from(JSON.stringify(part))
  const facts = parseRememberedFacts(bytesOf(seenEmpty), file)
  const record = progressOf(bytesOf(incident))
  const seen = seenPlacementsOf(bytesOf(placements), clusterId)
  const runs = repairRuns.flatMap((run) => runRecordOf(run) ?? [])
  if (facts?.clusterId !== clusterId || record?.clusterId !== clusterId || !seen || runs.length < repairRuns.length) {
    throw new InputFileError(`${file}: has a part that this version cannot read; import it with a newer kafka-recovery`)
  }
  return { remembered: facts.remembered, progress: record.value, placements: seen, runs }
}

function checkCluster(file: string, clusterId: string, parts: Parts, { clusterIds, servers }: Candidates): void {
  if (clusterIds.includes(clusterId)) return
  const refuse = (why: string): CliError =>
    new CliError(EXIT.refused, `${file}: is of cluster ${clusterId}, ${why}; nothing was imported`)
  if (clusterIds.length > 0) {
    throw refuse(
      `not of ${clusterIds.join(' or ')} (to import it as a separate cluster, give only --cluster ${clusterId})`,
    )
  }
  const named = [...parts.remembered.servers, ...parts.progress.servers]
  if (servers.length > 0 && !servers.some((server) => named.includes(server))) {
    throw refuse(`which was never seen at these servers (if they are its own, add --cluster ${clusterId})`)
  }
}

/** Merges the export into the local incident state. An interrupted import can safely be repeated. */
async function merge(
  { clusterId, reports, by }: IncidentExport,
  parts: Parts,
  servers: readonly string[],
): Promise<Incident & { readonly changed: boolean }> {
  const stores = localStores()
  // A damaged local file stops the import before it has written anything.
  const before = { ...(await loadIncident(stores, clusterId)), directories: await stores.directories.load(clusterId) }
  let changed = false
  const paths = new Map<string, string>()
  for (const report of reports) {
    const { path, isNew } = await importReport(stateFolders().reports, report)
    paths.set(report.path, path)
    changed ||= isNew
  }
  const facts = onThisMachine(parts.remembered, paths, by.host === hostname())
  const withServers = <T extends RememberedFacts | Progress>(part: T): T => ({
    ...part,
    servers: [...new Set([...part.servers, ...servers])].sort(),
  })
  const incident = {
    remembered: withServers(facts),
    progress: withServers(parts.progress),
    directories: parts.placements,
  }
  const after = await record(stores, clusterId, { type: 'imported', incident, at: new Date() })
  const addedRuns = await addRepairRuns(incidentStateFolder(), clusterId, parts.runs)
  return { ...after, changed: changed || addedRuns > 0 || !isDeepStrictEqual(before, after) }
}

/**
 * Points the facts at the local copies of their reports. Mount paths from another host are dropped, so that the program
 * asks for them again.
 */
function onThisMachine(
  remembered: RememberedFacts,
  reports: ReadonlyMap<string, string>,
  isSameHost: boolean,
): RememberedFacts {
  const { unreadDisks, declarations = [] } = remembered
  return {
    ...remembered,
    unreadDisks: unreadDisks.map((disk) => ({ ...disk, report: reports.get(disk.report ?? '') ?? disk.report })),
    declarations: isSameHost
      ? declarations
      : declarations.map(({ mountAsked: _, ...rest }) => ({ ...rest, mounts: [] })),
  }
}
