import { dirname } from 'node:path'
import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { isPartOfLogCopy } from '../../../assessment/steps/step-key.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import { copyLogs, previewCopy } from '../../../disks/copy/copy-logs.js'
import type { CopyCheck, CopyOptions, CopyRequest, CopyResult } from '../../../disks/copy/request.js'
import { undoCopy } from '../../../disks/copy/undo-copy.js'
import type { Disks } from '../../../hosts/disks.js'
import type { Hosts } from '../../../hosts/hosts.js'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import type { IncidentEvent } from '../../../incident/state/event.js'
import { isCompacted, partitionName } from '../../../kafka/cluster/snapshot.js'
import { parseHostPath } from '../../../lib/files/host-path.js'
import { RefusedError } from '../../../lib/refused.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { counted, durationText, shareText } from '../../../lib/text/wording.js'
import { performInspect } from '../inspection/examine.js'
import type { StepOutcome } from '../ports/operator.js'
import {
  brokerDiskAccess,
  type StepJob,
  type StepPortsWithOptionalCluster,
  salvageFolderOf,
  suggestedCommandLine,
} from '../ports/performing.js'
import { timestampedFolderPath } from './perform-save.js'

/** The speed that a preview's time estimate assumes: that of a hard disk, or of a 1 Gbit/s network. */
const ASSUMED_COPY_BYTES_PER_SECOND = 100 * 1024 * 1024
/** The estimated overhead for each log: its small files, syncs and round trips. */
const [LOCAL_LOG_MS, HOST_LOG_MS] = [100, 1_000]

/** Replaces logs of a stopped broker with those of a readable disk. Later steps save and replay what cannot be copied. */
export async function performCopy(
  { assessment, step, action }: StepJob<'copy'>,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const { clock, stop, onEvent } = performer
  const { broker, dirs, logs } = action
  const request = requestOf(assessment, action, salvageFolderOf(assessment, performer), clock.now(), performer.hosts)
  const { clusterId, folder } = request
  const onChecked = (): Promise<unknown> =>
    record(performer, clusterId, { type: 'logsReplaced', broker, partitions: logs, folder, at: clock.now() })
  const onProgress = (done: number, total: number): void => onEvent({ type: 'count', done, total, unit: 'byte' })
  const result = await orSkip(step, copyLogs(request, { stop, now: () => clock.now(), onChecked, onProgress }))
  const copied = result.partitions.filter(({ outcome }) => outcome === 'copied').length
  const isDone = result.partitions.every(({ outcome }) => outcome === 'copied' || outcome === 'refused')
  const readBack = await performInspect(assessment, { broker, mounts: dirs }, performer)
  const tried: IncidentEvent[] = isDone ? [{ type: 'copyTried', broker, partitions: logs, at: clock.now() }] : []
  const kept = copied === 0 || result.keptIn.length === 0 ? '' : ` Its old logs are in ${result.keptIn.join(' and ')}.`
  const isOnHost = dirs.some((dir) => parseHostPath(dir) !== null)
  const undoable = copied === 0 ? '' : ` undo-copy can reverse the copy with the journal in ${folder}.`
  return {
    isDone,
    text: `Copied ${shareText(copied, logs.length, 'log')} to broker ${broker}.${kept}${undoable}`,
    ...(copied > 0 && { undo: suggestedCommandLine(isOnHost ? performer : {}, 'undo-copy', folder) }),
    notes: [...copyProblemLines(result), ...readBack.notes],
    events: [...(readBack.events ?? []), ...tried],
  }
}

/**
 * Describes the space and time that a copy needs, and what it would leave out. It only reads. Empty unless the step is
 * part of a copy.
 * @throws RefusedError if the copy is refused, or if the step would stop a broker although no log can be copied
 */
export async function previewOfCopy(
  assessment: Assessment,
  step: Step,
  salvages: string,
  hosts?: Hosts,
): Promise<string[]> {
  const action = assessment.steps.find(({ kind }) => kind === 'copy')?.action
  if (!isPartOfLogCopy(step.action) || action?.kind !== 'copy') return []
  const request = requestOf(assessment, action, salvages, new Date(), hosts)
  const { space, partitions, writtenBytes, keptIn } = await orSkip(step, previewCopy(request))
  const refused = partitions.filter(({ refusal }) => refusal !== null)
  const [first] = refused
  if (step.kind === 'stop' && refused.length === partitions.length) throw refusalOf(step, `${first?.refusal}`)
  const needs = space.map(
    ({ path, neededBytes, freeBytes }) => `${bytesText(neededBytes)} of ${bytesText(freeBytes)} free at ${path}`,
  )
  const logMs = [...request.source.dirs, ...request.target.dirs].some(parseHostPath) ? HOST_LOG_MS : LOCAL_LOG_MS
  const ms = (2 * writtenBytes * 1_000) / ASSUMED_COPY_BYTES_PER_SECOND + (partitions.length - refused.length) * logMs
  const basis = `${bytesText(writtenBytes)} are written and read back at ${bytesText(ASSUMED_COPY_BYTES_PER_SECOND)}/s`
  const estimate = `It takes about ${durationText(Math.max(1_000, ms))} if ${basis}, with ${logMs / 1_000} s for each log.`
  const parents = keptIn.map(dirname).join(' and ')
  return [
    ...(needs.length === 0 ? [] : [`The copy needs ${needs.join(', and ')}.`, estimate]),
    ...(keptIn.length === 0 ? [] : [`The old logs stay on their disk, in a new folder in ${parents}.`]),
    ...(first === undefined ? [] : [`It leaves out ${partitionsText(refused)}: ${first.refusal}`]),
  ]
}

function requestOf(
  assessment: Assessment,
  action: StepJob<'copy'>['action'],
  salvages: string,
  at: Date,
  hosts: Hosts | undefined,
): CopyRequest {
  const { broker, dirs, from, logs, folder } = action
  const { clusterId, topicConfigs } = assessment.reading.snapshot
  return {
    clusterId,
    source: { broker: from.broker, dirs: from.mounts },
    target: { broker, dirs },
    partitions: logs.map(({ displaced, ...log }) => ({
      ...log,
      target: displaced,
      isCompacted: isCompacted(topicConfigs.get(log.topic)),
    })),
    folder: folder ?? timestampedFolderPath(salvages, 'copy', at),
    disks: brokerDiskAccess(hosts, assessment),
  }
}

function orSkip<T>(step: Step, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) =>
    Promise.reject(error instanceof RefusedError ? refusalOf(step, error.message) : error),
  )
}

/** Adds to a refusal how to continue without the copy, so that it does not look like the end of the recovery. */
function refusalOf({ id }: Step, why: string): RefusedError {
  return new RefusedError(
    'step',
    `${why.replace(/\.$/, '')}. To go on without the copy, run recover --step ${id} --skip`,
  )
}

/** One line for each partition that a copy or its undo could not process, with the reason. */
export function copyProblemLines({ partitions }: CopyResult<string>): string[] {
  return partitions.flatMap((result) => ('reason' in result ? [`${partitionName(result)}: ${result.reason}`] : []))
}

/**
 * Undoes the copy whose journal is in `folder`. The incident state first forgets the logs that the preview lists
 * (`partitions`), so that no step relies on them or copies them again.
 */
export async function undoLogCopyAndUpdateIncident(
  stores: IncidentStores,
  folder: string,
  { clusterId, target: { broker }, partitions }: CopyCheck,
  options: CopyOptions,
  disks: Disks,
): Promise<CopyResult<'restored'>> {
  const at = new Date()
  const isRecorded = (await stores.progress.load(clusterId)).id !== null
  const events: IncidentEvent[] = [
    { type: 'logsReplaced', broker, partitions, folder, at },
    { type: 'copyTried', broker, partitions, at },
  ]
  if (isRecorded && partitions.length > 0) await record(stores, clusterId, ...events)
  const result = await undoCopy(folder, options, disks)
  const restored = result.partitions.filter(({ outcome }) => outcome === 'restored')
  const text = `Undid the copy of ${counted(restored.length, 'log')} on broker ${broker}.`
  const step = { id: `undo-${at.getTime()}`, kind: 'undoCopy', title: text, reason: '', broker, partitions: restored }
  if (isRecorded) await record(stores, clusterId, { type: 'step', step, result: 'done', text, at: new Date() })
  return result
}
