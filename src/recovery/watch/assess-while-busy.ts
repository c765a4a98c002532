import type { Assessment } from '../../assessment/assessment.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { type FollowedRecord, unwritten } from './followed-record.js'

/**
 * Checks for alarms while this program changes the cluster. It stores the remembered facts, such as logs that were seen
 * empty, but not the incident's progress.
 *
 * This program's own election can look like a danger. So a new alarm that names only partitions being elected
 * (`elected`) is dropped, and during an election the cluster is first assessed without storing anything. Only if
 * another new alarm remains is it assessed a second time, to store the facts.
 */
export async function assessWhileBusy(
  assess: (stores: IncidentStores) => Promise<Assessment>,
  record: FollowedRecord,
  elected: ReadonlySet<string>,
  before: readonly Alarm[],
): Promise<Assessment> {
  const factsOnly = { memory: record.memory, progress: unwritten(record.progress) }
  if (elected.size === 0) return assess(factsOnly)
  const isNew = (alarm: Alarm): boolean =>
    !before.some(({ code, broker }) => code === alarm.code && broker === alarm.broker)
  const isOurs = ({ partitions }: Alarm): boolean =>
    partitions.length > 0 && partitions.every((partition) => elected.has(partitionName(partition)))
  const assessment = await assess({ ...factsOnly, memory: unwritten(factsOnly.memory) })
  const alarms = assessment.reading.alarms.filter((alarm) => !isNew(alarm) || !isOurs(alarm))
  if (alarms.some(isNew)) await assess(factsOnly)
  return { ...assessment, reading: { ...assessment.reading, alarms } }
}
