import { stateFolders } from '../../kafka/config/state-folder.js'
import { section } from '../../views/document.js'
import type { IncidentSummary } from '../../views/incident-summary.js'
import { summaryDocument } from '../../views/incident-summary-parts.js'
import { replayOffers } from '../../views/outcome.js'
import { programOn } from '../../views/program.js'
import { documentMarkdown, documentText } from '../../views/render.js'
import { outcomeToJson, timesToJson } from '../json/outcome-json.js'
import { withServers } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { type IncidentOptions, onlyCluster } from '../tasks/incident-cluster.js'
import { incidentStateFolder, localStores } from '../tasks/journals.js'
import { summaryIn } from '../tasks/read-summary.js'

interface ShowOptions extends IncidentOptions {
  readonly markdown?: boolean
}

export const incidentShow: CommandHandler<ShowOptions> = async (context, options) => {
  const { output } = context
  const { clusterId } = await onlyCluster(context, options)
  const progress = await localStores().progress.load(clusterId)
  if (progress.id === null) {
    throw new CliError(
      EXIT.failed,
      `no incident of cluster ${clusterId} is recorded; kafka-recovery history lists elections`,
    )
  }
  const { summary, problems } = await summaryIn(
    { reports: stateFolders().reports, seen: incidentStateFolder() },
    clusterId,
    progress,
  )
  for (const problem of problems) output.note(`warning: ${problem}`)
  if (output.json) {
    output.document(summaryToJson(clusterId, summary))
  } else {
    output.note('This summary is from the last reading. If the cluster has changed since, run "status" first.')
    const program = programOn(withServers(options, progress.servers))
    const replays = replayOffers([...summary.earlier, summary], summary.missingFolders).flatMap(({ title, words }) => [
      { sentence: title },
      { command: program(words) },
    ])
    const document = [
      ...summaryDocument(clusterId, summary, options.markdown === true),
      ...section('Optional', replays),
    ]
    const page = { width: output.columns, all: true }
    output.text(options.markdown === true ? documentMarkdown(document) : documentText(document, page))
  }
  return EXIT.done
}

function summaryToJson(
  clusterId: string,
  { startedAt, knownSince, finishedAt, kind, earlier, timeline, totals, folders, ...times }: IncidentSummary,
): object {
  const { partitions, ...sums } = totals
  return {
    clusterId,
    startedAt: startedAt?.toISOString() ?? null,
    knownSince: knownSince?.toISOString() ?? null,
    finishedAt: finishedAt?.toISOString() ?? null,
    outcome: kind,
    totals: sums,
    partitions,
    folders,
    ...timesToJson(times),
    earlier: earlier.map(outcomeToJson),
    timeline: timeline.map(({ remark: _, ...entry }) => ({ ...entry, at: entry.at.toISOString() })),
  }
}
