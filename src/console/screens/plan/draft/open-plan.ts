import { randomUUID } from 'node:crypto'
import type { Cluster } from '../../../../kafka/cluster/cluster.js'
import { errorText } from '../../../../lib/text/error-text.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { OpenedPlan, PlanScope } from '../../../model/opened-plan.js'
import type { ConsoleServices } from '../../../model/services.js'
import { newList } from '../../../state/list-state.js'

/** Id of the Plan screen. */
export const PLAN_SCREEN = 'plan'

/**
 * Opens the Plan screen, the dry run, for a selection of partitions: as assessed, with the draft laid over. The plan stays with these
 * partitions and follows every new assessment. While a recovery runs its own plan stays.
 */
export function openPlan(control: ConsoleControl<ConsoleData>, services: ConsoleServices, scope: PlanScope): void {
  showPlan(control, services, {
    planId: randomUUID(),
    openedAt: new Date(),
    scope,
    file: null,
    fileChoices: new Map(),
    target: null,
    now: null,
  })
}

/** Puts a plan on the Plan screen and goes there, to the top of its list. */
export function showPlan(
  control: ConsoleControl<ConsoleData>,
  { cluster }: Pick<ConsoleServices, 'cluster'>,
  plan: OpenedPlan,
): void {
  if (control.data.run !== null) {
    control.notice('A recovery is running: plan again when it has finished.', 'warning')
    return
  }
  control.update((data) => ({ ...data, plan }), 'now')
  if (control.ui.stack.at(-1)?.screen === PLAN_SCREEN) control.replace(PLAN_SCREEN)
  else control.open(PLAN_SCREEN)
  control.changeList(() => newList())
  void askTarget(cluster).then((target) => changePlan(control, plan.planId, (opened) => ({ ...opened, target })))
}

/** Which broker the writing requests would go to, and what the brokers offer. Never rejects; nothing that writes is sent. */
async function askTarget(cluster: Cluster): Promise<NonNullable<OpenedPlan['target']>> {
  try {
    const [{ broker, address, forwards, alterVersion, electVersion }, capabilities] = await Promise.all([
      cluster.writingTarget(),
      cluster.capabilities(),
    ])
    const outlook = `${broker === null ? 'the broker' : `broker ${broker}`} at ${address}`
    const to = forwards ? `${outlook} (forwards to the controller)` : `${outlook} (the controller)`
    return { to, alterVersion, electVersion, capabilities }
  } catch (error) {
    return { problem: errorText(error) }
  }
}

/** Changes the plan on the screen, if it is still that one. */
export function changePlan(
  control: ConsoleControl<ConsoleData>,
  planId: string,
  change: (plan: OpenedPlan) => OpenedPlan,
): void {
  control.update((data) => (data.plan?.planId === planId ? { ...data, plan: change(data.plan) } : data), 'now')
}
