import {
  acceptText,
  acknowledgementReason,
  electText,
  type WantedAcknowledgement,
} from '../../../../assessment/plan/election-policy.js'
import type { Plan } from '../../../../assessment/plan/plan.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { capitalized } from '../../../../lib/text/wording.js'
import type { SalvageReport } from '../../../../salvage/events.js'
import { saveBeforeElection } from '../../../../salvage/save-before-election.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { type ConsoleData, confirmedIn } from '../../../model/console-data.js'
import { electionBegun } from '../../../model/run-progress.js'
import type { RunOrder } from '../../../model/services.js'
import { partitionsText } from '../draft/plan-words.js'
import { askTyped, type SavingServices, takeOnScreen } from './take-on-screen.js'

type Control = ConsoleControl<ConsoleData>

export interface Saved {
  /** Without what could not be saved whole, unless that was accepted. */
  readonly plan: Plan
  /** Null: nothing was to be elected any more. */
  readonly report: SalvageReport | null
}

/** The operator did not want the election any more: while what is lost was saved, or when some of it could not be. */
class NotElected extends Error {}

/** The first phase of a run: what the election cuts is saved. Null: nothing is elected, and a notice says why. Never rejects. */
export async function saveFirst(
  control: Control,
  services: SavingServices,
  plan: Plan,
  { folder, lookAgain }: { readonly folder: string; readonly lookAgain: RunOrder['lookAgain'] },
  stop: AbortSignal,
): Promise<Saved | null> {
  const throwIfStopped = () => {
    if (stop.aborted) throw new NotElected('stopped')
  }
  try {
    const saved = await saveBeforeElection(plan, control.data.watched.snapshot ?? { partitions: [] }, {
      async take(cut) {
        const report = await takeOnScreen(control, services, cut, folder, stop)
        throwIfStopped()
        return report
      },
      acceptsIncomplete: (wanted) => askAboutIncomplete(control, plan, wanted, stop),
    })
    const now = await lookAgain()
    throwIfStopped()
    if ('refusal' in now) throw new Error(now.refusal)
    control.update(({ run, ...data }) => {
      const saving = { ...data.saving, open: null }
      return { ...data, saving, run: run === null ? null : electionBegun(run, saved.plan, new Date()) }
    }, 'now')
    return saved
  } catch (error) {
    const kept = `What was saved is in ${folder}.`
    if (error instanceof NotElected) control.notice(`Nothing was elected: ${error.message}. ${kept}`, 'warning')
    else control.notice(`Nothing was elected: ${errorText(error)}. ${kept}`, 'danger')
    return null
  }
}

/** Whether these are elected, too. Without them the others are, if that is typed. @throws NotElected */
async function askAboutIncomplete(
  control: Control,
  plan: Plan,
  { code, partitions }: WantedAcknowledgement,
  stop: AbortSignal,
): Promise<boolean> {
  const incomplete = `the salvage of ${partitionsText(partitions.length)} is incomplete`
  const accepted = await askTyped(
    control,
    stop,
    acceptText(code, partitions.length),
    [
      { sentence: `${capitalized(incomplete)}. Nothing was elected yet.` },
      ...partitions.map((one) => ({
        sentence: `${partitionName(one)}: ${acknowledgementReason(code, one)}`,
        token: 'warning' as const,
        hanging: '  ',
      })),
    ],
    'do not accept it',
  )
  if (accepted) return true
  const others = plan.partitions.length - partitions.length
  const withoutThem =
    others > 0 &&
    (await askTyped(control, stop, electText(others, confirmedIn(control.data)), [
      { sentence: `Elect only what was saved whole: ${partitionsText(others)}?` },
    ]))
  if (!withoutThem) throw new NotElected(stop.aborted ? 'stopped' : incomplete)
  return false
}
