import type { Account } from '../../views/account.js'
import { incidentSummary } from '../../views/account-parts.js'
import { documentMarkdown, documentText } from '../../views/render.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { type IncidentOptions, onlyCluster } from '../tasks/incident-cluster.js'
import { localStores } from '../tasks/journals.js'
import { readAccount } from '../tasks/read-account.js'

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
  const account = await readAccount(output, clusterId, progress)
  if (output.json) {
    output.document(accountToJson(clusterId, account))
  } else {
    const summary = incidentSummary(clusterId, account)
    const page = { width: output.columns, all: true }
    output.text(options.markdown === true ? documentMarkdown(summary) : documentText(summary, page))
  }
  return EXIT.done
}

function accountToJson(clusterId: string, { startedAt, finishedAt, timeline, totals, folders }: Account): object {
  const { partitions, ...sums } = totals
  return {
    clusterId,
    startedAt: startedAt?.toISOString() ?? null,
    finishedAt: finishedAt?.toISOString() ?? null,
    totals: sums,
    partitions,
    folders,
    timeline: timeline.map(({ remark: _, ...entry }) => ({ ...entry, at: entry.at.toISOString() })),
  }
}
