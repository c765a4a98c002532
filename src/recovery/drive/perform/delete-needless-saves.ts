import { rm } from 'node:fs/promises'
import type { Assessment } from '../../../assessment/assessment.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import { record } from '../../../incident/incident-stores.js'
import { isHeldInSync, type Precaution, precautionsOf } from '../../../incident/ledger/needless-saves.js'
import type { IncidentEvent } from '../../../incident/state/event.js'
import type { StepResult } from '../../../incident/state/progress.js'
import { partitionName, type TopicPartition, topicPartitionOf } from '../../../kafka/cluster/snapshot.js'
import { withoutRanges } from '../../../kafka/replication/ranges.js'
import { untilStopped } from '../../../lib/deadline.js'
import { lockFolder } from '../../../lib/files/folder-lock.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { errorText } from '../../../lib/text/error-text.js'
import { counted } from '../../../lib/text/wording.js'
import { deleteSaved } from '../../../salvage/folder/delete-saved.js'
import { readManifest } from '../../../salvage/manifest-file.js'
import type { ConfirmedStepPorts, StepPortsWithOptionalCluster } from '../ports/performing.js'
import { type DisplacedLog, displacedLogsOf } from './displaced-logs.js'

/**
 * Once no step is left, deletes the records that steps have saved as a precaution or kept for an undo, where the in-sync
 * replicas are proven to hold them. They are copies of customer data, and can be large. What cannot be proven now waits
 * for a later run.
 * @returns whether the incident state has changed
 */
export async function deleteNeedlessSaves(
  assessment: Assessment,
  { cluster, ...others }: StepPortsWithOptionalCluster,
): Promise<boolean> {
  const { reading, incident } = assessment
  if (cluster === null || !reading.isLive || others.readOnly) return false
  // If the operator has selected only some partitions, the others may still have steps left.
  if (assessment.choices.selection !== undefined) return false
  const ports = { ...others, cluster }
  const precautions = incident.progress.partitions
    .flatMap((watched) => precautionsOf(watched).map((save) => ({ watched, save })))
    .filter(({ save: { folder, isOfStep } }) => isOfStep && !reading.missingFolders.has(folder))
  let hasChanged = false
  try {
    const needless = await untilStopped(heldInSync(precautions, ports), ports.stop)
    for (const [folder, some] of Map.groupBy(needless, ({ save }) => save.folder)) {
      hasChanged = (await deleteFrom(folder, some, ports)) || hasChanged
    }
    const displaced = displacedLogsOf(incident.progress, reading.snapshot).then((logs) => heldInSync(logs, ports))
    for (const [folder, logs] of Map.groupBy(await untilStopped(displaced, ports.stop), (log) => log.copyFolder)) {
      hasChanged = (await deleteDisplaced(reading.snapshot.clusterId, folder, logs, ports)) || hasChanged
    }
  } catch (error) {
    ports.onEvent({ type: 'note', text: `Records that were saved as a precaution stay on disk: ${errorText(error)}` })
  }
  return hasChanged
}

async function heldInSync<Kept extends Precaution>(
  precautions: readonly Kept[],
  { cluster, requestTimeoutMs: durationMs }: ConfirmedStepPorts,
): Promise<Kept[]> {
  if (precautions.length === 0) return []
  const { found } = await cluster.readPartitions([...new Set(precautions.map(({ watched }) => watched))])
  const [evidence, limits] = await Promise.all([
    cluster.readReplicaLogs(found, { durationMs, history: true, placements: false }),
    cluster.records.topicLimits([...new Set(found.map(({ topic }) => topic))]),
  ])
  const logs = new Map(evidence.map((read) => [partitionName(read.state), read]))
  return precautions.filter(({ watched, save }) => {
    const [read, minIsr] = [logs.get(partitionName(watched)), limits.get(watched.topic)?.minInsyncReplicas]
    return read !== undefined && minIsr != null && isHeldInSync(save, watched, read, minIsr)
  })
}

/**
 * Deletes the saved files of these partitions, but only of those whose files hold no more than the offsets that were
 * compared. Returns whether the incident state has changed.
 */
async function deleteFrom(
  folder: string,
  needless: readonly Precaution[],
  ports: ConfirmedStepPorts,
): Promise<boolean> {
  const release = await lockFolder(folder, ports.journals.processes)
  try {
    const manifest = await readManifest(folder)
    const filesOf = Map.groupBy(manifest.files, partitionName)
    const proven = needless.filter(({ watched, save }) =>
      filesOf.get(partitionName(watched))?.every(({ ranges }) => withoutRanges(ranges, save.ranges).length === 0),
    )
    if (proven.length === 0) return false
    const partitions = proven.map(({ watched }) => topicPartitionOf(watched))
    const files = partitions.flatMap((partition) => filesOf.get(partitionName(partition)) ?? [])
    const reason = 'They were saved as a precaution, and every in-sync replica has them.'
    // The incident state forgets the save before its files are deleted, so that it never counts on a missing file.
    const events = [{ type: 'saveDeleted', folder, partitions, at: ports.clock.now() }] as const
    const deletion = { ...ofRecords(folder, partitions, files), clusterId: manifest.clusterId, reason, events }
    await deleteAndRecord(deletion, () => deleteSaved(folder, manifest, partitions), ports)
    return true
  } finally {
    await release()
  }
}

/** Deletes displaced logs from the folder of their copy. Its journal stays. Returns whether they are gone. */
function deleteDisplaced(
  clusterId: string,
  folder: string,
  logs: readonly DisplacedLog[],
  ports: ConfirmedStepPorts,
): Promise<boolean> {
  const partitions = logs.map(({ watched }) => topicPartitionOf(watched))
  const reason = 'They were kept to undo the copy, which is no longer possible, and every in-sync replica has them.'
  const remove = () => Promise.all(logs.map(({ save }) => rm(save.folder, { recursive: true })))
  return deleteAndRecord({ ...ofRecords(folder, partitions, logs), clusterId, reason, events: [] }, remove, ports)
}

function ofRecords(
  folder: string,
  partitions: readonly TopicPartition[],
  files: readonly { readonly records: number; readonly bytes: number }[],
): Pick<Deletion, 'kind' | 'what' | 'partitions'> {
  const total = (unit: 'records' | 'bytes'): number => files.reduce((sum, file) => sum + file[unit], 0)
  const what = `${counted(total('records'), 'record')} (${bytesText(total('bytes'))}) of ${partitionsText(partitions)} from ${folder}`
  return { kind: 'deleteSave', what, partitions }
}

interface Deletion {
  readonly clusterId: string
  /** The step kind in the timeline. */
  readonly kind: string
  /** What is deleted, as the object of a sentence. */
  readonly what: string
  readonly partitions: readonly TopicPartition[]
  readonly reason: string
  /** What the incident state has to know before any file is deleted. */
  readonly events: readonly IncidentEvent[]
  /** Whether there is no incident. Nothing is recorded then, since the next incident would inherit the entries. */
  readonly isOutsideIncident?: boolean
}

/** Notes a deletion in the timeline before and after `remove`, and reports it. Returns whether it has succeeded. */
export async function deleteAndRecord(
  { clusterId, kind, what, partitions, reason, events, isOutsideIncident }: Deletion,
  remove: () => Promise<unknown>,
  ports: StepPortsWithOptionalCluster,
): Promise<boolean> {
  const step = { id: kind, kind, title: `Delete ${what}.`, reason, broker: null, partitions }
  const entry = (result: StepResult, text: string) =>
    ({ type: 'step', step, result, text, at: ports.clock.now() }) as const
  if (!isOutsideIncident) await record(ports, clusterId, entry('begun', step.title), ...events)
  const ended = await remove().then(
    () => entry('done', `Deleted ${what}. ${reason}`),
    (error: unknown) => entry('failed', `Could not delete ${what}: ${errorText(error)}. ${reason}`),
  )
  if (!isOutsideIncident) await record(ports, clusterId, ended)
  ports.onEvent({ type: 'result', isDone: ended.result === 'done', text: ended.text })
  return ended.result === 'done'
}
