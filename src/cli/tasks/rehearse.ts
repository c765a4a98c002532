import { admittedPlan } from '../../assessment/plan/election-policy.js'
import type { Planned } from '../../assessment/plan-of.js'
import { exitCodeOf } from '../../election/apply/report.js'
import { rehearse } from '../../recovery/rehearsal/rehearse.js'
import type { Change } from '../../recovery/rehearsal/what-if/change.js'
import { termsView } from '../../views/plan.js'
import { changeView, ON_A_COPY, rehearsalView } from '../../views/rehearsal.js'
import { documentText } from '../../views/render.js'
import { failuresOf } from '../../views/report.js'
import { rehearsalToJson } from '../json/rehearsal-json.js'
import type { RecoveryOptions } from '../options/recovery.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { noteReported } from '../process/notes.js'
import type { Terms } from './confirm-election.js'
import type { Connected } from './connected.js'
import { refuseElection } from './elect.js'
import { startProgress } from './progress.js'

/**
 * Applies what `elect` would apply, once all that it wants is acknowledged, to a simulated copy of the cluster, and prints what came of it. Sends nothing that
 * writes to the real cluster, and keeps neither journal nor report. Exit as `elect`; 1 also where something differs from the plan.
 */
export async function rehearseAndReport(
  context: CommandContext,
  connected: Connected,
  planned: Planned,
  terms: Terms,
  options: RecoveryOptions & { readonly all?: boolean; readonly then?: readonly Change[] },
): Promise<number> {
  const { output, interruption } = context
  const changes = options.then ?? []
  const known = new Set(planned.snapshot.brokers.map(({ id }) => id))
  const stranger = changes.find(({ broker }) => !known.has(broker))
  if (stranger !== undefined) throw new CliError(EXIT.usage, `--then: the cluster has no broker ${stranger.broker}`)
  // What would refuse the election refuses its rehearsal; that this session only reads does not.
  await refuseElection(planned, { ...connected, readOnly: false }, options)
  const plan = admittedPlan(planned.plan, { refused: terms.refused, wanted: [] }, () => true)
  const progress = startProgress(output)
  const rehearsal = await interruption
    .whileReading(
      rehearse(connected.cluster, plan, {
        context: planned.context,
        mode: planned.capabilities.mode,
        electionAttempts: options.recoveryElectionAttempts,
        durationMs: options.recoveryDurationMs,
        changes,
        onReading: progress.readingLogs,
      }),
    )
    .finally(progress.stop)
  const { report, partitions } = rehearsal
  const all = options.all === true
  noteReported(output, failuresOf(report), all, !output.json)
  if (output.json) output.document(rehearsalToJson(rehearsal))
  else {
    const view = [
      { sentence: ON_A_COPY },
      ...rehearsalView(rehearsal, plan, all, output.columns === null ? [] : failuresOf(report)),
      ...termsView(terms),
      ...rehearsal.changes.flatMap((result) => {
        const { broker } = result.change
        return changeView(result, all, {
          stop: `--then "stop ${broker}"`,
          startKilled: `--then "start ${broker} killed"`,
        })
      }),
      { sentence: 'DRY RUN finished: nothing was elected on the real cluster.' },
    ]
    output.text(documentText(view, { width: output.columns, all }))
  }
  const asPredicted = partitions.every(({ differences }) => differences.length === 0)
  return asPredicted ? exitCodeOf(report) : EXIT.failed
}
