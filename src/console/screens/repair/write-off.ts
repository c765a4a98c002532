import { type GateHold, writeOffCosts } from '../../../assessment/repair/gate.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { ConsoleControl } from '../../app/screen.js'
import { type Line, span } from '../../engine/layout/line.js'
import type { Sentence } from '../../engine/layout/sentence.js'
import type { RepairState } from '../../model/console-data.js'
import { type ConsoleData, confirmedIn } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { changeRepair } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

/** The operator gives these up: they keep the gate shut no longer. Wants the name typed, or how many of which place. */
export async function writeOff(
  control: Control,
  { repairs }: ConsoleServices,
  state: RepairState,
  partitions: readonly GateHold[],
): Promise<void> {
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
  const names = partitions.map(partitionName)
  changeRepair(control, state, (now) => ({ ...now, writtenOff: new Set([...now.writtenOff, ...names]) }))
  await repairs.keeper.readNow(control, state)
}

/** Takes all of it back. */
export async function takeBackWriteOffs(
  control: Control,
  { repairs }: ConsoleServices,
  state: RepairState,
): Promise<void> {
  changeRepair(control, state, (now) => ({ ...now, writtenOff: new Set() }))
  await repairs.keeper.readNow(control, state)
}
