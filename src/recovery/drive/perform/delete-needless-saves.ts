import type { Assessment } from '../../../assessment/assessment.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import { record } from '../../../incident/incident-stores.js'
import { isHeldInSync, precautionsOf } from '../../../incident/ledger/needless-saves.js'
import type { SavedRanges, StepResult, WatchedPartition } from '../../../incident/state/progress.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { withoutRanges } from '../../../kafka/replication/ranges.js'
import { untilStopped } from '../../../lib/deadline.js'
import { lockFolder } from '../../../lib/files/folder-lock.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { errorText } from '../../../lib/text/error-text.js'
import { counted } from '../../../lib/text/wording.js'
import { deleteSaved } from '../../../salvage/folder/delete-saved.js'
import { readManifest } from '../../../salvage/manifest-file.js'
import type { ConfirmedStepPorts, StepPortsWithOptionalCluster } from '../ports/performing.js'

interface Precaution {
  readonly watched: WatchedPartition
  readonly save: SavedRanges
}

/**
 * Once no step is left, deletes the records that steps have saved as a precaution, where the in-sync replicas are proven
 * to hold them. They are copies of customer data, and can be large. What cannot be proven now waits for a later run.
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
  if (precautions.length === 0) return false
  let hasChanged = false
  try {
    const needless = await untilStopped(heldInSync(precautions, ports), ports.stop)
    for (const [folder, some] of Map.groupBy(needless, ({ save }) => save.folder)) {
      hasChanged = (await deleteFrom(folder, some, ports)) || hasChanged
    }
  } catch (error) {
    ports.onEvent({ type: 'note', text: `Records that were saved as a precaution stay on disk: ${errorText(error)}` })
  }
  return hasChanged
}

async function heldInSync(
  precautions: readonly Precaution[],
  { cluster, requestTimeoutMs: durationMs }: ConfirmedStepPorts,
): Promise<Precaution[]> {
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
    const partitions = proven.map(({ watched: { topic, partition } }) => ({ topic, partition }))
    const files = partitions.flatMap((partition) => filesOf.get(partitionName(partition)) ?? [])
    const total = (unit: 'records' | 'bytes'): number => files.reduce((sum, file) => sum + file[unit], 0)
    const what = `${counted(total('records'), 'record')} (${bytesText(total('bytes'))}) of ${partitionsText(partitions)} from ${folder}`
    const reason = 'They were saved as a precaution, and every in-sync replica has them.'
    const step = { id: 'deleteSave', kind: 'deleteSave', title: `Delete ${what}.`, reason, broker: null, partitions }
    const entry = (result: StepResult, text: string) =>
      ({ type: 'step', step, result, text, at: ports.clock.now() }) as const
    // The incident state forgets the save before its files are deleted, so that it never counts on a missing file.
    const forgotten = { type: 'saveDeleted', folder, partitions, at: ports.clock.now() } as const
    await record(ports, manifest.clusterId, entry('begun', step.title), forgotten)
    const ended = await deleteSaved(folder, manifest, partitions).then(
      () => entry('done', `Deleted ${what}. ${reason}`),
      (error: unknown) => entry('failed', `Could not delete ${what}: ${errorText(error)}. ${reason}`),
    )
    await record(ports, manifest.clusterId, ended)
    ports.onEvent({ type: 'result', isDone: ended.result === 'done', text: ended.text })
    return true
  } finally {
    await release()
  }
}
