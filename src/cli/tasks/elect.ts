import { impactLines } from '../../assessment/consumers/impact-lines.js'
import type { Planned } from '../../assessment/plan-of.js'
import type { RecoveryReport } from '../../election/apply/outcome.js'
import { exitCodeOf } from '../../election/apply/report.js'
import { reportToJson } from '../../election/files/report-json.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { electionStep } from '../../recovery/drive/named/cluster-steps.js'
import { takeNamedStep } from '../../recovery/drive/named/named-step.js'
import type { ElectionJob } from '../../recovery/drive/perform/election.js'
import { salvageFolderOf } from '../../recovery/drive/ports/performing.js'
import { type ConsumersRead, impactAfterElection } from '../../recovery/read/read-consumer-impact.js'
import { planFolderPath } from '../../salvage/folder/plan-folder.js'
import { salvageToJson } from '../../salvage/report.js'
import { documentText } from '../../views/render.js'
import { failuresOf, reportView } from '../../views/report.js'
import { savedBefore } from '../../views/taken-text.js'
import { withResetCommands } from '../json/consumers-json.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { SalvageBeforeOption } from '../options/salvage.js'
import type { CommandContext } from '../process/context.js'
import { CliError, InterruptedError } from '../process/exit.js'
import { noteFailures } from '../process/notes.js'
import { electionDialog } from './confirm-election.js'
import type { Connected } from './connected.js'
import { drivePortsOf, ownFolders } from './driving.js'
import { assessmentFor } from './incident-ports.js'
import { type OperatorOptions, withOperator } from './operator.js'

export type ElectionOptions = RecoveryOptions & SalvageBeforeOption & Pick<OperatorOptions, 'yes' | 'all'>

/** What a command adds to the election of its plan. `terms` are the plan's risks, and which of them are accepted. */
export interface ElectionExtras extends Pick<ElectionJob, 'terms'> {
  /** Lines to print above the questions. */
  readonly opening?: readonly string[]
  /** Extra keys for the JSON document. */
  readonly beside?: object
  /** The consumer groups of the partitions, as they were read before the election. */
  readonly consumers?: ConsumersRead | undefined
}

/**
 * Where the records that a plan truncates are saved, or null if the operator has opted out. The default folder depends
 * only on the plan, so that a second run of a plan file continues an interrupted save.
 */
function savingFor(
  { plan, assessment }: Pick<Planned, 'plan' | 'assessment'>,
  { salvage, noSalvage, readFailingBroker: readAnyway }: SalvageBeforeOption,
): ElectionJob['saving'] {
  if (noSalvage === true) return null
  if (salvage !== undefined) return { folder: salvage, isNamed: true, readAnyway }
  const parent = salvageFolderOf(assessment, { folders: ownFolders() })
  return { folder: planFolderPath(parent, plan.planId, plan.createdAt), readAnyway }
}

/** Elects a plan as the options say, and prints the result: failures on stderr, the report on stdout. */
export async function electPlan(
  context: CommandContext,
  connected: Connected,
  planned: Planned,
  options: ElectionOptions,
  { opening = [], beside = {}, consumers, ...given }: ElectionExtras,
): Promise<{ readonly exit: number; readonly report: RecoveryReport }> {
  const { output } = context
  const { recoveryDurationMs, all = false } = options
  const election: ElectionJob = {
    ...planned,
    ...given,
    method: options.electionMethod,
    saving: savingFor(planned, options),
    attempts: options.recoveryElectionAttempts,
    recoveryDurationMs,
    timeLimitMs: options.timeLimitMs,
    read: () => assessmentFor(connected, { durationMs: recoveryDurationMs, previous: planned.assessment }),
  }
  const confirm = electionDialog(context, connected, election, { ...options, opening, assessment: planned.assessment })
  // The driver performs the election as a step that this command has built. In the result, `salvage` describes the
  // saved records, and `saved` says where the report was written.
  const { plan, report, salvage, saved, problems } = await beforeElection(
    withOperator(context, options, (operator) =>
      takeNamedStep(electionStep(drivePortsOf(connected, options), election), connected, { ...operator, confirm }),
    ),
  )
  // A person who was asked has just read why the plan skips partitions.
  const wasAsked = options.yes !== true && planned.plan.partitions.length > 0
  const explained = new Set(wasAsked ? plan.skipped.map(partitionName) : [])
  const failures = failuresOf(report).filter((failure) => !explained.has(partitionName(failure)))
  noteFailures(output, report, all, connected.connection, failures)
  if (saved !== null && 'path' in saved) output.note(`report: ${saved.path}`)
  for (const problem of problems) output.note(`warning: ${problem}`)
  const impact = consumers && (await impactAfterElection(connected.cluster, consumers, plan.partitions, report))
  const whereSaved = salvage ? savedBefore(salvage, connected.connection) : []
  if (output.json) {
    for (const line of documentText(whereSaved, { width: output.stderrColumns, all })) output.note(line)
    output.document({
      ...reportToJson(report),
      ...beside,
      ...(salvage && { salvage: salvageToJson(salvage) }),
      ...(impact && { consumers: withResetCommands(impact, connected.tools) }),
    })
  } else {
    // A script gets the failure reasons on stderr alone. The saved records are described below, with their commands.
    const view = reportView({ report, plan, salvage: null }, all, output.columns === null ? [] : failures)
    output.text([
      ...documentText(view, { width: output.columns, all }),
      ...(impact ? impactLines(impact, all, connected.tools) : []),
      ...documentText(whereSaved, { width: output.columns, all }),
    ])
  }
  return { exit: exitCodeOf(report), report }
}

/** If a signal interrupts the work before the first write, the error says that nothing was elected. */
function beforeElection<T>(work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    if (!(error instanceof InterruptedError)) throw error
    throw new CliError(error.exit, `${error.message} before the election: nothing was elected`)
  })
}
