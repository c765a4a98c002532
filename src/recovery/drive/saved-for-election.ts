import { allMark } from '../../assessment/plan/loss-summary.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { Progress } from '../../incident/record.js'
import { mayHoldUnseen } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { commonRanges } from '../../kafka/replication/ranges.js'
import { groupBy } from '../../lib/groups.js'
import { counted } from '../../lib/text/wording.js'
import type { SalvagedPartition, SalvageReport } from '../../salvage/events.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { NO_RECORDS, sumOf } from '../../salvage/take/counted-batches.js'

/** What earlier steps have saved of a plan's partitions, for the election's report. Null: no readable folder holds any. */
export async function savedForElection(plan: Plan, progress: Progress): Promise<SalvageReport | null> {
  const names = new Set(plan.partitions.map(partitionName))
  const saved = progress.partitions.filter((watched) => names.has(partitionName(watched))).flatMap((one) => one.saved)
  const read = await Promise.all(
    [...new Set(saved.map(({ folder }) => folder))].map((folder) =>
      readManifest(folder).then(
        ({ files }) => [{ folder, files }],
        () => [],
      ),
    ),
  )
  const [folder, ...otherFolders] = read.flat().map((salvage) => salvage.folder)
  if (folder === undefined) return null
  const filesOf = groupBy(
    read.flat().flatMap(({ files }) => files),
    partitionName,
  )
  const partitions = plan.partitions.map(({ topic, partition, loss, evidence }): SalvagedPartition => {
    const files = filesOf.get(partitionName({ topic, partition })) ?? []
    const truncated = loss.perReplica.flatMap(({ ranges }) => ranges)
    const held = files.flatMap(({ ranges }) => ranges)
    const [lost, kept] = [distinctOffsets(truncated), distinctOffsets(commonRanges(truncated, held))]
    return {
      topic,
      partition,
      lost,
      ...allMark(loss),
      saved: kept,
      ...files.reduce(sumOf, NO_RECORDS),
      bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
      notRead: evidence.replicas.filter(mayHoldUnseen).map(({ broker }) => broker),
      incomplete: kept === lost ? null : `${counted(lost - kept, 'offset')} not saved before the election`,
    }
  })
  return {
    folder,
    ...(otherFolders.length === 0 ? {} : { otherFolders }),
    failingBrokers: [],
    partitions,
    durationMs: 0,
  }
}
