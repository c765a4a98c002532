import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { salvageTotals, savedText } from '../../../../salvage/report.js'
import { cutsRecords } from '../../../../salvage/take/expected-salvage.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { newRun } from '../../../model/run-progress.js'
import { salvageFolderFor } from '../../../model/saving-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { cutOfPlan } from '../draft/salvage-words.js'
import { readyToElect } from './confirm-apply.js'
import { takeOnScreen } from './take-on-screen.js'

/** Saves what the plan on the screen would lose, and elects nothing: also where electing is not allowed. Asks first, for brokers read their disks for it. */
export async function saveOnly(control: ConsoleControl<ConsoleData>, services: ConsoleServices): Promise<void> {
  const { runs } = services
  if (runs.isBusy(control)) return
  const planId = control.data.plan?.planId
  const ready = planId === undefined ? null : readyToElect(control, planId)
  if (ready === null) return
  const { toElect, opened } = ready
  if (!cutsRecords(toElect.partitions)) return control.notice('This plan cuts nothing that can be saved.', 'muted')
  const folder = salvageFolderFor(control.data.saving, toElect, services.salvagesFolder, new Date())
  const answer = await control.ask({
    label: 'Type y to save these records, or anything else to cancel:',
    expected: 'y',
    body: [
      {
        sentence: `This plan would cut ${cutOfPlan(toElect.partitions)}. The records are saved to ${folder}, and nothing is elected.`,
      },
      { sentence: 'Brokers read the records from their disks. A broker with a failed log directory is not asked.' },
    ],
  })
  if (answer === null) return
  const stop = new AbortController()
  await runs.hold(
    control,
    async (over) => {
      const run = newRun(toElect, opened.scope.title, new Date(), folder)
      control.update((data) => ({ ...data, run }), 'now')
      try {
        const report = await takeOnScreen(control, services, toElect, folder, stop.signal)
        const text = `${savedText(salvageTotals(report))} in ${folder}`
        over()
        control.update(
          (data) => ({
            ...data,
            run: null,
            saving: { ...data.saving, alone: report },
            ran: [...data.ran, { at: new Date(), text: `salvage: ${text}` }],
          }),
          'now',
        )
        const incomplete = report.partitions.filter((one) => one.incomplete !== null)
        const [first] = incomplete
        if (first === undefined) return control.notice(`Saved, nothing elected: ${text}`, 'ok')
        const why = `${partitionName(first)}: ${first.incomplete}${incomplete.length === 1 ? '' : `, and ${incomplete.length - 1} more`}`
        control.notice(
          `Saved in part, nothing elected. ${why}. The salvage is in ${folder}: press w to continue it.`,
          'warning',
        )
      } catch (error) {
        over()
        control.update((data) => ({ ...data, run: null }), 'now')
        control.notice(errorText(error), 'danger')
      }
    },
    stop,
  )
}
