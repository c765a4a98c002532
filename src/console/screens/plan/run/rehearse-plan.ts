import { errorText } from '../../../../lib/text/error-text.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { RehearsalState } from '../../../model/rehearsal-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { askTarget } from '../draft/open-plan.js'
import { readyToElect, refusalOf } from './confirm-apply.js'
import { ELECTION_ATTEMPTS } from './runs.js'

/** Id of the screen with the result. */
export const REHEARSAL_SCREEN = 'rehearsal'

/**
 * Applies the plan on the screen to a simulated copy of the cluster, and opens the screen with the result. What would refuse the election refuses this, except
 * that the console may be read-only: the cluster is only read.
 */
export async function rehearsePlan(control: ConsoleControl<ConsoleData>, services: ConsoleServices): Promise<void> {
  const { data } = control
  const ready = data.plan === null ? null : readyToElect(control, data.plan.planId)
  if (ready === null) return
  const { opened, diagnosis, toElect: plan } = ready
  const place = { ...data.place, readOnly: false }
  const refusal = refusalOf({ ...data, place }, services, opened, opened.target, plan)
  if (refusal !== null) return control.notice(refusal, 'danger')
  const { title } = opened.scope
  const show = (result: RehearsalState['result']) =>
    control.update((now) => ({ ...now, rehearsal: { plan, title, at: new Date(), result }, whatIf: null }), 'now')
  show({ kind: 'running' })
  control.open(REHEARSAL_SCREEN)
  try {
    const target = await askTarget(services.cluster)
    if ('problem' in target) return show({ kind: 'failed', text: target.problem })
    // Only here: a console that rehearses nothing loads no simulator.
    const { rehearse } = await import('../../../../election/rehearsal/rehearse.js')
    const election = { context: diagnosis.context, mode: target.capabilities.mode }
    const rehearsal = await rehearse(services.cluster, plan, {
      ...election,
      electionAttempts: ELECTION_ATTEMPTS,
      durationMs: services.recoveryDurationMs,
    })
    show({ kind: 'done', rehearsal, election })
  } catch (error) {
    show({ kind: 'failed', text: errorText(error) })
  }
}
