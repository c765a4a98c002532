import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { RecordsToSave } from '../../../assessment/steps/step.js'
import { type MountedLogDir, openLogDirs } from '../../../disks/log-dir/mounted-log-dir.js'
import { HostError } from '../../../hosts/files.js'
import { record } from '../../../incident/incident-stores.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../../kafka/cluster/snapshot.js'
import type { Loss } from '../../../kafka/replication/loss.js'
import { distinctOffsets } from '../../../kafka/replication/loss.js'
import { offsetsIn } from '../../../kafka/replication/ranges.js'
import { unlessStopped } from '../../../lib/deadline.js'
import { freeName } from '../../../lib/files/free-name.js'
import type { SalvageEvent } from '../../../salvage/events.js'
import {
  type DiskReadOptions,
  findRecordsOnlyOnDisk,
  type RecordsOnlyOnDisk,
} from '../../../salvage/from-disk/lost-on-disk.js'
import { saveInPasses } from '../../../salvage/from-disk/save-in-passes.js'
import { rememberSalvage } from '../../../salvage/produce/history-folders.js'
import type { PartitionLoss } from '../../../salvage/take/partition-salvage.js'
import type { ClusterToSave } from '../../../salvage/take/take.js'
import { takeSalvage } from '../../../salvage/take/take-salvage.js'
import { withEmptyLeadersIn } from '../../../salvage/whole-disks/whole-logs.js'
import { withPartitionCount } from '../ports/meter.js'
import type { StepOutcome } from '../ports/operator.js'
import {
  brokerDiskAccess,
  type StepJob,
  type StepPortsWithOptionalCluster,
  salvageFolderOf,
} from '../ports/performing.js'
import { recordingSavedPart, salvageSavedEvent } from './record-salvage.js'
import { saveOutcome } from './save-outcome.js'

/**
 * Copies the records that a later step would truncate into a new folder on this machine (a salvage), from running
 * brokers or from a stopped broker's disk. `saveOutcome` decides about those that are still missing afterwards.
 * @param fetched stands in for the brokers if the records were fetched already
 */
export async function performSave(
  job: StepJob<'save'>,
  performer: StepPortsWithOptionalCluster,
  fetched?: ClusterToSave,
): Promise<StepOutcome> {
  const { folders, clock, journals, stop, requestTimeoutMs } = performer
  const { action } = job
  const { clusterId } = job.assessment.reading.snapshot
  const wanted = new Map(action.records.map((records) => [partitionName(records), records]))
  const options = {
    maxBytesPerSecond: action.disk === null ? performer.maxBytesPerSecond : null,
    requestTimeoutMs,
    timeLimitMs: null,
    stop,
    acceptedBrokers: new Set(action.failingBrokers),
  }
  const emit = (event: SalvageEvent): void => performer.onEvent({ type: 'salvage', event })
  let folder: string | undefined
  const take: TakeFrom = async (source) => {
    const partitions = source.partitions.flatMap((partition) => {
      const records = wanted.get(partitionName(partition))
      return records === undefined ? [] : [{ ...partition, loss: lossOfWanted(records) }]
    })
    const parent = salvageFolderOf(job.assessment, performer)
    folder ??= timestampedFolderPath(parent, 'salvage', clock.now())
    const plan = { clusterId, planId: action.disk === null ? randomUUID() : null, partitions }
    const ports = { clock, processes: journals.processes }
    // `isOfStep` marks the folder as a step's own. Only such a folder is deleted if its records turn out not to be
    // needed.
    const report = await takeSalvage(source.cluster, plan, folder, ports, options, emit).catch(
      recordingSavedPart(performer, folder, { isOfStep: true }),
    )
    await rememberSalvage(folders.salvageIndex, clusterId, folder)
    // Record this pass at once. A second pass over a dying disk can take long, and may be stopped or fail.
    await record(performer, clusterId, salvageSavedEvent(folder, report, clock.now(), { isOfStep: true }))
    return saveOutcome(job, { report, problems: source.problems, isStopped: stop.aborted, at: clock.now() })
  }
  if (action.disk === null) return take(brokersAsSource(job, fetched ?? performer.cluster))
  return saveFromDisk(job, action.disk, performer, take).catch((error: unknown) => {
    if (!(error instanceof HostError)) throw error
    return { isDone: false, text: `The save did not finish, and nothing is given up. ${error.message}`, notes: [] }
  })
}

/** Saves the records that a step of another kind is about to remove from running brokers. `logs` were just read. */
export function saveBeforeRemoving(
  { assessment, step }: Pick<StepJob<'save'>, 'assessment' | 'step'>,
  records: readonly RecordsToSave[],
  logs: readonly PartitionEvidence[],
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const offsets = offsetsIn(records.flatMap(({ replicas }) => replicas.flatMap(({ ranges }) => ranges)))
  const action = { kind: 'save', disk: null, records, offsets, failingBrokers: [] } as const
  const reading = { ...assessment.reading, logs: new Map(logs.map((one) => [partitionName(one.state), one])) }
  return performSave({ assessment: { ...assessment, reading }, step, action }, performer)
}

/** Returns an unused path below `parent`, such as `salvage-20260101T030000Z`. */
export function timestampedFolderPath(parent: string, kind: string, at: Date): string {
  return freeName(join(parent, timestampedName(kind, at)))
}

export function timestampedName(kind: string, at: Date): string {
  return `${kind}-${at.toISOString().replace(/[-:]|\.\d+/g, '')}`
}

export function lossOfWanted({ replicas }: Pick<RecordsToSave, 'replicas'>): Loss {
  const atLeast = distinctOffsets(replicas.flatMap(({ ranges }) => ranges))
  const perReplica = replicas.map(({ broker, ranges }) => ({ broker, offsets: offsetsIn(ranges), ranges }))
  return { known: atLeast, atLeast, perReplica }
}

interface Source {
  readonly cluster: ClusterToSave
  readonly partitions: readonly Omit<PartitionLoss, 'loss'>[]
  /** One line for each log that could not be opened. */
  readonly problems: readonly string[]
}

type TakeFrom = (source: Source) => Promise<StepOutcome>

async function saveFromDisk(
  { assessment, action }: StepJob<'save'>,
  { broker, mounts }: NonNullable<StepJob<'save'>['action']['disk']>,
  { hosts, clock, stop, requestTimeoutMs, onEvent }: StepPortsWithOptionalCluster,
  take: TakeFrom,
): Promise<StepOutcome> {
  const { snapshot } = assessment.reading
  const states = action.records.flatMap((records) => findPartition(snapshot.partitions, records) ?? [])
  const disks = brokerDiskAccess(hosts, assessment)
  let outcome: StepOutcome = { isDone: false, text: 'Stopped before anything was saved.', notes: [] }
  const opened = await unlessStopped(openLogDirs(mounts, { disks, broker }), stop)
  if (opened === null) return outcome
  const notice = (text: string): void => onEvent({ type: 'note', text })
  return saveInPasses(disks, opened, { clock, stop, requestTimeoutMs, notice }, async (dirs) => {
    const found = await withPartitionCount(onEvent, 'read disk', (onCount) =>
      unlessStopped(openDisk(dirs, snapshot, states, { depth: 'tail', stop, onCount }), stop),
    )
    if (found === null) return outcome
    // If a slow read was skipped, a log's end may not have been reached. It is not reported as unknown, because the
    // skipped bytes are not known to be damaged, and the earlier inspection has shown where the log ends.
    const partitions = found.plan.partitions.map((partition) =>
      dirs.some((dir) => dir.hasUnread?.(partition)) ? { ...partition, unknownEnds: [] } : partition,
    )
    const problems = [
      ...found.replicas.flatMap(({ unreadable }) => unreadable),
      ...found.notFound.map((partition) => `${partitionName(partition)}: no folder of it is in ${mounts.join(', ')}`),
    ]
    outcome = await take({ cluster: found.disk, partitions, problems })
    return outcome
  })
}

function brokersAsSource({ assessment, action }: StepJob<'save'>, cluster: ClusterToSave | null): Source {
  const { logs } = assessment.reading
  if (cluster === null) throw new TypeError('a save from brokers needs a broker')
  const partitions = action.records.flatMap(({ topic, partition }) => {
    const evidence = logs.get(partitionName({ topic, partition }))
    return evidence === undefined ? [] : [{ topic, partition, topicId: evidence.state.topicId, evidence }]
  })
  return { cluster, partitions, problems: [] }
}

/** Opens these partitions' logs on a disk. Each is compared with an empty leader, so that all its records can be saved. */
async function openDisk(
  dirs: readonly MountedLogDir[],
  snapshot: ClusterSnapshot,
  states: readonly PartitionState[],
  options: DiskReadOptions,
): Promise<RecordsOnlyOnDisk> {
  const elected = withEmptyLeadersIn(snapshot, states)
  return findRecordsOnlyOnDisk(dirs, { clusterId: snapshot.clusterId, elected }, undefined, options)
}
