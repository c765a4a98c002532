import { confirmedName } from '../../assessment/plan/election-policy.js'
import type { FoundJournal } from '../../election/journal/found.js'
import { planRestore } from '../../election/restore/plan-restore.js'
import {
  RESTORE_DEFAULTS,
  type RestoreOptions,
  type RestoreReport,
  restoreReplicaOrder,
} from '../../election/restore/restore.js'
import { restoreRefusal } from '../../election/restore/restore-refusal.js'
import { type RestoreWait, restoreWaitText } from '../../election/restore/wait-text.js'
import { systemClock } from '../../lib/clock.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { nextLines } from '../../views/command-line.js'
import type { Document } from '../../views/document.js'
import { documentText } from '../../views/render.js'
import { notRestoredView, restoredView, restorePreviewView } from '../../views/restore.js'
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
    const all = options.all === true
    const note = (view: Document): void => {
      for (const line of documentText(view, { width: output.stderrColumns, all })) output.note(line)
    }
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
      note(restorePreviewView(preview))
      await confirm(context, `restore ${number} ${confirmedName(name, snapshot.clusterId)}`, options.yes === true)
    }
    interruption.deferTo(output.note)
    // Also where nothing is to be sent: journals whose orders all stand as before are closed.
    const progress = startProgress(output)
    const report = await restoreReplicaOrder(
      cluster,
      journals,
      { journals: place, clock: systemClock },
      { ...settings, onWait: progress.waits },
    ).finally(progress.end)
    if (output.json) output.document(reportToJson(report))
    else if (journals.length === 0)
      output.text(['nothing to restore: no earlier run has left an assignment re-ordered'])
    else output.text(documentText(restoredView(report, all), { width: output.columns, all }))
    note(notRestoredView(report))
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

/** An interrupted run has kept no report that would name them. */
function salvagesOf(journals: readonly FoundJournal[], width: number | null): string[] {
  return journals.flatMap(({ contents }) =>
    contents?.salvage == null
      ? []
      : nextLines(
          {},
          {
            why: 'look at the records that the interrupted election truncated',
            words: ['salvage', 'show', contents.salvage],
          },
          width,
        ),
  )
}

/** docs/reference/json.md, "restore"; what is not known where it stands is among what is left. */
function reportToJson({ restored, inPlace, left, gone, unknown, notes }: RestoreReport) {
  return { restored, inPlace, left: [...left, ...unknown], gone, notes }
}
