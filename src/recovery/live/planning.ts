import type { DiskLogs } from '../../assessment/comparison/disk-logs.js'
import { planPartition } from '../../assessment/plan/plan-partition.js'
import { startFindings } from '../../cli/json/start-advice.js'
import { touchFinding } from '../../incident/detectors/broker-alarms.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { eachInSlices, type Slices } from '../../lib/slices.js'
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
