import { type TakenMethod, takeMethod } from '../../assessment/repair/method.js'
import type { Repair, RepairReading, RepairTarget } from '../../assessment/repair/reading.js'
import type { RepairMethod, StepId } from '../../assessment/repair/repair-step.js'
import { repairSteps } from '../../assessment/repair/steps.js'
import { disksToSave } from '../../incident/detectors/unread-disks-advice.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { type RepairOptions, readRepair } from './read-repair.js'
import type { RunRecord, RunRecords } from './run-records.js'

export interface RepairStepsOptions extends RepairOptions {
  /** Null: the advised one. */
  readonly method: RepairMethod | null
  readonly records: RunRecords
}

/** Reads where a repair stands, and what comes next. Sends nothing that writes. @throws as readRepair */
export async function readRepairSteps(
  cluster: Cluster,
  target: RepairTarget,
  { method: chosen, records, ...options }: RepairStepsOptions,
): Promise<Repair> {
  const reading = await readRepair(cluster, target, options)
  const runs = await records.load(reading.snapshot.clusterId, target.broker, target.path).catch(() => [])
  return { reading, runs, ...stepsOf(reading, chosen, { started: startedLast(runs) }) }
}

/** Whether the last command that was run for the broker has started it. */
export function startedLast(runs: readonly RunRecord[]): boolean {
  const last = runs.findLast(({ step }) => step === 'stop' || step === 'start' || step === 'restart')
  return last !== undefined && last.step !== 'stop' && last.end.kind === 'exited' && last.end.code === 0
}

/** The steps of one method for what was read already. Pure. */
export function stepsOf(
  reading: RepairReading,
  chosen: RepairMethod | null,
  {
    before = null,
    oldDiskBack = false,
    ticked = new Set(),
    started = false,
  }: {
    /** The method as it was taken when this repair was read before. */
    readonly before?: TakenMethod | null
    readonly oldDiskBack?: boolean
    /** Steps that the operator has ticked off. */
    readonly ticked?: ReadonlySet<StepId>
    /** As StepsInput has it. */
    readonly started?: boolean
  } = {},
): Pick<Repair, 'method' | 'taken' | 'steps'> {
  const { standing } = reading.directory
  const unreadDisks = disksToSave(reading.guide.incident.remembered, reading.guide.view.snapshot).filter(
    ({ broker }) => broker === reading.broker,
  )
  const taken = takeMethod(chosen, before, { ...reading, unreadDisks, gone: standing.kind === 'missing' })
  const { method } = taken
  const steps = repairSteps({
    ...reading,
    method,
    oldDiskBack,
    ticked,
    started,
    unreadDisks,
    directoryOnline: standing.kind === 'online',
    clusterId: reading.snapshot.clusterId,
    logDirs: reading.config?.logDirs ?? null,
  })
  return { method, taken, steps }
}
