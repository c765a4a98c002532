import type { Assessment } from '../../../assessment/assessment.js'
import { mayBeForeignDirectory } from '../../../disks/inspection/diagnose.js'
import { inspectedLogsOf } from '../../../disks/inspection/inspection.js'
import type { Declaration } from '../../../incident/detectors/declarations.js'
import { brokerDisksLookup } from '../../../incident/disks/disks.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import { mayBeNewDisk } from '../../../incident/origin/log-origin.js'
import { faultHidesRecords, isRemediable, type StartFault } from '../../../incident/state/start-faults.js'
import { whyLogDirsMayBeWrong } from './doubt-of-place.js'
import { type DiskExamination, type DiskExaminationRequest, mayHaveRecords } from './examine.js'

/** What the disks on a broker's host prove about its data. */
export interface DiskVerdict {
  /** Null if the disks leave it open, so that the operator has to declare it. */
  readonly state: 'intact' | 'emptied' | null
  /** The reason to suspect that the directories that were read are not the broker's real ones, or null. */
  readonly doubt: string | null
  /** The earlier declarations about these disks that still apply to the broker's next start. */
  readonly pending: readonly Declaration[]
  /** Whether the logs that were read may be recorded as those that the broker will start with. */
  readonly areLogsUsable: boolean
}

/** Decides whether the examined disks are intact or emptied. `logDir` is one failed directory, or null for all disks. */
export async function judgeDisks(
  assessment: Assessment,
  examined: DiskExamination & DiskExaminationRequest,
  logDir: string | null,
  faults: readonly StartFault[],
  stores: IncidentStores,
): Promise<DiskVerdict> {
  const declared = brokerDisksLookup(assessment.incident)(examined.broker).pending
  const pending = declared.filter((fact) => logDir === null || fact.logDir === logDir)
  const undecided = { state: null, doubt: null, pending, areLogsUsable: false }
  // A directory that has failed without a visible cause may be dying. Only the operator knows if it will be replaced.
  if (logDir !== null && faults.length + pending.length === 0) return undecided
  // A directory that is not proven to be this broker's, such as an unmounted volume, says nothing about its replicas.
  if (faults.some(mayBeForeignDirectory)) return undecided
  // A declaration of "intact" without paths does not confirm that the data is in the directories that were read.
  const isPlaceKnown = logDir !== null || pending.some(({ disks, mounts }) => disks !== 'intact' || mounts.length > 0)
  const doubt = isPlaceKnown ? null : await whyLogDirsMayBeWrong(assessment, examined, stores)
  if (doubt !== null) return { ...undecided, doubt }
  const state = diskStateOf(assessment, examined, pending)
  // A log that Kafka would not load reads as an empty one, so no log is recorded until such faults are remedied.
  // A damaged checkpoint changes no log, and the dry run and the order of the starts need the logs before its remedy.
  const ofLogs = faults.filter(({ code }) => code !== 'checkpoint')
  const mayHideLogs = logDir === null && ofLogs.some((fault) => isRemediable(fault) || faultHidesRecords(fault))
  return { state, doubt, pending, areLogsUsable: state === 'intact' && !mayHideLogs }
}

function diskStateOf(
  assessment: Assessment,
  examined: DiskExamination & DiskExaminationRequest,
  pending: readonly Declaration[],
): DiskVerdict['state'] {
  const { broker, directories } = examined.inspection
  if (pending.length === 0 && directories.some(({ logs }) => mayBeNewDisk(broker, logs, assessment.reading.snapshot)))
    return null
  const logs = inspectedLogsOf(examined.inspection)
  if (logs.some(mayHaveRecords)) return 'intact'
  if (examined.mounts.every((dir) => examined.lost?.includes(dir))) return 'emptied'
  // A disk that was declared readable has records, so it is not one of these empty ones.
  if (pending.some(({ disks }) => disks === 'readable')) return null
  // With any other declaration, 'intact' only lets the empty logs be recorded. The declared disk state does not change.
  if (pending.length > 0) return 'intact'
  // Only disks that were all read and have no log at all count as emptied. Empty logs leave the state open: they may be
  // on a new disk on which the broker has run once, or of topics that no one has written to.
  return logs.length === 0 && examined.isComplete ? 'emptied' : null
}
