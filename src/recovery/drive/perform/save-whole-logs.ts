import type { Assessment } from '../../../assessment/assessment.js'
import type { MountedLogDir } from '../../../disks/log-dir/mounted-log-dir.js'
import type { ElectedPartition } from '../../../election/files/report-file.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { findRecordsOnlyOnDisk } from '../../../salvage/from-disk/lost-on-disk.js'
import { rememberSalvage } from '../../../salvage/produce/history-folders.js'
import { salvageTotals } from '../../../salvage/report.js'
import type { PartitionLoss } from '../../../salvage/take/partition-salvage.js'
import { takeSalvage } from '../../../salvage/take/take-salvage.js'
import { withPartitionCount } from '../ports/meter.js'
import { type StepPortsWithOptionalCluster, salvageFolderOf } from '../ports/performing.js'
import { timestampedFolderPath } from './perform-save.js'

export interface SavedLogs {
  /** Null if the logs hold nothing to save. */
  readonly folder: string | null
  readonly records: number
  /** One line for each log that was not saved completely. */
  readonly problems: readonly string[]
}

/**
 * Saves all records of these logs from a disk into a new folder (a salvage). It is for logs that no broker reports,
 * such as rescued segments. The caller records the folder in the incident state.
 * @param logs made by `withEmptyLeader`, which pretends that the leader has no records, so that all count as lost
 * @param narrowed leaves out the offsets that are not wanted
 * @throws SalvageFolderError, InputFileError
 */
export async function saveWholeLogs(
  assessment: Assessment,
  dirs: readonly MountedLogDir[],
  logs: readonly ElectedPartition[],
  performer: StepPortsWithOptionalCluster,
  narrowed = (whole: PartitionLoss): PartitionLoss => whole,
): Promise<SavedLogs> {
  const { clock, folders, journals, stop, requestTimeoutMs, onEvent } = performer
  const { clusterId } = assessment.reading.snapshot
  const found = await withPartitionCount(onEvent, 'read disk', (onCount) =>
    findRecordsOnlyOnDisk(dirs, { clusterId, elected: logs }, undefined, { stop, onCount }),
  )
  const unreadable = found.replicas.flatMap((replica) => replica.unreadable)
  const partitions = found.plan.partitions.map(narrowed).filter(({ loss }) => loss.known !== 0)
  if (partitions.length === 0) return { folder: null, records: 0, problems: unreadable }
  const folder = timestampedFolderPath(salvageFolderOf(assessment, performer), 'salvage', clock.now())
  const report = await takeSalvage(
    found.disk,
    { ...found.plan, partitions },
    folder,
    { clock, processes: journals.processes },
    { maxBytesPerSecond: null, requestTimeoutMs, timeLimitMs: null, stop, acceptedBrokers: new Set() },
    (event) => onEvent({ type: 'salvage', event }),
  )
  await rememberSalvage(folders.salvageIndex, clusterId, folder)
  const incomplete = report.partitions.flatMap((one) =>
    one.incomplete === null ? [] : `${partitionName(one)}: ${one.incomplete}`,
  )
  return { folder, records: salvageTotals(report).records, problems: [...unreadable, ...incomplete] }
}
