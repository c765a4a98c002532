import { eachInSlices, type Slices } from '../../lib/slices.js'
import type { DiskLogs } from '../comparison/disk-logs.js'
import { touchFinding } from '../missing-brokers/broker-alarms.js'
import { startFindings } from '../missing-brokers/start-advice.js'
import { planPartition } from '../planning/plan-partition.js'
import type { PlanningContext } from '../planning/planning-context.js'
import type { Tracked } from './tracked.js'

/** Works out what follows from the evidence of each partition for which that is due. @returns whether any was */
export async function planUnplanned(
  tracked: readonly Tracked[],
  context: PlanningContext,
  diskLogs: DiskLogs,
  slices: Slices,
): Promise<boolean> {
  let any = false
  await eachInSlices(tracked, slices, 8, (one) => {
    const { evidence } = one
    if (!one.unplanned || evidence === null) return
    any = true
    one.unplanned = false
    one.entry = { ...one.entry, decided: planPartition(diskLogs(evidence), context) }
    one.touch = touchFinding(evidence, context)
    one.starts = startFindings(evidence, context)
  })
  return any
}
