import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { releaseHold, throughHold, withHold } from '../../../disks/copy/held-dirs.js'
import { moveAsideChange } from '../../../disks/inspection/check.js'
import { orderedRemedyChanges, toStartFault } from '../../../disks/inspection/diagnose.js'
import { asideFoldersOf } from '../../../disks/log-dir/aside-folder.js'
import { METADATA_FOLDER } from '../../../disks/log-dir/folder-names.js'
import { pathsOf } from '../../../disks/log-dir/mounted-log-dir.js'
import { applyRemedy } from '../../../disks/remedy/remedy.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import { nodeNameOf } from '../../../incident/nodes/node-state.js'
import { faultCausesText, isRemediable, type StartFault } from '../../../incident/state/start-faults.js'
import { isRunning } from '../../../kafka/cluster/nodes.js'
import { INTERNAL_TOPICS, partitionName, someNames } from '../../../kafka/cluster/snapshot.js'
import { parseHostPath, pathOnHost } from '../../../lib/files/host-path.js'
import { counted } from '../../../lib/text/wording.js'
import { SalvageFolderError } from '../../../salvage/folder/folder-error.js'
import { withEmptyLeader } from '../../../salvage/whole-disks/whole-logs.js'
import {
  type DiskExamination,
  type DiskExaminationPorts,
  type DiskExaminationRequest,
  examineBrokerDisks,
  findLogDirsOnHost,
  performInspect,
} from '../inspection/examine.js'
import { inspectAndDeclareHostDisks } from '../inspection/look.js'
import type { RemedyPlan, StepOutcome } from '../ports/operator.js'
import {
  brokerDiskAccess,
  type StepJob,
  type StepPortsWithOptionalCluster,
  suggestedCommandLine,
} from '../ports/performing.js'
import { timestampedFolderPath } from './perform-save.js'
import { recordWholeDisks } from './record-salvage.js'
import { saveWholeLogs } from './save-whole-logs.js'

// A remedy fixes files on a stopped node's disks that would harm its start, for example by replacing a damaged
// checkpoint or moving a folder aside. It has a journal on this machine, with which `undo-remedy` reverses it.

export type RemedyPlanPorts = DiskExaminationPorts & Pick<StepPortsWithOptionalCluster, 'hosts'>

/** Plans all remedy steps, by their ids. One whose disks cannot be read is left out, and is previewed when it is due. */
export async function planRemedies(assessment: Assessment, ports: RemedyPlanPorts): Promise<Map<string, RemedyPlan>> {
  const plans = new Map<string, RemedyPlan>()
  for (const step of assessment.steps) {
    const plan = await planRemedy(assessment, step, ports).catch(nullIfUnreadable)
    if (plan != null) plans.set(step.id, plan)
  }
  return plans
}

/** Works out what a remedy step would change on the broker's disks. It only reads. Undefined for any other kind of step. */
export async function planRemedy(
  assessment: Assessment,
  { action }: Step,
  ports: RemedyPlanPorts,
): Promise<RemedyPlan | undefined> {
  if (action.kind !== 'remedy') return undefined
  const place = await findLogDirsOnHost(assessment, action.broker, brokerDiskAccess(ports.hosts, assessment))
  const node = assessment.reading.snapshot.nodes?.find(({ id }) => id === action.broker)
  const rival = action.faults.find(({ code }) => code === 'rivalMetadata')
  const isRunningRival = rival !== undefined && node !== undefined && isRunning(node)
  const examined = isRunningRival ? expectedOfRival(place, rival) : examineBrokerDisks(assessment, place, ports)
  return remedyPlanOf(await examined, action)
}

/**
 * Predicts the diagnosis of a running node whose metadata log conflicts with the cluster's (a rival). Its disks cannot
 * be examined before it stops, but its remedy is always the same: it moves the metadata log's folder aside.
 */
async function expectedOfRival({ disks, mounts }: DiskExaminationRequest, fault: StartFault): Promise<Diagnosed> {
  const path = join(fault.directory, METADATA_FOLDER)
  return {
    findings: [{ ...fault, code: 'rivalMetadata', paths: [path], changes: [moveAsideChange(path)] }],
    writable: await asideFoldersOf(disks, await pathsOf(disks, mounts)),
  }
}

type Diagnosed = Pick<DiskExamination, 'findings' | 'writable'>

/**
 * Plans a remedy step: all automatic remedies, or, if the step's first fault has a risk to accept, only the remedy for
 * that kind of fault.
 */
function remedyPlanOf(
  { findings: all, writable }: Diagnosed,
  { faults: [first] }: StepJob<'remedy'>['action'],
): RemedyPlan {
  const findings = all.filter(({ isAutomatic, accept, code }) =>
    first?.accept === undefined ? isAutomatic : accept === first.accept && code === first.code,
  )
  const moving = findings.filter(({ changes }) => changes.some(({ kind }) => kind === 'aside'))
  return {
    dirs: writable,
    findings,
    changes: orderedRemedyChanges(findings),
    asides: [...new Set(moving.map(({ directory }) => pathOnHost(writable.get(directory) ?? directory)))],
  }
}

type PlannedChanges = Pick<RemedyPlan, 'dirs' | 'changes'>

export function makesSameChanges(first: PlannedChanges, second: PlannedChanges): boolean {
  return isDeepStrictEqual([first.dirs, first.changes], [second.dirs, second.changes])
}

/** Keeps the broker from starting, makes the previewed changes if the disks still need exactly these, and reads them again. */
export async function performRemedy(
  { assessment, action }: StepJob<'remedy'>,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const { broker } = action
  if (!performer.remedy?.changes.length) return inspectAndDeclareHostDisks(assessment, broker, null, performer)
  const { dirs, changes } = performer.remedy
  const disks = brokerDiskAccess(performer.hosts, assessment)
  const target = { broker, dirs: [...dirs.keys()] }
  if (changes.every(({ kind }) => kind === 'release')) {
    await releaseHold(disks, target)
    const after = await inspectAndDeclareHostDisks(assessment, broker, null, performer)
    return { ...after, text: `Released ${nodeNameOf(assessment, broker)}. ${after.text}` }
  }
  return withHold(disks, target, async (held) => {
    const place = await findLogDirsOnHost(assessment, broker, throughHold(disks))
    const examined = await examineBrokerDisks(assessment, place, performer)
    const now = remedyPlanOf(examined, action)
    const { findings } = now
    if (!makesSameChanges(now, { dirs, changes })) {
      return { isDone: false, text: 'The disks have changed since the preview, and nothing was changed.', notes: [] }
    }
    const saved = await saveUnservedLogs(assessment, examined, findings, performer)
    performer.stop.throwIfAborted()
    const folder = timestampedFolderPath(performer.folders.salvages, 'remedy', performer.clock.now())
    const { clusterId } = assessment.reading.snapshot
    const onProgress = (done: number): void =>
      performer.onEvent({ type: 'count', done, total: changes.length, unit: 'file' })
    const plan = { clusterId, broker, name: basename(folder), dirs, changes, faults: findings.map(toStartFault) }
    const problem = await applyRemedy(held, plan, folder, onProgress)
    const unchanged = problem === null ? unchangedBy(changes, examined) : new Map<string, never>()
    const after = await inspectAndDeclareHostDisks(assessment, broker, null, performer, { ...place, unchanged })
    const isLeft = after.faults.some((left) => findings.some(({ cause }) => cause === left.cause))
    const made = problem ?? `Made ${counted(changes.length, 'change')} on ${nodeNameOf(assessment, broker)}`
    return {
      ...after,
      isDone: problem === null && after.isDone && !isLeft,
      notes: [...saved.notes, ...after.notes],
      text: `${saved.text}${made}. Until the broker starts, undo-remedy can reverse the remedy with the journal in ${folder}. ${after.text}`,
      undo: suggestedCommandLine(performer, 'undo-remedy', folder),
    }
  })
}

/**
 * Saves the logs that a broker stops serving when it gets the metadata of restored controllers. They stay on its disk,
 * as strays or among the moved files. So a save that fails costs no record, and does not hold up the remedy.
 */
async function saveUnservedLogs(
  assessment: Assessment,
  { dirs, inspection }: DiskExamination,
  findings: RemedyPlan['findings'],
  performer: StepPortsWithOptionalCluster,
): Promise<Pick<StepOutcome, 'text' | 'notes'>> {
  const paths = new Set(findings.flatMap((finding) => (finding.code === 'metadataAhead' ? finding.paths : [])))
  const unserved = inspection.directories.flatMap(({ path, logs }) =>
    logs.filter(({ folder }) => paths.has(join(path, folder))),
  )
  if (unserved.length === 0) return { text: '', notes: [] }
  const logs = [...new Map(unserved.map((log) => [partitionName(log), log])).values()].map((log) => {
    const isCompacted = INTERNAL_TOPICS.has(log.topic) || dirs.some((dir) => dir.checkpointsOf(log).cleanedTo !== null)
    return withEmptyLeader(log, { isCompacted, isTiered: false })
  })
  const names = someNames(logs)
  try {
    const { folder, records, problems } = await saveWholeLogs(assessment, dirs, logs, performer)
    if (folder === null) return { text: '', notes: problems }
    await recordWholeDisks(performer, folder)
    const replay = `Once their topics exist, "salvage produce ${folder} --new-cluster" replays the records of ${names}.`
    return { text: `Saved ${counted(records, 'record')} of ${names} in ${folder}. `, notes: [...problems, replay] }
  } catch (error) {
    if (!(error instanceof SalvageFolderError)) throw error
    return { text: `The logs of ${names} were not saved, and stay on the broker's disk. `, notes: [error.message] }
  }
}

/**
 * The inspected logs that the remedy did not change, and that need no second reading. Replacing a damaged checkpoint
 * file changes no log, since the inspection ignored that file. A chown can make a checkpoint readable, so after a chown
 * every log is read again.
 */
function unchangedBy(
  changes: RemedyPlan['changes'],
  { inspection }: DiskExamination,
): DiskExaminationRequest['unchanged'] {
  if (changes.some(({ kind }) => kind === 'own')) return new Map()
  const changed = new Set(changes.flatMap(({ path }) => [path, dirname(path)]))
  const all = inspection.directories.flatMap(({ path, logs }) =>
    logs.map((log) => [join(path, log.folder), log] as const),
  )
  return new Map(all.filter(([path]) => !changed.has(path)))
}

/** Reads the disks again, to check that the operator has fixed the faults that the program cannot remedy. */
export async function verifyManualFix(
  { assessment, action }: StepJob<'fix'>,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  if (assessment.reading.hostsVia === undefined) return verifyOnMounts(assessment, action.broker, performer)
  performer.inspectedLogs?.clear()
  const looked = await inspectAndDeclareHostDisks(assessment, action.broker, null, performer)
  const isLeft = looked.faults.some(
    (left) => !isRemediable(left) || action.faults.some(({ cause }) => cause === left.cause),
  )
  return { ...looked, isDone: looked.isDone && !isLeft }
}

async function verifyOnMounts(
  assessment: Assessment,
  broker: number,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const mounts = brokerDisksLookup(assessment.incident)(broker).mounts.filter((path) => parseHostPath(path) === null)
  if (mounts.length === 0) {
    const text = `The disks of broker ${broker} cannot be checked from here. Once they are fixed, import a new inspection, or skip this step.`
    return { isDone: false, text, notes: [] }
  }
  const read = await performInspect(assessment, { broker, mounts }, performer)
  // This also clears the faults that an earlier run has found on the host.
  const cleared = { type: 'hostChanged', broker, at: performer.clock.now() } as const
  if (read.faults.length === 0) return { ...read, events: [...(read.events ?? []), cleared] }
  const text = `${faultCausesText(read.faults)} If that path is only a copy, and you have fixed the disk itself, skip this step.`
  return { ...read, isDone: false, text }
}
