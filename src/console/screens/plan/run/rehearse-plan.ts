import { errorText } from '../../../../lib/text/error-text.js'
import { ELECTION_ATTEMPTS } from '../../../../recovery/drive/election.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { RehearsalState } from '../../../model/rehearsal-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { askTarget } from '../draft/open-plan.js'
import { electionOnScreen } from './apply-plan.js'

/** Id of the screen with the result. */
export const REHEARSAL_SCREEN = 'rehearsal'

/**
 * Applies the plan on the screen to a simulated copy of the cluster, and opens the screen with the result. What would refuse the election refuses this, except
 * that the console may be read-only: the cluster is only read.
 */
export async function rehearsePlan(control: ConsoleControl<ConsoleData>, services: ConsoleServices): Promise<void> {
  const ready = electionOnScreen(control, services, false)
  if (ready === null) return
  const { plan, context } = ready.election
  const { title } = ready.opened.scope
  const show = (result: RehearsalState['result']) =>
    control.update((now) => ({ ...now, rehearsal: { plan, title, at: new Date(), result }, whatIf: null }), 'now')
  show({ kind: 'running' })
  control.open(REHEARSAL_SCREEN)
  try {
    const target = await askTarget(services.cluster)
    if ('problem' in target) return show({ kind: 'failed', text: target.problem })
    // Only here: a console that rehearses nothing loads no simulator.
    const { rehearse } = await import('../../../../recovery/rehearsal/rehearse.js')
    const election = { context, mode: target.capabilities.mode }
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
