import type { RepairFacts } from '../../assessment/repair/facts.js'
import { hasLostAllDisks } from '../../assessment/repair/gate.js'
import type { RepairMethod } from '../../assessment/repair/method.js'
import type { Repair } from '../../assessment/repair/repair.js'
import type { RepairCommandName } from '../../assessment/repair/repair-commands.js'
import { type RunAsked, runCondition, runConfirmation, runRefusal } from '../../assessment/repair/run-refusal.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import { type CommandExit, type CommandResult, commandSucceeded } from '../../hosts/run-command.js'
import { isChange } from '../../hosts/supervisors/commands.js'
import { brokerDisksLookup } from '../../incident/disks/disks.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { capitalized } from '../../lib/text/wording.js'
import { nodePlaceOf } from '../read/node-place.js'
import { hostJobOf } from './begin-on-host.js'
import { recordDiskDeclaration } from './declarations/declare.js'
import type { DriveRun } from './drive-run.js'
import type { DriveSession } from './drive-session.js'
import { planNodeChange, readingCommandOf } from './nodes/host-command.js'
import { runHostStep } from './nodes/run-host-command.js'
import { runWatchedCommand } from './nodes/watched-command.js'
import { commandNotesOf, type HostCommand, type HostStep } from './ports/operator.js'
import { brokerDiskAccess } from './ports/performing.js'

export interface RepairCommandRequest extends RunAsked {
  readonly command: HostCommand
  /** Extra lines that the confirmation shows. */
  readonly notes?: readonly string[]
  /** Called right before the command runs. The demo uses it to repair its simulated disk. */
  prepare?(): Promise<void>
}

/** The operator's command of this name or else the supervisor's, or why there is none. @throws RefusedError */
export async function repairCommandOf(
  name: Exclude<RepairCommandName, 'inspect'>,
  repair: Repair,
  session: DriveSession<Repair>,
): Promise<HostCommand | string> {
  const { broker, path, assessment } = repair
  const none = `the profile has no repair.commands.${name}`
  if (name === 'checkDisk')
    return readingCommandOf(name, { ...nodePlaceOf(broker, assessment), logDir: path }, session) ?? none
  // A supervisor plans from the state that it has read last.
  const state = await brokerDiskAccess(session.portsAt(repair).hosts, assessment)
    .stateOf(broker)
    .catch(nullIfUnreadable)
  const place = { ...nodePlaceOf(broker, assessment, state), logDir: path }
  // Restoring the roles stops a controller, and only the steps know when the quorum can spare it.
  if (name !== 'stop' && place.isControllerOnly) {
    const why = `node ${broker} is set up as a controller only, and the steps of recover restore its roles`
    throw new RefusedError('step', `${why}; nothing was run`)
  }
  const own = planNodeChange(name === 'stop' ? 'hold' : name, place, session)
  if (!isChange(own)) return own ?? none
  const risk = own.change.isGiven ? undefined : session.supervisor?.risk
  return risk === undefined ? { name, argv: own.change.argv, own } : `${none}, and only recover can accept ${risk}`
}

export function assertRepairCommandAllowed(repair: Repair, order: RepairCommandRequest): void {
  const why = runRefusal(order.command.name, repair, order)
  if (why !== null) throw new RefusedError('step', `${why}; nothing was run`)
}

/** Has a repair's command confirmed, checks it again, and runs it. The list of the directory's runs records it. */
export async function takeRepairCommand(
  run: DriveRun<Repair>,
  order: RepairCommandRequest,
  shown: Repair,
): Promise<CommandResult | null> {
  const { operator, session } = run
  const { command } = order
  const { name, argv } = command
  const { broker, path } = shown
  const { timeLimitMs } = session
  assertRepairCommandAllowed(shown, order)
  const phrase = runConfirmation(name, broker, shown.method)
  const notes = [runCondition(name, shown) ?? [], commandNotesOf(command), order.notes ?? []].flat()
  if ((await operator.confirm({ kind: 'command', command, phrase, notes, timeLimitMs })) !== 'yes') return null
  const repair = operator.takesTimeToAnswer && name !== 'checkDisk' ? await run.read() : shown
  assertRepairCommandAllowed(repair, order)
  if (repair.method !== shown.method)
    throw new RefusedError('step', 'the method has changed: read the steps again; nothing was run')
  const ports = session.portsAt(repair)
  const failures: unknown[] = []
  const failed = (error: unknown): void => void failures.push(error)
  // A start or restart declares the disks by the method named in this request, which its confirmation covers. Any
  // other command declares them only if a method is set in the repair's `choices`.
  const starts = name === 'start' || name === 'restart'
  await declareDisksFromRepairMethod(repair, starts ? order.method : repair.choices.method, ports).catch(failed)
  await order.prepare?.()
  operator.stop.throwIfAborted()
  // A repair that keeps the directory performs its start step with the restart command.
  const begun = { broker, path, step: starts ? 'start' : name, argv, startedAt: new Date() }
  const recordRun = async ({ end, durationMs }: CommandExit): Promise<void> =>
    ports.runs?.add(repair.assessment.reading.snapshot.clusterId, { ...begun, end, durationMs })
  // The command keeps running if this program is killed, so the run is recorded before it begins.
  await recordRun({ end: { kind: 'notSeen' }, durationMs: null }).catch(() => {})
  const result = await (command.own === undefined
    ? runWatchedCommand(operator, command, { timeLimitMs })
    : changeBroker(run, command, repair, failed))
  await recordRun(result).catch(failed)
  if (failures.length > 0)
    operator.progress({ type: 'warning', text: `this run cannot be recorded: ${errorText(failures[0])}` })
  return result
}

/** Performs a stop or a start as a step, and sums it up as the result of one command, although a supervisor may need several. */
async function changeBroker(
  run: DriveRun<Repair>,
  command: HostCommand,
  repair: Repair,
  onUnrecorded: (error: unknown) => void,
): Promise<CommandResult> {
  const { operator, session } = run
  const { name, argv, own } = command
  const ports = session.portsAt(repair)
  const { snapshot, missingFolders } = repair.assessment.reading
  // The steps do not ask why a broker's state has changed if they expect the change.
  const expect = (next: HostStep): Promise<unknown> =>
    record(ports, snapshot.clusterId, { type: 'advised', next, missingFolders, at: new Date() }).catch(onUnrecorded)
  const [stop, start] = [stepOf(repair, 'stop'), stepOf(repair, 'start')]
  const job = hostJobOf(run, name === 'stop' ? stop : start, repair, command)
  const beforeStart = (): Promise<void> => expect(name === 'start' ? start : stop).then(job.beforeStart)
  const startedAt = new Date()
  const { isDone, text, lastCommand } = await runHostStep({ ...job, beforeStart, onUnrecorded }, ports, operator)
  if (name === 'restart') await expect(start)
  if (lastCommand !== undefined && (isDone ? own?.change.isGiven : !commandSucceeded(lastCommand))) return lastCommand
  if (!isDone) operator.progress({ type: 'warning', text })
  const end = isDone ? ({ kind: 'exited', code: 0 } as const) : ({ kind: 'notSeen' } as const)
  return { argv, startedAt, durationMs: Date.now() - startedAt.getTime(), end, output: [], droppedBytes: 0 }
}

/** The recovery's own stop or start of the broker if it has one, without its risks, which no one has accepted here. */
function stepOf({ assessment, broker, path }: RepairFacts, kind: 'stop' | 'start'): HostStep {
  const title = `${capitalized(kind)} broker ${broker} for the repair of ${path}.`
  const own = { id: `repair-${kind}-${Date.now()}`, kind, title, reason: '', broker, partitions: [] }
  return { ...(assessment.steps.find((step) => step.kind === kind && step.broker === broker) ?? own), accept: [] }
}

/**
 * Declares the directory intact or emptied, as the repair method implies, while it is offline or its broker is away. It
 * declares nothing if the directory was seen emptied, all disks of the broker are lost, or the declaration adds
 * nothing. It never declares a readable disk, or one with the only copy of a partition, as emptied.
 */
export async function declareDisksFromRepairMethod(
  { assessment, broker, path, phase, seenEmptiedAt, gate }: RepairFacts,
  method: RepairMethod | null,
  stores: IncidentStores,
): Promise<void> {
  if (method === null || (phase !== 'failed' && phase !== 'away')) return
  if (seenEmptiedAt !== null || hasLostAllDisks(assessment.incident, broker)) return
  const { failedDirs, pending } = brokerDisksLookup(assessment.incident)(broker)
  const disks = method === 'keep' ? 'intact' : 'emptied'
  const before = pending.find(({ logDir }) => logDir === path)?.disks
  // An old disk that was declared readable keeps that state after it is replaced, because records can still be saved from it.
  if (before === disks || (before === 'readable' && disks === 'emptied')) return
  if (disks === 'intact' && before === undefined && !failedDirs.includes(path)) return
  // Declaring "emptied" would give up the only copy of a partition. The operator has to declare that loss explicitly.
  if (disks === 'emptied' && gate.blockers.some(({ code }) => code === 'onlyCopy')) return
  // `identify` always rejects, so that a local directory with the same path is not mistaken for the broker's disk.
  const identify = (): Promise<never> => Promise.reject(new Error(`${path}: was not seen to fail`))
  await recordDiskDeclaration(
    assessment,
    { broker, disks, logDirs: [path], isOldDiskBack: false },
    { ...stores, identify },
  )
}
