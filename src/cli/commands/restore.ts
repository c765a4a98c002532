import { confirmedName } from '../../assessment/plan/election-policy.js'
import { restoredByToolText } from '../../election/apply/restore-guard.js'
import type { FoundJournal } from '../../election/journal/found.js'
import { planRestore, type RestorePreview } from '../../election/restore/plan-restore.js'
import {
  RESTORE_DEFAULTS,
  type RestoreOptions,
  type RestoreReport,
  restoreOrders,
} from '../../election/restore/restore.js'
import { restoreRefusal } from '../../election/restore/restore-refusal.js'
import { type RestoreWait, restoreWaitText } from '../../election/restore/wait-text.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { clusterHeading } from '../../views/text/cluster-heading.js'
import { columns } from '../../views/text/columns.js'
import type { ConnectionOptions } from '../../views/text/command-line.js'
import { nextLines } from '../../views/text/command-line.js'
import { examplesOf, listsEach, namesText } from '../../views/text/grouping.js'
import { counted, ids, numberText } from '../../views/text/words.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import { confirm } from '../process/confirm.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { Output } from '../process/output.js'
import { withCluster } from '../tasks/connected.js'
import { journalsToRestore } from '../tasks/journals.js'

export interface RestoreCommandOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly yes?: boolean
}

export const restore: CommandHandler<RestoreCommandOptions> = (context, options) =>
  withCluster(context, options, async ({ cluster, name, readOnly, requestTimeoutMs, journals: place }) => {
    const { output, interruption } = context
    const [journals, snapshot] = await interruption.whileReading(
      Promise.all([
        journalsToRestore(place),
        cluster.snapshot({ logDirs: false, elr: true, configs: true, quorum: true }),
      ]),
    )
    const settings: RestoreOptions = {
      clusterId: snapshot.clusterId,
      readOnly,
      requestTimeoutMs,
      ...RESTORE_DEFAULTS,
      topicConfigs: snapshot.topicConfigs,
    }
    const preview = await interruption.whileReading(planRestore(cluster, journals, systemClock, settings))
    const number = preview.toRestore.length
    if (number > 0) {
      const refusal = restoreRefusal(await interruption.whileReading(cluster.capabilities()), { readOnly })
      if (refusal !== null) throw new CliError(EXIT.refused, refusal)
      await interruption.whileReading(cluster.refuseMixedClusters())
      output.note(clusterHeading(snapshot, name, readOnly))
      for (const line of previewText(preview, output.stderrColumns, options.all === true)) output.note(line)
      await confirm(context, `restore ${number} ${confirmedName(name, snapshot.clusterId)}`, options.yes === true)
    }
    interruption.deferTo(output.note)
    // Also where nothing is to be sent: journals whose orders all stand as before are closed.
    const progress = startProgress(output)
    const report = await restoreOrders(
      cluster,
      journals,
      { journals: place, clock: systemClock },
      { ...settings, onWait: progress.waits },
    ).finally(progress.end)
    if (output.json) output.document(reportToJson(report))
    else output.text(summaryText(report, journals.length, options.all === true))
    for (const line of leftLines(report)) output.note(line)
    for (const line of salvagesOf(journals, output.stderrColumns)) output.note(line)
    return report.left.length + report.unknown.length === 0 && report.complete ? EXIT.done : EXIT.failed
  })

/** Restoring may have to wait for more than a minute for what an interrupted run sent last: no one is to think that it hangs. ms */
const SAY_EACH_MS = 5_000

function startProgress(output: Output): { readonly waits: (wait: RestoreWait) => void; readonly end: () => void } {
  const started = performance.now()
  let wait: RestoreWait | null = null
  const waiting = () => (wait === null ? null : restoreWaitText(wait, new Date()))
  const timer = setInterval(() => {
    output.note(waiting() ?? `Still restoring: ${Math.round((performance.now() - started) / 1000)} s so far.`)
  }, SAY_EACH_MS)
  return {
    waits(next) {
      wait = next
      const text = waiting()
      if (text !== null) output.note(text)
    },
    end: () => clearInterval(timer),
  }
}

function previewText({ toRestore }: RestorePreview, width: number | null, all: boolean): string[] {
  const shown = listsEach(toRestore.length, all) ? toRestore : examplesOf(toRestore)
  const rest = toRestore.length - shown.length
  const rows = columns(
    [{ title: 'PARTITION', mayCut: true }, { title: 'PRESENT ORDER' }, { title: 'TO BE RESTORED' }],
    shown.map((one) => [partitionName(one), ids(one.present), ids(one.original)]),
    width,
  )
  return rest === 0 ? rows : [...rows, `and ${counted(rest, 'more assignment')} (--all lists every one)`]
}

function summaryText(report: RestoreReport, journals: number, all: boolean): string[] {
  if (journals === 0) return ['nothing to restore: no earlier run has left an assignment re-ordered']
  return [
    ...(report.restored.length === 0 ? [] : [`restored: ${namesText(report.restored, all)}`]),
    `${counted(report.restored.length, 'assignment')} restored, ${numberText(report.inPlace.length)} as before already, ${numberText(report.left.length)} left, ${numberText(report.unknown.length)} unknown${report.gone.length === 0 ? '' : `, ${numberText(report.gone.length)} of topics that were deleted`}`,
  ]
}

/** An interrupted run has kept no report that would name them. */
function salvagesOf(journals: readonly FoundJournal[], width: number | null): string[] {
  return journals.flatMap(({ contents }) =>
    contents?.salvage == null
      ? []
      : nextLines(
          {},
          {
            why: 'look at the records that the interrupted election cut',
            words: ['salvage', 'show', contents.salvage],
          },
          width,
        ),
  )
}

function leftLines({ left, unknown, notes }: RestoreReport): string[] {
  return [
    ...left.map(
      (one) =>
        `${partitionName(one)}: left: ${one.reason}${one.reassignmentJson === null ? '' : `; ${restoredByToolText(one.reassignmentJson)}`}`,
    ),
    ...unknown.map((one) => `${partitionName(one)}: unknown: ${one.reason}; run it again`),
    ...notes.map((note) => `warning: ${note}`),
  ]
}

/** docs/commands.md, "restore"; what is not known where it stands is among what is left. */
function reportToJson({ restored, inPlace, left, gone, unknown, notes }: RestoreReport) {
  return { restored, inPlace, left: [...left, ...unknown], gone, notes }
}
