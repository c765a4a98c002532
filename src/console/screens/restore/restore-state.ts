import { planRestore } from '../../../election/restore/plan-restore.js'
import { RESTORE_DEFAULTS, type RestoreOptions } from '../../../election/restore/restore.js'
import { systemClock } from '../../../lib/clock.js'
import { errorText } from '../../../lib/text/error-text.js'
import { counted } from '../../../lib/text/wording.js'
import { restoreStep } from '../../../recovery/drive/named/cluster-steps.js'
import { confirmNamedStep } from '../../../recovery/drive/named/named-step.js'
import { DeclinedError } from '../../../recovery/drive/perform/election.js'
import type { Operator } from '../../../recovery/drive/ports/operator.js'
import type { Document } from '../../../views/document.js'
import { restorePreviewView } from '../../../views/restore.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { RestoreState } from '../../model/console-data.js'
import { type ConsoleData, confirmedIn } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { findLeftOrders } from './left-orders.js'

/** Id of the Restore screen. */
export const RESTORE_SCREEN = 'restore'
type Control = ConsoleControl<ConsoleData>

/** Opens the preview: what would be restored, by what the cluster shows now; while that is being done, its progress. Sends nothing that writes. */
export async function openRestore(control: Control, services: ConsoleServices): Promise<void> {
  if (control.data.restore?.kind === 'running') return control.open(RESTORE_SCREEN)
  const reading: RestoreState = { kind: 'reading' }
  set(control, reading)
  control.open(RESTORE_SCREEN)
  const preview = await readPreview(control, services).catch(
    (error: unknown): RestoreState => ({ kind: 'failed', text: errorText(error) }),
  )
  // Opened twice, the first preview may be confirmed before the second is read.
  control.update((data) => (data.restore === reading ? { ...data, restore: preview } : data), 'now')
}

async function readPreview(control: Control, services: ConsoleServices): Promise<RestoreState> {
  await findLeftOrders(control, services)
  const options = optionsFor(control, services)
  if (options === null) return { kind: 'failed', text: 'the cluster has not been read yet' }
  const { unfinished } = control.data
  const preview = await planRestore(services.cluster, unfinished, systemClock, options)
  return { kind: 'preview', preview, journals: unfinished.length }
}

/** Puts the orders back, after the text was typed; where nothing is to be sent the journals are only closed, and nothing is asked. */
export async function confirmRestore(control: Control, services: ConsoleServices): Promise<void> {
  const { restore, place, unfinished } = control.data
  if (restore?.kind !== 'preview') return
  const options = optionsFor(control, services)
  if (options === null) return
  const toRestore = restore.preview.toRestore.length
  const step = restoreStep({ ...services, clock: systemClock }, unfinished, {
    ...options,
    toRestore,
    clusterName: confirmedIn(control.data),
    onWait: (waiting) => set(control, { kind: 'running', waiting }),
  })
  const sentence = `This restores ${counted(toRestore, 'assignment')}. ${toRestore === 1 ? 'It' : 'Each'} is checked again first.`
  const operator = askingOperator(control, [{ sentence }, ...restorePreviewView(restore.preview)])
  const perform = await confirmNamedStep(step, place, operator).catch((error: unknown) => {
    if (!(error instanceof DeclinedError)) control.notice(errorText(error), 'danger')
    return null
  })
  if (perform === null) return
  await services.runs.hold(control, async (over) => {
    set(control, { kind: 'running', waiting: null })
    try {
      const report = await perform()
      over()
      set(control, { kind: 'done', report })
      const text = `Restored ${counted(report.restored.length, 'assignment')} that an earlier run had left re-ordered; ${report.left.length} left, ${report.unknown.length} unknown.`
      control.update((data) => ({
        ...data,
        sent: report.requests === 0 ? data.sent : [...data.sent, { at: new Date(), text }],
      }))
    } catch (error) {
      over()
      set(control, { kind: 'failed', text: errorText(error) })
    }
  })
  await findLeftOrders(control, services)
  await services.live.readNow()
}

/** Asks for the phrase below this preview. A restore cannot be stopped, and reports its waits by itself. */
function askingOperator(control: Control, body: Document): Operator {
  return {
    isPresent: true,
    takesTimeToAnswer: true,
    stop: new AbortController().signal,
    ask: async () => null,
    async confirm(request) {
      if (request.kind !== 'named') return 'no'
      const expected = request.phrase
      return (await control.ask({ label: `Type: ${expected}`, expected, body })) === null ? 'no' : 'yes'
    },
    progress() {},
  }
}

function optionsFor({ data }: Control, { requestTimeoutMs, readOnly }: ConsoleServices): RestoreOptions | null {
  const { snapshot } = data.watched
  if (snapshot === null) return null
  return {
    clusterId: snapshot.clusterId,
    readOnly,
    requestTimeoutMs,
    ...RESTORE_DEFAULTS,
    topicConfigs: snapshot.topicConfigs,
  }
}

function set(control: Control, restore: RestoreState): void {
  control.update((data) => ({ ...data, restore }), 'now')
}
