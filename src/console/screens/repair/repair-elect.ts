import { toElect } from '../../../repair/repair-step.js'
import { electRefusal } from '../../../repair/run-refusal.js'
import type { ConsoleControl } from '../../app/screen.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openPlan } from '../plan/draft/open-plan.js'

/** Opens the plan of exactly those partitions that keep the gate shut; the preview and what has to be typed are those of every plan. */
export function planForGate(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  { broker, path, repair }: RepairState,
): void {
  const refusal = repair === null ? 'It was not read yet.' : electRefusal(repair.reading)
  if (repair === null || refusal !== null) {
    control.notice(refusal ?? '', 'warning')
    return
  }
  const partitions = toElect(repair.reading.gate)
  openPlan(control, services, {
    title: `the ${wholeNumber(partitions.length)} that ${partitions.length === 1 ? 'keeps' : 'keep'} the gate of ${path} shut, broker ${broker} stopped`,
    partitions,
    // What it led last could come back to it in the middle.
    whileDown: broker,
  })
}
