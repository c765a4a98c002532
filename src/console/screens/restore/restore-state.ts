import { planRestore } from '../../../election/restore/plan-restore.js'
import { RESTORE_DEFAULTS, type RestoreOptions, restoreReplicaOrder } from '../../../election/restore/restore.js'
import { restoreRefusal } from '../../../election/restore/restore-refusal.js'
import { systemClock } from '../../../lib/clock.js'
import { errorText } from '../../../lib/text/error-text.js'
import { counted } from '../../../lib/text/wording.js'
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
  const number = restore.preview.toRestore.length
  const unknown = { mayElect: null }
  // A cluster that cannot be asked may allow it: the request will tell. Where nothing is to be sent it need not be asked.
  const asked = number === 0 || place.readOnly ? unknown : await services.cluster.capabilities().catch(() => unknown)
  const refusal = restoreRefusal(asked, place)
  if (refusal !== null) return control.notice(refusal, 'danger')
  if (number > 0) {
    const expected = `restore ${number} ${confirmedIn(control.data)}`
    const sentence = `This restores ${counted(number, 'assignment')}. ${number === 1 ? 'It' : 'Each'} is checked again first.`
    const body = [{ sentence }, ...restorePreviewView(restore.preview)]
    const typed = await control.ask({ label: `Type: ${expected}`, expected, body })
    if (typed === null) return
  }
  const options = optionsFor(control, services)
  if (options === null) return
  await services.runs.hold(control, async (over) => {
    set(control, { kind: 'running', waiting: null })
    try {
      const report = await restoreReplicaOrder(
        services.cluster,
        unfinished,
        { journals: services.journals, clock: systemClock },
        { ...options, onWait: (waiting) => set(control, { kind: 'running', waiting }) },
      )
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
