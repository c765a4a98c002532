import { toElect } from '../../../assessment/repair/repair-step.js'
import { electRefusal } from '../../../assessment/repair/run-refusal.js'
import { partitionsText } from '../../../assessment/steps/text.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openPlan } from '../plan/draft/open-plan.js'

/** Opens the plan of exactly those partitions that keep the gate shut; the preview and what has to be typed are those of every plan. */
export function planForGate(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  { broker, repair }: RepairState,
): void {
  const refusal = repair === null ? 'The directory has not been read yet.' : electRefusal(repair.reading)
  if (repair === null || refusal !== null) {
    control.notice(refusal ?? '', 'warning')
    return
  }
  const partitions = toElect(repair.reading.gate)
  openPlan(control, services, {
    title: `${partitionsText(partitions)}, so that broker ${broker} can start safely`,
    partitions,
    // What it led last could come back to it in the middle.
    whileDown: broker,
  })
}
