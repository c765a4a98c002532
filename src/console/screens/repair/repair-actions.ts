import { REPAIR_METHODS, type RepairMethod, type RepairStep } from '../../../assessment/repair/checklist.js'
import { type GateHold, toElect, writeOffCosts } from '../../../assessment/repair/gate.js'
import { electRefusal } from '../../../assessment/repair/run-refusal.js'
import { partitionsText } from '../../../assessment/steps/text.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { clockText } from '../../../views/layout/amounts.js'
import { type Line, span } from '../../../views/layout/line.js'
import type { Sentence } from '../../../views/layout/sentence.js'
import type { ConsoleControl } from '../../app/screen.js'
import { type ConsoleData, confirmedIn, type RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openPlan } from '../plan/draft/open-plan.js'
import { changeRepair, withAssessment, withChoices } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

/**
 * The next method, by the operator. To keep a directory that was seen emptied is refused: an emptied log is not the old disk. Once its broker is
 * stopped the operator may type that the old disk is back, which opens no gate.
 */
export async function chooseNextMethod(control: Control, state: RepairState): Promise<void> {
  const { repair, broker, path } = state
  if (repair === null) return
  const next = after(repair.method)
  const { seenEmptiedAt, brokerState, phase } = repair
  if (next !== 'keep' || (seenEmptiedAt === null && phase !== 'emptyBack')) return take(control, state, next, false)
  const at = clockText(seenEmptiedAt ?? repair.assessment.view.snapshot.readAt)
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

function take(control: Control, target: RepairState, method: RepairMethod, oldDiskBack: boolean): void {
  changeRepair(control, target, (now) => {
    // The broker may have started again while the operator was typing.
    if (oldDiskBack && now.repair?.brokerState !== 'down') return now
    // Only the look at the log and the disk counts for every method.
    const ticked = new Set([...(now.ticked ?? [])].filter((id) => id === 'readLog' || id === 'checkDisk'))
    return withChoices(now, { method, oldDiskBack, ticked })
  })
}

/** Whether the operator may say that it is done, or take that back: the cluster does not show it. */
export function mayTick({ status }: RepairStep): boolean {
  return status === 'byHand' || status === 'ticked'
}

/** Ticks a step off, or takes that back. No gate depends on it. */
export function tickStep(control: Control, target: RepairState, { id }: RepairStep): void {
  changeRepair(control, target, (now) => {
    const ticked = new Set(now.ticked)
    if (!ticked.delete(id)) ticked.add(id)
    return withChoices(now, { ticked })
  })
}

/** Opens the plan of exactly those partitions that keep the gate shut; the preview and what has to be typed are those of every plan. */
export function planForGate(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  { broker, repair }: RepairState,
): void {
  const refusal = repair === null ? 'The directory has not been read yet.' : electRefusal(repair)
  if (repair === null || refusal !== null) {
    control.notice(refusal ?? '', 'warning')
    return
  }
  const partitions = toElect(repair.gate)
  openPlan(control, services, {
    title: `${partitionsText(partitions)}, so that broker ${broker} can start safely`,
    partitions,
    // What it led last could come back to it in the middle.
    whileDown: broker,
  })
}

/** The operator gives these up: they keep the gate shut no longer. Wants the name typed, or how many of which place. */
export async function writeOff(control: Control, state: RepairState, partitions: readonly GateHold[]): Promise<void> {
  const [first] = partitions
  if (first === undefined) return
  const text =
    partitions.length === 1
      ? `write off ${partitionName(first)}`
      : `write off ${partitions.length} ${confirmedIn(control.data)}`
  const typed = await control.ask({
    label: `Type: ${text}`,
    expected: text,
    body: [
      ...writeOffCosts(partitions).map((cost): Sentence => ({ sentence: `${cost}.`, token: 'danger' })),
      { sentence: `Broker ${state.broker} may then start with an empty ${state.path}, at the cost of:` },
      ...partitions.map((one): Line => [span('danger', partitionName(one))]),
    ],
  })
  if (typed === null) return
  setWrittenOff(control, state, [...state.writtenOff, ...partitions.map(partitionName)])
}

export function setWrittenOff(control: Control, target: RepairState, names: readonly string[]): void {
  changeRepair(control, target, (now) =>
    now.repair === null ? now : withAssessment({ ...now, writtenOff: new Set(names) }, now.repair.assessment),
  )
}
