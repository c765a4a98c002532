import { confirmedName } from '../../assessment/plan/election-policy.js'
import type { FoundJournal } from '../../election/journal/found.js'
import { planRestore } from '../../election/restore/plan-restore.js'
import { RESTORE_DEFAULTS, type RestoreOptions, type RestoreReport } from '../../election/restore/restore.js'
import { type RestoreWait, restoreWaitText } from '../../election/restore/wait-text.js'
import { systemClock } from '../../lib/clock.js'
import { restoreStep } from '../../recovery/drive/named/cluster-steps.js'
import { confirmNamedStep } from '../../recovery/drive/named/named-step.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { nextLines } from '../../views/command-line.js'
import type { Document } from '../../views/document.js'
import { documentText } from '../../views/render.js'
import { notRestoredView, restoredView, restorePreviewView } from '../../views/restore.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import type { Output } from '../process/output.js'
import { withCluster } from '../tasks/connected.js'
import { journalsToRestore } from '../tasks/journals.js'
import { withOperator } from '../tasks/operator.js'

export interface RestoreCommandOptions extends ConnectionOptions, JsonOption, AllOption {
  readonly yes?: boolean
}

/** Restores the original order of replicas, which an interrupted election has changed and noted in its journal. */
export const restore: CommandHandler<RestoreCommandOptions> = (context, options) =>
  withCluster(context, options, async ({ cluster, name, readOnly, requestTimeoutMs, journals: place }) => {
    const { output, interruption } = context
    const all = options.all === true
    const page = { width: output.stderrColumns, all }
    const note = (view: Document): void => {
      for (const line of documentText(view, page)) output.note(line)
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
    let progress: ReturnType<typeof startProgress> | undefined
    const step = restoreStep({ cluster, journals: place, clock: systemClock }, journals, {
      ...settings,
      onWait: (wait) => progress?.waits(wait),
      toRestore: preview.toRestore.length,
      clusterName: confirmedName(name, snapshot.clusterId),
    })
    const shown = [clusterHeading(snapshot, name, readOnly), ...documentText(restorePreviewView(preview), page)]
    const report = await withOperator(context, { ...options, preview: shown }, async (operator) => {
      const perform = await confirmNamedStep(step, { readOnly }, operator)
      progress = startProgress(output)
      return perform().finally(progress.end)
    })
    if (output.json) output.document(reportToJson(report))
    else if (journals.length === 0)
      output.text(['nothing to restore: no earlier run has left an assignment re-ordered'])
    else output.text(documentText(restoredView(report, all), { width: output.columns, all }))
    note(notRestoredView(report))
    for (const line of salvagesOf(journals, output.stderrColumns)) output.note(line)
    return report.left.length + report.unknown.length === 0 && report.complete ? EXIT.done : EXIT.failed
  })

/**
 * The interval of progress lines. A restore may wait over a minute for the last request of an interrupted run, and must
 * not appear to hang.
 */
const PROGRESS_INTERVAL_MS = 5_000

function startProgress(output: Output): { readonly waits: (wait: RestoreWait) => void; readonly end: () => void } {
  const started = performance.now()
  let wait: RestoreWait | null = null
  const waiting = () => (wait === null ? null : restoreWaitText(wait, new Date()))
  const timer = setInterval(() => {
    output.note(waiting() ?? `Still restoring: ${Math.round((performance.now() - started) / 1000)} s so far.`)
  }, PROGRESS_INTERVAL_MS)
  return {
    waits(next) {
      wait = next
      const text = waiting()
      if (text !== null) output.note(text)
    },
    end: () => clearInterval(timer),
  }
}

/** Points to the salvage folders in these journals, because an interrupted run leaves no report that names them. */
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

/** The JSON output of `restore` (docs/reference/json.md). Partitions in an unknown state are listed under `left`. */
function reportToJson({ restored, inPlace, left, gone, unknown, notes }: RestoreReport) {
  return { restored, inPlace, left: [...left, ...unknown], gone, notes }
}
