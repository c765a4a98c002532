import type { Plan } from '../../../../assessment/plan/plan.js'
import { systemClock } from '../../../../lib/clock.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { brokerList, capitalized } from '../../../../lib/text/wording.js'
import { recordSalvage } from '../../../../recovery/drive/record-salvage.js'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../../../salvage/default-limits.js'
import type { SalvageReport } from '../../../../salvage/events.js'
import { takeSalvage } from '../../../../salvage/take/take-salvage.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { afterSalvage, afterSalvageEvent, type RunUnderWay } from '../../../model/run-progress.js'
import type { ConsoleServices } from '../../../model/services.js'
import type { Question } from '../../../state/ui-state.js'

type Control = ConsoleControl<ConsoleData>
export type SavingServices = Pick<ConsoleServices, 'cluster' | 'journals' | 'guidePorts' | 'requestTimeoutMs'>

/**
 * Takes a salvage with its progress on the Plan screen, and asks whether brokers with a failed log directory are read, too. Until an election follows, the
 * next run of the plan goes on in the same folder. Rejects as takeSalvage does.
 */
export async function takeOnScreen(
  control: Control,
  services: SavingServices,
  plan: Plan,
  folder: string,
  stop: AbortSignal,
): Promise<SalvageReport> {
  const { planId, partitions } = plan
  control.update((data) => ({ ...data, saving: { ...data.saving, open: { planId, path: folder, partitions } } }))
  const report = await take(control, services, plan, folder, stop, [])
  const { failingBrokers } = report
  // What they hold may have been read from others.
  if (failingBrokers.length === 0 || report.partitions.every(({ incomplete }) => incomplete === null)) return report
  const brokers = brokerList(failingBrokers)
  const reads = await askTyped(
    control,
    stop,
    `read ${failingBrokers.join(' ')}`,
    [
      {
        sentence: `${capitalized(brokers)} ${failingBrokers.length === 1 ? 'was' : 'were'} not read: a log directory there has failed, or may have. Reading the other directories can take them offline, too.`,
        token: 'warning',
      },
      { sentence: `Type the text to save what ${brokers} would lose anyway.` },
    ],
    'go on without it',
  )
  return reads ? take(control, services, plan, folder, stop, failingBrokers) : report
}

/** Whether the operator types this text; not where the run is stopped meanwhile. */
export async function askTyped(
  control: Control,
  stop: AbortSignal,
  text: string,
  body: Question['body'],
  otherwise?: string,
): Promise<boolean> {
  if (stop.aborted) return false
  const answer = await Promise.race([
    control.ask({ label: `Type: ${text}`, expected: text, body, ...(otherwise === undefined ? {} : { otherwise }) }),
    aborted(stop),
  ])
  return answer !== null
}

async function take(
  control: Control,
  { cluster, journals, guidePorts, requestTimeoutMs }: SavingServices,
  plan: Plan,
  folder: string,
  stop: AbortSignal,
  acceptedBrokers: readonly number[],
): Promise<SalvageReport> {
  const show = (change: (run: RunUnderWay) => RunUnderWay) =>
    control.update((data) => ({ ...data, run: data.run === null ? null : change(data.run) }))
  const ports = { clock: systemClock, processes: journals.processes }
  const options = {
    maxBytesPerSecond: DEFAULT_MAX_BYTES_PER_SECOND,
    requestTimeoutMs,
    timeLimitMs: null,
    stop,
    acceptedBrokers: new Set(acceptedBrokers),
  }
  const report = await takeSalvage(cluster, plan, folder, ports, options, (event) =>
    show((run) => afterSalvageEvent(run, event)),
  )
  show((run) => afterSalvage(run, report))
  await recordSalvage(guidePorts, report.folder).catch((error: unknown) => {
    const text = `The salvage in ${folder} is not in the incident record: ${errorText(error)}`
    control.update((data) => ({ ...data, ran: [...data.ran, { at: new Date(), text }] }))
    control.notice(text, 'warning')
  })
  return report
}

/** Resolves when it is. */
export function aborted(signal: AbortSignal): Promise<null> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(null)
    else signal.addEventListener('abort', () => resolve(null), { once: true })
  })
}
