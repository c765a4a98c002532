import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { RecordsToSave } from '../../assessment/steps/step.js'
import { partitionsText } from '../../assessment/steps/text.js'
import type { IncidentEvent, PartitionRanges } from '../../incident/event.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type ClusterSnapshot, isCompacted, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { offsetsIn, withoutRanges } from '../../kafka/replication/ranges.js'
import { unlessStopped } from '../../lib/deadline.js'
import { freeName } from '../../lib/files/free-name.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { counted } from '../../lib/text/wording.js'
import { stoppable } from '../../salvage/files/hosts.js'
import {
  type DiskReadOptions,
  findRecordsOnlyOnDisk,
  type RecordsOnlyOnDisk,
} from '../../salvage/log-dir/lost-on-disk.js'
import { type MountedLogDir, openLogDirs } from '../../salvage/log-dir/mounted-log-dir.js'
import { readManifest } from '../../salvage/manifest-file.js'
import { rememberSalvage } from '../../salvage/produce/history-folders.js'
import type { PartitionLoss } from '../../salvage/take/partition-salvage.js'
import type { ClusterToSave } from '../../salvage/take/take.js'
import { takeSalvage } from '../../salvage/take/take-salvage.js'
import { withEmptyLeader } from '../../salvage/whole-disks/whole-logs.js'
import { partitionCountReporter } from './meter.js'
import type { StepOutcome } from './operator.js'
import { brokerDiskAccess, type StepJob, type StepPortsWithOptionalCluster } from './performing.js'
import { mergeRangesByPartition, salvageSavedEvent } from './record-salvage.js'

/** Saves the step's records into a new folder. Unreadable records fail the step, unless the operator accepted their loss. */
export async function performSave(
  { assessment, step, action }: StepJob<'save'>,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const { folders, clock, journals, stop, requestTimeoutMs } = performer
  const { snapshot } = assessment.reading
  const { clusterId } = snapshot
  const source = await unlessStopped(sourceOf({ assessment, action }, performer), stop)
  // The operator stopped the save. Throwing would record it as failed, and the next save could give these records up.
  if (source === null) return { isDone: false, text: 'Stopped before anything was saved.', notes: [] }
  const wanted = new Map(action.records.map((records) => [partitionName(records), records]))
  const partitions = source.partitions.flatMap((partition) => {
    const records = wanted.get(partitionName(partition))
    return records === undefined ? [] : [{ ...partition, loss: lossOfWanted(records) }]
  })
  makeFolder(folders.salvages)
  const folder = timestampedFolderPath(folders.salvages, 'salvage', clock.now())
  const options = {
    maxBytesPerSecond: action.disk === null ? performer.maxBytesPerSecond : null,
    requestTimeoutMs,
    timeLimitMs: null,
    stop,
    acceptedBrokers: new Set(action.failingBrokers),
  }
  const plan = { clusterId, planId: action.disk === null ? randomUUID() : null, partitions }
  const report = await takeSalvage(
    source.cluster,
    plan,
    folder,
    { clock, processes: journals.processes },
    options,
    (event) => performer.onEvent({ type: 'salvage', event }),
  )
  const manifest = await readManifest(folder)
  await rememberSalvage(folders.salvageIndex, clusterId, folder)
  const held = new Map(mergeRangesByPartition(manifest.files).map((saved) => [partitionName(saved), saved.ranges]))
  const lacking = offsetRangesToSave(action)
    .map((records) => ({ ...records, ranges: withoutRanges(records.ranges, held.get(partitionName(records)) ?? []) }))
    .filter(({ ranges }) => ranges.length > 0)
  const isGivenUp = lacking.length > 0 && step.accept.includes('salvageIncomplete') && !stop.aborted
  const at = clock.now()
  const events: IncidentEvent[] = [
    salvageSavedEvent(folder, manifest, at),
    ...(isGivenUp ? [{ type: 'recordsGivenUp' as const, partitions: lacking, at }] : []),
  ]
  const records = report.partitions.reduce((sum, partition) => sum + partition.records, 0)
  const missing = counted(offsetsIn(lacking.flatMap(({ ranges }) => ranges)), 'offset')
  const why = isGivenUp ? 'gave up' : stop.aborted ? 'stopped before' : 'could not read'
  const rest = lacking.length === 0 ? '' : `; ${why} ${missing} of ${partitionsText(lacking)}`
  return {
    isDone: lacking.length === 0 || isGivenUp,
    text: `Saved ${counted(records, 'record')} to ${folder}${rest}.`,
    notes: report.partitions.flatMap((partition) =>
      partition.incomplete === null ? [] : [`${partitionName(partition)}: ${partition.incomplete}`],
    ),
    events,
  }
}

/** Returns an unused path below `parent`, such as `salvage-20260101T030000Z`. */
export function timestampedFolderPath(parent: string, kind: string, at: Date): string {
  return freeName(join(parent, `${kind}-${at.toISOString().replace(/[-:]|\.\d+/g, '')}`))
}

/** The offset ranges that a save step should save, merged over all replicas of each partition. */
export function offsetRangesToSave({ records }: StepJob<'save'>['action']): PartitionRanges[] {
  return mergeRangesByPartition(
    records.flatMap((wanted) => wanted.replicas.map(({ ranges }) => ({ ...wanted, ranges }))),
  )
}

function lossOfWanted({ replicas }: RecordsToSave): Loss {
  const atLeast = distinctOffsets(replicas.flatMap(({ ranges }) => ranges))
  const perReplica = replicas.map(({ broker, ranges }) => ({ broker, offsets: offsetsIn(ranges), ranges }))
  return { known: atLeast, atLeast, perReplica }
}

interface Source {
  readonly cluster: ClusterToSave
  readonly partitions: readonly Omit<PartitionLoss, 'loss'>[]
}

async function sourceOf(
  { assessment, action }: Omit<StepJob<'save'>, 'step'>,
  { cluster, hosts, stop, onEvent }: StepPortsWithOptionalCluster,
): Promise<Source> {
  const { snapshot, logs } = assessment.reading
  if (action.disk !== null) {
    const states = action.records.flatMap((records) => findPartition(snapshot.partitions, records) ?? [])
    const dirs = await openLogDirs(action.disk.mounts, {
      disks: stoppable(brokerDiskAccess(hosts, assessment), stop),
      broker: action.disk.broker,
    })
    const { disk, plan } = await openDisk(dirs, snapshot, states, {
      depth: 'tail',
      stop,
      onCount: partitionCountReporter(onEvent, 'read disk'),
    })
    return { cluster: disk, partitions: plan.partitions }
  }
  if (cluster === null) throw new TypeError('a save from brokers needs a broker')
  const partitions = action.records.flatMap(({ topic, partition }) => {
    const evidence = logs.get(partitionName({ topic, partition }))
    return evidence === undefined ? [] : [{ topic, partition, topicId: evidence.state.topicId, evidence }]
  })
  return { cluster, partitions }
}

/** Opens these partitions' logs on a disk. Each is compared with an empty leader, so that all its records can be saved. */
async function openDisk(
  dirs: readonly MountedLogDir[],
  snapshot: ClusterSnapshot,
  states: readonly PartitionState[],
  options: DiskReadOptions,
): Promise<RecordsOnlyOnDisk> {
  const elected = states.map((state) => {
    const config = snapshot.topicConfigs.get(state.topic)
    return withEmptyLeader(state, { isCompacted: isCompacted(config), isTiered: config?.remoteStorage === true })
  })
  return findRecordsOnlyOnDisk(dirs, { clusterId: snapshot.clusterId, elected }, undefined, options)
}
