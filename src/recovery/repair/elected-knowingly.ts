import type { MaybeWiped } from '../../assessment/repair/wiped.js'
import { isResultKnown, parseReportFile } from '../../election/files/report-file.js'
import type { UnreadDisk } from '../../incident/detectors/unread-disks.js'
import { type PartitionState, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { readRegularFile } from '../../lib/files/input-file.js'

/**
 * Of these, the ones that an election of this machine explains: its report names a log that was elected although another one was longer, a
 * replica in sync has led with it, and all of that is still there. `disks`: they name the reports. Never rejects.
 * @returns partitionName of each
 */
export async function electedKnowingly(
  found: readonly MaybeWiped[],
  disks: readonly UnreadDisk[],
  partitions: readonly PartitionState[],
): Promise<ReadonlySet<string>> {
  const shorter = new Map(found.flatMap((one) => (one.kind === 'shorter' ? [[partitionName(one), one]] : [])))
  const reports = disks.flatMap((disk) =>
    disk.report !== null && disk.partitions.some((one) => shorter.has(partitionName(one))) ? disk.report : [],
  )
  const explained = new Set<string>()
  if (reports.length === 0) return explained
  const states = new Map(partitions.map((state) => [partitionName(state), state]))
  for (const path of new Set(reports)) {
    for (const { leader, leaderLog, ...partition } of await electedBy(path)) {
      const name = partitionName(partition)
      const state = states.get(name)
      const now = shorter.get(name)
      if (state === undefined || now === undefined || !sameTopic(leaderLog, state.topicId)) continue
      if (state.isr.includes(leader) && now.logEndOffset >= leaderLog.logEndOffset) explained.add(name)
    }
  }
  return explained
}

/** Nothing where the report is gone or damaged: then the warning stays. */
async function electedBy(path: string) {
  try {
    return parseReportFile(await readRegularFile(path), path).elected.filter(isResultKnown)
  } catch {
    return []
  }
}
