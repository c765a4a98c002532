import type { RecoveryPlan } from '../../recovery/planning/plan.js'
import type { PlannedRecovery } from '../../recovery/use-cases/plan-recovery.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../salvage/default-limits.js'
import type { SalvageReport } from '../../salvage/events.js'
import { planProduce } from '../../salvage/produce/produce-plan.js'
import { openSalvage } from '../../salvage/reading/open-salvage.js'
import { savedPartitions, surveyPartition } from '../../salvage/reading/saved-partition.js'
import { salvageTotals, savedText } from '../../salvage/report.js'
import { saveBeforeElection } from '../../salvage/save-before-election.js'
import { filesOf, savedEntries } from '../../salvage/show/read-saved.js'
import type { ShownEntry } from '../../salvage/show/shown-record.js'
import { cutsRecords } from '../../salvage/take/expected-salvage.js'
import type { CommandContext } from '../process/context.js'
import type { Connected } from '../tasks/connected.js'
import { saveWithProgress } from '../tasks/take-salvage.js'
import { plannedText } from '../text/produce-text.js'
import { recordsText } from '../text/records-text.js'

/** Records that the walk shows of a salvage. */
const SHOWN = 3

/** The demo's plan after its salvage; `report` is null where nothing is cut that a living replica holds. */
export async function saveInDemo(
  context: CommandContext,
  connected: Connected,
  { plan, snapshot }: PlannedRecovery,
  folder: string,
): Promise<{ readonly plan: RecoveryPlan; readonly report: SalvageReport | null }> {
  if (!cutsRecords(plan.partitions)) return { plan, report: null }
  const options = { maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND }
  return saveBeforeElection(plan, snapshot, {
    take: (cut) => saveWithProgress(context, connected, cut, folder, options),
    acceptsIncomplete: async () => false,
  })
}

/** What was saved, and its first records. */
export async function savedInDemo({ output }: CommandContext, report: SalvageReport): Promise<string[]> {
  return [savedText(salvageTotals(report)), ...recordsText(await firstSaved(report.folder), output.columns)]
}

/** After the election: what `salvage produce` would do with the salvage. */
export async function producibleInDemo(
  { interruption }: CommandContext,
  { cluster }: Connected,
  { folder }: SalvageReport,
): Promise<string[]> {
  const { clusterId } = (await openSalvage(folder)).manifest
  const choice = { to: null, includeUncommitted: false, includeDeleted: false }
  const plan = await interruption.whileReading(planProduce(cluster, clusterId, [folder], choice))
  return plannedText(plan, { all: false })
}

async function firstSaved(folder: string): Promise<ShownEntry[]> {
  const salvage = await openSalvage(folder)
  for (const partition of savedPartitions(salvage.manifest, {})) {
    // Positions of consumer groups say less to a reader than records of an application.
    if (partition.topic.startsWith('__')) continue
    const transactions = await surveyPartition(salvage, partition)
    for (const file of filesOf(partition, {})) {
      for await (const entries of savedEntries(salvage, file, {}, transactions)) return [...entries].slice(0, SHOWN)
    }
  }
  return []
}
