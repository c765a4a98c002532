import { unendedTransactions } from '../../assessment/consumers/hanging-transactions.js'
import { openTransactionLines } from '../../assessment/consumers/impact-lines.js'
import { confirmedName } from '../../assessment/plan/election-policy.js'
import { deletedRangesOf } from '../../incident/ledger/deletions.js'
import { NO_PROGRESS } from '../../incident/state/progress.js'
import { systemClock } from '../../lib/clock.js'
import { readOnlyText } from '../../lib/text/wording.js'
import { replayStep } from '../../recovery/drive/named/cluster-steps.js'
import { costsNewerValues, leftWrong } from '../../salvage/produce/findings.js'
import { findingsIn, type ProduceReport } from '../../salvage/produce/produce.js'
import { type ProducePlan, planProduce } from '../../salvage/produce/produce-plan.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { failuresIn, findingsText, pendingReplay, plannedText, producedText } from '../../views/produce-text.js'
import { documentText } from '../../views/render.js'
import { producePlanToJson, produceReportToJson } from '../json/produce-json.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { noteReported } from '../process/notes.js'
import type { Output } from '../process/output.js'
import { type Connected, withCluster } from '../tasks/connected.js'
import { takeStep } from '../tasks/driving.js'
import { localStores } from '../tasks/journals.js'
import { knownSalvages, noteSalvage } from '../tasks/known-salvages.js'
import { savedSelectionOf } from '../tasks/named-partitions.js'

export interface SalvageProduceOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
  readonly to?: string
  readonly newCluster?: boolean
  readonly includeUncommitted?: boolean
  readonly includeDeleted?: boolean
  readonly replayRate?: number
  readonly dryRun?: boolean
  readonly yes?: boolean
}

/** Replays the saved records, after a confirmation. */
export const salvageProduce: CommandHandler<SalvageProduceOptions> = (context, given, folders) =>
  produce(context, { ...given, ...savedSelectionOf(given) }, folders)

const produce: CommandHandler<SalvageProduceOptions> = (context, options, folders) =>
  withCluster(context, options, async (connected) => {
    const { output, interruption } = context
    const { cluster, name, readOnly } = connected
    const isDryRun = options.dryRun === true
    // The driver would refuse this too, but only after the comparison, which can take minutes.
    if (readOnly && !isDryRun) throw new CliError(EXIT.refused, readOnlyText('nothing is replayed'))
    const snapshot = await interruption.whileReading(
      cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false }),
    )
    const progress = await localStores()
      .progress.load(snapshot.clusterId)
      .catch((error: unknown) => {
        output.note(`warning: records that another replica had deleted may be replayed: ${messageOf(error)}`)
        return NO_PROGRESS
      })
    const startedAt = performance.now()
    const plan = await withProgressLines(
      output,
      () => `Still checking what was saved: ${Math.round((performance.now() - startedAt) / 1000)} s so far.`,
      interruption.whileReading(
        planProduce(
          cluster,
          snapshot.clusterId,
          folders,
          {
            ...options,
            to: options.to ?? null,
            includeUncommitted: options.includeUncommitted === true,
            includeDeleted: options.includeDeleted === true,
          },
          { knownSalvages, deletedIn: (partition) => deletedRangesOf(progress, partition) },
        ),
      ),
    )
    const lines = [clusterHeading(snapshot, name, readOnly), ...plannedText(plan, { all: options.all === true })]
    const noteHanging = async (): Promise<void> => {
      for (const line of await unreadableText(connected, plan, options.all === true)) output.note(line)
    }
    for (const problem of plan.problems)
      output.note(`warning: another salvage of these partitions is ignored: ${problem}`)
    if (isDryRun) {
      if (output.json) output.document(producePlanToJson(plan))
      else output.text(lines)
      await noteHanging()
      return EXIT.done
    }
    const maySend = plan.routes.some(({ history }) => history !== null)
    const ports = { ...connected, ...localStores(), clock: systemClock }
    const step = replayStep(ports, plan, confirmedName(name, snapshot.clusterId))
    if (maySend) for (const line of lines) output.note(line)
    const report = await takeStep(context, step, { ...options, readOnly })
    for (const { salvage, isNamed } of plan.folders) {
      if (isNamed) await noteSalvage(output, salvage.manifest.clusterId, salvage.folder)
    }
    const previewed = new Set(maySend ? lines : [])
    for (const line of findingsText(findingsIn(plan, report), options.all === true)) {
      if (!previewed.has(line)) output.note(line)
    }
    await noteHanging()
    return showProduced(context, plan, report, options)
  })

/**
 * Warns of open transactions. If an election truncated a transaction's end marker, read_committed consumers get none of
 * the records after it.
 */
async function unreadableText(
  { cluster, tools }: Connected,
  { routes, finished }: ProducePlan,
  all: boolean,
): Promise<string[]> {
  // This check is only advice, so its failure must not fail the replay.
  const { hanging } = await unendedTransactions(
    cluster,
    [...routes, ...finished].map(({ to }) => to),
  ).catch(() => ({ hanging: [] }))
  if (hanging.length === 0) return []
  return [
    'warning: read_committed consumers do not get what comes after an open transaction, the replayed records included:',
    ...openTransactionLines(hanging, all, tools),
  ]
}

/** The interval of progress lines, so that a long check does not appear to hang. */
const PROGRESS_INTERVAL_MS = 5_000

function withProgressLines<T>(output: Output, line: () => string, work: Promise<T>): Promise<T> {
  const timer = setInterval(() => output.note(line()), PROGRESS_INTERVAL_MS)
  return work.finally(() => clearInterval(timer))
}

function showProduced(
  { output }: CommandContext,
  plan: ProducePlan,
  report: ProduceReport,
  options: SalvageProduceOptions,
): number {
  const failures = failuresIn(report)
  noteReported(output, failures, options.all === true)
  const pending = documentText(pendingReplay(plan, options), { width: output.columns, all: true })
  if (output.json) output.document(produceReportToJson(plan, report))
  else output.text([...producedText(plan, report), ...pending])
  return failures.length === 0 && !costsNewerValues(leftWrong(findingsIn(plan, report))) ? EXIT.done : EXIT.failed
}
