import type { RepairTarget } from '../../../assessment/repair/repair.js'
import type { Alarm } from '../../../incident/detectors/alarm.js'
import { reportedLog } from '../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { countUp } from '../../../lib/groups.js'
import type { ConsoleData } from '../../model/console-data.js'

/**
 * The directory in which the replicas of an alarm lie on its broker: its repair has the same steps, with the gate and the way back. Of several the
 * one with the most. Null: an alarm about the whole cluster, or the directory is unknown.
 */
export function alarmedDirectory({ broker, partitions }: Alarm, { steps }: ConsoleData): RepairTarget | null {
  if (broker === null) return null
  const counts = new Map<string, number>()
  for (const one of partitions) {
    const evidence = steps.assessment?.reading.logs.get(partitionName(one))
    const log = reportedLog(evidence?.replicas.find((read) => read.broker === broker))
    if (log?.logDir != null) countUp(counts, log.logDir)
  }
  const [most] = [...counts].sort(([, a], [, b]) => b - a)
  return most === undefined ? null : { broker, path: most[0] }
}
