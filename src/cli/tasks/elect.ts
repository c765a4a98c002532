import { impactLines } from '../../assessment/consumers/impact-lines.js'
import { electionRefusal } from '../../assessment/plan/election-refusal.js'
import type { Planned } from '../../assessment/plan-of.js'
import { runPlan } from '../../election/apply/apply-plan.js'
import type { RecoveryReport } from '../../election/apply/outcome.js'
import { exitCodeOf } from '../../election/apply/report.js'
import { reportToJson } from '../../election/files/report-json.js'
import type { FoundJournal } from '../../election/journal/found.js'
import { applyNotingDisks } from '../../incident/detectors/unread-disks-memory.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { type ConsumersRead, impactAfterElection } from '../../recovery/use-cases/read-consumer-impact.js'
import type { SalvageReport } from '../../salvage/events.js'
import { salvageToJson } from '../../salvage/report.js'
import { failuresOf, noteFailures, reportText } from '../../views/text/report-text.js'
import { withResetCommands } from '../json/consumers-json.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { Connected } from './connected.js'
import { unfinishedOf } from './journals.js'
import { keepReport } from './keep-report.js'
import { startProgress } from './progress.js'

/**
 * What no election may begin with; found before anyone is asked to confirm one.
 * @param whileDown the broker under repair, which has to be down; null: none
 */
export async function refuseElection(
  { snapshot, capabilities, plan }: Planned,
  { cluster, readOnly, journals }: Connected,
  { electionMethod: method }: Pick<RecoveryOptions, 'electionMethod'>,
  whileDown: number | null = null,
): Promise<void> {
  const refuse = (unfinished: readonly FoundJournal[]) => {
    const refusal = electionRefusal(snapshot, capabilities, { readOnly, method, unfinished, whileDown })
    if (refusal !== null) throw new CliError(refusal.reason === 'noQuorum' ? EXIT.failed : EXIT.refused, refusal.text)
  }
  if (plan.partitions.length > 0) {
    // What needs no more reading comes first.
    refuse([])
    await cluster.refuseMixedClusters()
  }
  // Also where all have a leader by now: a run that was interrupted may have elected them, and has assignments to restore.
  const unfinished = await unfinishedOf(journals, snapshot.clusterId)
  if (plan.partitions.length + unfinished.length > 0) refuse(unfinished)
}

/** Applies a plan with progress on stderr. A signal ends it after the batch in progress. */
async function electWithProgress(
  { output, interruption }: CommandContext,
  { cluster, readOnly, requestTimeoutMs, journals }: Connected,
  { plan, context, capabilities }: Planned,
  options: RecoveryOptions,
  salvage: SalvageReport | null,
): Promise<RecoveryReport> {
  const progress = startProgress(output)
  interruption.deferTo(progress.note)
  const applied = {
    context,
    mode: capabilities.mode,
    readOnly,
    electionAttempts: options.recoveryElectionAttempts,
    recoveryDurationMs: options.recoveryDurationMs,
    requestTimeoutMs,
    timeLimitMs: options.timeLimitMs ?? null,
    salvageFolder: salvage?.folder ?? null,
    stop: interruption.signal,
  }
  try {
    return await runPlan(cluster, plan, { journals, clock: systemClock }, applied, progress.event)
  } finally {
    progress.stop()
  }
}

/** Applies a plan, keeps the report and prints the result: failures on stderr, the report on stdout. Returns the exit code that follows from it. */
export async function electAndReport(
  context: CommandContext,
  connected: Connected,
  planned: Planned,
  options: RecoveryOptions,
  {
    all,
    nextSteps,
    salvage = null,
    beside = {},
    consumers = null,
    wasPreviewed = false,
  }: {
    readonly all: boolean
    /** Lines for below the report. */
    readonly nextSteps: (report: RecoveryReport) => readonly string[]
    /** What was saved before; null: nothing was. */
    readonly salvage?: SalvageReport | null
    /** What else belongs into the document. */
    readonly beside?: object
    /** What was read before the election of those who read its partitions; null: it is not asked for. */
    readonly consumers?: ConsumersRead | null
    /** The operator has just read why the plan skips partitions. */
    readonly wasPreviewed?: boolean
  },
): Promise<number> {
  const { output } = context
  const report = await applyNotingDisks(connected.memory, planned.plan, () =>
    electWithProgress(context, connected, planned, options, salvage),
  )
  const explained = new Set(wasPreviewed ? planned.plan.skipped.map(partitionName) : [])
  const failures = failuresOf(report).filter((failure) => !explained.has(partitionName(failure)))
  noteFailures(output, report, all, connected.connection, failures)
  const clusterName = connected.reportName
  await keepReport(output, connected.memory, { clusterName, report, plan: planned.plan, salvage })
  const impact =
    consumers === null ? null : await impactAfterElection(connected.cluster, consumers, planned.plan.partitions, report)
  if (output.json) {
    output.document({
      ...reportToJson(report),
      ...beside,
      ...(salvage === null ? {} : { salvage: salvageToJson(salvage) }),
      ...(impact === null ? {} : { consumers: withResetCommands(impact, connected.tools) }),
    })
  } else {
    output.text([
      ...reportText(report, planned.plan, { width: output.columns, all }, failures),
      ...(impact === null ? [] : impactLines(impact, all, connected.tools)),
      ...nextSteps(report),
    ])
  }
  return exitCodeOf(report)
}
