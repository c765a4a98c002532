import { REPAIR_METHODS, type RepairMethod } from '../../../assessment/repair/repair-step.js'
import { stepsOf } from '../../../recovery/repair/read-repair-steps.js'
import type { ConsoleControl } from '../../app/screen.js'
import { clockText } from '../../engine/layout/amounts.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import { changeRepair, wasStarted } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

/**
 * The next method, by the operator. To keep a directory that was seen emptied is refused: an emptied log is not the old disk. Once its broker is
 * stopped the operator may type that the old disk is back, which opens no gate.
 */
export async function chooseNextMethod(control: Control, state: RepairState): Promise<void> {
  const { repair, broker, path } = state
  if (repair === null) return
  const next = after(repair.method)
  const { seenEmptiedAt, brokerState, phase } = repair.reading
  if (next !== 'keep' || (seenEmptiedAt === null && phase !== 'emptyBack')) return take(control, state, next, false)
  const at = clockText(seenEmptiedAt ?? repair.reading.snapshot.readAt)
  const seen = `${path} cannot be kept: it was seen EMPTY at ${at}, so it is not the old disk`
  if (brokerState !== 'down') {
    control.notice(`${seen}. Stop broker ${broker} first`, 'warning')
    return take(control, state, after(next), false)
  }
  const text = `the old disk of broker ${broker} is back`
  const typed = await control.ask({
    label: `Type: ${text}`,
    expected: text,
    body: [
      {
        sentence: `Confirm only if you have put the ORIGINAL disk back at ${path}, which cannot be checked from here. The directory was seen EMPTY at ${at}. The start of broker ${broker} is still checked for safety.`,
      },
    ],
  })
  if (typed === null) control.notice(seen, 'warning')
  take(control, state, typed === null ? after(next) : next, typed !== null)
}

function after(method: RepairMethod): RepairMethod {
  return REPAIR_METHODS[(REPAIR_METHODS.indexOf(method) + 1) % REPAIR_METHODS.length] ?? method
}

/** Anyone who was asked may have taken minutes: by what is known now. */
function take(control: Control, target: RepairState, method: RepairMethod, oldDiskBack: boolean): void {
  changeRepair(control, target, (now) => {
    if (now.repair === null) return now
    // Meanwhile it was seen with an empty log again.
    if (method === 'keep' && oldDiskBack && now.repair.reading.brokerState !== 'down') return now
    // What was done for another method is not done for this one; to have looked at the log and the disk is.
    const ticked = new Set([...(now.ticked ?? [])].filter((id) => id === 'readLog' || id === 'checkDisk'))
    const made = stepsOf(now.repair.reading, method, {
      before: now.repair.taken,
      oldDiskBack,
      ticked,
      started: wasStarted(now),
    })
    return { ...now, method, oldDiskBack, ticked, repair: { ...now.repair, ...made } }
  })
}
