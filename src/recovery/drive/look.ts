import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import type { Declaration } from '../../incident/detectors/declarations.js'
import type { IncidentEvent } from '../../incident/event.js'
import { ledLastBy } from '../../incident/observe-brokers.js'
import { causesText, faultText, isHarmful, type StartFault } from '../../incident/start-faults.js'
import { awaitsFencing } from '../../kafka/cluster/nodes.js'
import { untilStopped } from '../../lib/deadline.js'
import { hostPath, parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { Disks } from '../../salvage/files/hosts.js'
import { faultOf } from '../../salvage/inspection/diagnose.js'
import { logDirsOf } from '../../salvage/inspection/inspection.js'
import { InUseError } from '../../salvage/log-dir/mounted-log-dir.js'
import { type BrokerPlace, type Examined, examine, placeOnHost } from './examine.js'
import { type DiskVerdict, judgeDisks } from './look-verdict.js'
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
  const verdict = await judgeDisks(assessment, examined, logDir, faults, performer)
  const { state, doubt, pending, areLogsUsable } = verdict
  const declared = state === null ? [] : [declaredEvent(assessment, examined, logDir, state, pending)]
  // The program changes no directory that may be a leftover.
  const kept = doubt === null ? faults : faults.map(withoutRemedy)
  return {
    isDone: true,
    ...describeVerdict(subject, verdict, examined, faults),
    events: [...declared, ...(areLogsUsable ? [examined.joined.event] : []), { ...looked, faults: kept }],
    faults: kept,
  }
}

function describeVerdict(
  subject: string,
  { state, doubt, pending, areLogsUsable }: DiskVerdict,
  examined: Examined & BrokerPlace,
  faults: readonly StartFault[],
): Pick<StepOutcome, 'text' | 'notes'> {
  const { broker, findings, joined } = examined
  // No step handles a stray that may be of a deleted topic, or a file that Kafka does not know, so the notes name them.
  const unusual = findings.filter(({ code, reaction }) => code === 'otherStray' || reaction === 'unrecognised')
  // If a question follows, no step has shown the remedies yet. The notes do, because a remedy may change the answer.
  const isAsked = state === null && pending.length === 0
  const notes = [
    ...(doubt === null ? [] : [placeAdvice(broker)]),
    ...[...(isAsked ? faults : []), ...unusual].map(faultText),
    ...(areLogsUsable ? joined.notes : []),
  ]
  if (areLogsUsable && faults.length === 0 && joined.event.logs.length > 0) return { text: joined.text.trim(), notes }
  const ending = isAsked || faults.length === 0 ? '.' : `, and have faults: ${causesText(faults)}`
  return { text: `${subject} ${verdictText(state, doubt, examined)}${ending}`.trim(), notes }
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

function declaredEvent(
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
