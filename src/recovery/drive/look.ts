import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import type { Declaration } from '../../incident/detectors/declarations.js'
import { LEAST_EPOCH } from '../../incident/detectors/led-to-read.js'
import { disksIn } from '../../incident/disks.js'
import type { IncidentEvent } from '../../incident/event.js'
import { ledLastBy } from '../../incident/observe-brokers.js'
import {
  causesText,
  faultText,
  hidesLog,
  isHarmful,
  isRemediable,
  type StartFault,
} from '../../incident/start-faults.js'
import { awaitsFencing } from '../../kafka/cluster/nodes.js'
import { lastLeader, partitionName } from '../../kafka/cluster/snapshot.js'
import { untilStopped } from '../../lib/deadline.js'
import { hostPath, parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { Disks } from '../../salvage/files/hosts.js'
import { faultOf, isForeign } from '../../salvage/inspection/diagnose.js'
import { type InspectedLog, logDirsOf, logsOf } from '../../salvage/inspection/inspection.js'
import { InUseError } from '../../salvage/log-dir/mounted-log-dir.js'
import { doubtOfPlace } from './doubt-of-place.js'
import { type BrokerPlace, type Examined, examine, hasRecords, placeOnHost } from './examine.js'
import type { StepOutcome } from './operator.js'
import { disksOf, type LocalPerformer } from './performing.js'
import { readLastStart } from './read-last-start.js'

/** A look, with the faults that it found. */
export interface Looked extends StepOutcome {
  readonly faults: readonly StartFault[]
}

/** By the id of their step. They are recorded only in its turn. */
export type EarlyLooks = Map<string, NonNullable<LocalPerformer['looked']>>

/** Each look holds the ends of many logs in memory. */
const HOSTS_AT_ONCE = 8

export function isLook({ action }: Step): boolean {
  return action.kind === 'inspect' && action.look !== undefined
}

/** Begins the looks at the other stopped brokers that are as due as this one. @returns its own, if that has begun */
export function lookAhead(early: EarlyLooks, assessment: Assessment, step: Step, performer: LocalPerformer) {
  const own = early.get(step.id)
  early.delete(step.id)
  for (const { id, state, action } of isLook(step) ? assessment.steps : []) {
    if (id === step.id || state !== step.state || early.has(id) || early.size + 1 >= HOSTS_AT_ONCE) continue
    if (action.kind !== 'inspect' || action.look?.logDir !== null) continue
    // The meter shows the step whose turn it is.
    const begun = look(assessment, action.broker, null, { ...performer, onEvent: () => {} }).catch(() => null)
    early.set(id, begun)
  }
  return own
}

/**
 * Reads a broker's disks on its host, and answers the question about them where they leave no doubt. Where the host
 * cannot be read, the question is asked.
 * @param logDir one failed directory of a broker that runs. Null: all directories of a stopped one.
 * @param held the place as a remedy that holds it sees it
 */
export async function look(
  assessment: Assessment,
  broker: number,
  logDir: string | null,
  performer: LocalPerformer,
  held?: BrokerPlace,
): Promise<Looked> {
  const disks = disksOf(performer.hosts, assessment)
  const read = async (): Promise<(Examined & BrokerPlace) | null> => {
    const place = held ?? (await placeOnHost(assessment, broker, disks, logDir))
    return place.mounts.length === 0 ? null : { ...place, ...(await examine(assessment, place, performer)) }
  }
  const examined = await untilStopped(read(), performer.stop).catch((error: unknown) => {
    if (error instanceof InputFileError) return error
    throw error
  })
  const faults = examined === null || examined instanceof Error ? [] : examined.findings.filter(isHarmful).map(faultOf)
  const via = performer.hosts?.key ?? null
  // Whose logs count is known only once the brokers are fenced, and a supervisor may start this one until then.
  const isProvisional = awaitsFencing(assessment.reading.snapshot.nodes)
  const at = performer.clock.now()
  const looked = { type: 'hostRead', broker, logDir, faults, via, at, ...(isProvisional && { isProvisional }) } as const
  if (examined instanceof Error) {
    const cause = examined instanceof InUseError ? await runningText(disks, broker, examined) : examined.message
    return {
      isDone: false,
      text: `The disks of broker ${broker} stay unread. ${cause}`,
      notes: [],
      events: [looked],
      faults,
    }
  }
  const subject = logDir === null ? `The disks of broker ${broker}` : `The files in ${logDir} on broker ${broker}`
  if (examined === null)
    return { isDone: true, text: `${subject} have no record to save.`, notes: [], events: [looked], faults }
  if (isProvisional) {
    const found = faults.length === 0 ? 'show no fault.' : `have faults: ${causesText(faults)}`
    return { isDone: true, text: `${subject} ${found}`, notes: [], events: [looked], faults }
  }
  const pending = disksIn(assessment.incident)(broker).pending.filter(
    (fact) => logDir === null || fact.logDir === logDir,
  )
  // A directory that has failed for no reason that shows may be dying, and only the operator knows what becomes of it.
  const isUnexplained = logDir !== null && faults.length + pending.length === 0
  const isOpen = isUnexplained || faults.some(isForeign)
  // "Intact" alone does not say that the data is in these directories.
  const isPlaced = pending.some(({ disks, mounts }) => disks !== 'intact' || mounts.length > 0)
  const doubt = isOpen || isPlaced || logDir !== null ? null : await doubtOfPlace(assessment, examined, performer)
  const state = isOpen || doubt !== null ? null : stateOf(assessment, examined, pending)
  const declared = state === null ? [] : [declaration(assessment, examined, logDir, state, pending)]
  // Before its remedy, a log that Kafka would not load reads as an empty one.
  const isRead =
    state === 'intact' && (logDir !== null || !faults.some((fault) => isRemediable(fault) || hidesLog(fault)))
  const { joined } = examined
  const hasLogs = isRead && faults.length === 0 && joined.event.logs.length > 0
  // No step is about a stray that may be of a deleted topic, or about a foreign file. Yet neither passes in silence.
  const unusual = examined.findings.filter(({ code, reaction }) => code === 'otherStray' || reaction === 'unrecognised')
  // Before a question no step names the remedies, which may change the answer.
  const isAsked = state === null && pending.length === 0
  const named = [...(isAsked ? faults : []), ...unusual]
  // The program changes no directory that may be a leftover.
  const kept = doubt === null ? faults : faults.map(withoutRemedy)
  const text = hasLogs
    ? joined.text
    : `${subject} ${verdictText(state, doubt, examined)}${isAsked || faults.length === 0 ? '.' : `, and have faults: ${causesText(faults)}`}`
  return {
    isDone: true,
    text: text.trim(),
    notes: [...(doubt === null ? [] : [placeAdvice(broker)]), ...named.map(faultText), ...(isRead ? joined.notes : [])],
    events: [...declared, ...(isRead ? [joined.event] : []), { ...looked, faults: kept }],
    faults: kept,
  }
}

function withoutRemedy({ accept: _, ...fault }: StartFault): StartFault {
  return { ...fault, isAutomatic: false }
}

function verdictText(state: 'intact' | 'emptied' | null, doubt: string | null, { inspection }: Examined): string {
  const dirs = logDirsOf(inspection).map(({ path }) => parseHostPath(path)?.path ?? path)
  if (state === 'intact') return 'hold its data'
  if (state === 'emptied') return `are emptied: no record is left in ${dirs.join(', ')}`
  const why = doubt === null ? '' : `. It may start with other directories than ${dirs.join(', ')}: ${doubt}`
  return `do not show what became of its data${why}`
}

function placeAdvice(broker: number): string {
  return `If the broker runs with --override log.dirs, name those directories with --host-log-dirs. If the right ones were read, declare them emptied, or intact with "--log-dir ${hostPath(broker)}".`
}

/** Whether a directory has an empty log of an offline partition, and may be a new disk on which the broker has run. */
function mayBeReplaced({ reading }: Assessment, { inspection }: Examined): boolean {
  const offline = new Map(
    reading.snapshot.partitions.flatMap((state) => (state.leader === null ? [[partitionName(state), state]] : [])),
  )
  const isOld = ({ offsets }: InspectedLog): boolean =>
    offsets === null ||
    offsets.logStartOffset > 0 ||
    (offsets.logEndOffset > 0 && (offsets.epochs[0]?.epoch ?? 0) < LEAST_EPOCH)
  const ledLast = (log: InspectedLog): boolean => {
    const state = offline.get(partitionName(log))
    return state !== undefined && lastLeader(state) === inspection.broker
  }
  return inspection.directories.some(({ logs }) => {
    const empty = logs.filter((log) => !hasRecords(log) && offline.has(partitionName(log)))
    // A leader notes its epoch even in an empty log. Without it, old records that a follower can copy prove nothing.
    const lacksEpoch = empty.some((log) => ledLast(log) && log.offsets?.latestEpoch === null)
    return empty.length > 0 && !logs.some((log) => isOld(log) && (!lacksEpoch || ledLast(log)))
  })
}

/**
 * Null: the operator has to say. Logs that are all empty may be of a new disk on which the broker has run once, or of
 * topics that no one wrote to. An earlier declaration stands, and the logs that are read then speak for themselves.
 */
function stateOf(
  assessment: Assessment,
  examined: Examined & BrokerPlace,
  pending: readonly Declaration[],
): 'intact' | 'emptied' | null {
  if (pending.length === 0 && mayBeReplaced(assessment, examined)) return null
  const logs = logsOf(examined.inspection)
  if (logs.some(hasRecords)) return 'intact'
  if (examined.mounts.every((dir) => examined.lost?.includes(dir))) return 'emptied'
  // The disk that was declared readable is not in this host.
  if (pending.length > 0) return pending.some(({ disks }) => disks === 'readable') ? null : 'intact'
  return logs.length === 0 && examined.isComplete ? 'emptied' : null
}

function declaration(
  { reading }: Assessment,
  { broker, mounts: read }: BrokerPlace,
  logDir: string | null,
  disks: 'intact' | 'emptied',
  pending: readonly Declaration[],
): IncidentEvent {
  const at = reading.snapshot.readAt
  const mounts = disks === 'intact' ? read : []
  const phase = logDir === null ? 'down' : 'failed'
  const found: Declaration = {
    broker,
    disks,
    logDir,
    mounts,
    at,
    by: 'operator',
    phase,
    lastLed: ledLastBy(broker, reading),
  }
  const declarations = pending.length === 0 ? [found] : pending.map((fact) => ({ ...fact, mounts }))
  return { type: 'declared', declarations, isOldDiskBack: false, at }
}

async function runningText(disks: Disks, broker: number, { fact }: InUseError): Promise<string> {
  const last = await readLastStart(disks, await disks.layoutOf(broker))
  const doing = typeof last === 'string' ? last : (last?.recovery ?? last?.cause)
  return `${fact}, though the cluster does not see the broker. ${doing ?? ''}`.trim()
}
