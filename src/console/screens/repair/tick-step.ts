import type { RepairStep } from '../../../assessment/repair/repair-step.js'
import { stepsOf } from '../../../recovery/repair/read-repair-steps.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import { changeRepair, wasStarted } from './repair-state.js'

/** Whether the operator may say of it that it is done, or take that back: nothing of it can be seen from here. */
export function mayTick({ status }: Pick<RepairStep, 'status'>): boolean {
  return status === 'byHand' || status === 'ticked'
}

/** Ticks a step off, or takes that back. It only moves on which step is next: no gate depends on it. */
export function tickStep(
  control: ConsoleControl<ConsoleData>,
  target: RepairState,
  { id }: Pick<RepairStep, 'id'>,
): void {
  changeRepair(control, target, (now) => {
    if (now.repair === null) return now
    const ticked = new Set(now.ticked ?? [])
    if (!ticked.delete(id)) ticked.add(id)
    const { reading, taken } = now.repair
    const made = stepsOf(reading, now.method, {
      before: taken,
      oldDiskBack: now.oldDiskBack,
      ticked,
      started: wasStarted(now),
    })
    return { ...now, ticked, repair: { ...now.repair, ...made } }
  })
}
