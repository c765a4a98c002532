import type { Assessment } from '../../../assessment/assessment.js'
import { fillCommand } from '../../../assessment/repair/repair-commands.js'
import { runsInspectCommand } from '../../../assessment/steps/inspect-rules.js'
import { manualStepReason } from '../../../assessment/steps/node-text.js'
import type { Action, Step } from '../../../assessment/steps/step.js'
import { prefixSupervisor } from '../../../hosts/prefix.js'
import type { ChangeKind, NodePlace, Supervisor } from '../../../hosts/supervisor.js'
import { isChange, withCommands } from '../../../hosts/supervisors/commands.js'
import { lastStopOrStartOf } from '../../../incident/nodes/restart-holds.js'
import type { Progress } from '../../../incident/state/progress.js'
import { markOf } from '../../../kafka/cluster/supervision.js'
import type { RepairCommands } from '../../../kafka/config/profile-schema.js'
import { utcText } from '../../../lib/text/wording.js'
import { nodePlaceOf } from '../../read/node-place.js'
import type { HostCommand, PlannedChange } from '../ports/operator.js'

/** What may be run on the brokers' hosts. */
export interface HostCommandSettings {
  /** The operator's own commands, such as start and stop. Null if there are none. */
  readonly repairCommands: RepairCommands | null
  /** Absent if no host can be reached. */
  readonly supervisor?: Supervisor
  /** Whether no person approves the steps, so that only a supervisor that was asked for may be used. */
  readonly isUnattended?: boolean
  readonly readOnly: boolean
}

/**
 * Returns the command that stops, starts or inspects the step's node on its host, or a string that says why it cannot
 * be used. Returns null if neither the operator nor the supervisor has a command for the step, or in read-only mode.
 */
export function hostCommandOf(
  { action, broker }: Step,
  assessment: Assessment,
  settings: HostCommandSettings,
): HostCommand | string | null {
  const name = commandNameOf(action)
  if (name === null || broker === null || settings.readOnly) return null
  const { progress } = assessment.incident
  const roles = rolesOf(action, assessment.reading, progress)
  const placeOf = (id: number): NodePlace => ({
    ...nodePlaceOf(id, assessment),
    logDir: onlyDirectoryOf(action, progress),
    ...(id === broker && roles === 'own' && { isControllerOnly: true }),
  })
  if (name === 'inspect') return inspectCommandOf(name, placeOf(broker), settings)
  const plan = (kind: ChangeKind, id: number) => planNodeChange(kind, placeOf(id), settings)
  const own = plan(name === 'stop' ? 'hold' : roles === 'controller' ? 'startController' : name, broker)
  if (!isChange(own)) return own
  const refusal = manualStepReason(action, roles !== null)
  if (refusal !== null) return refusal
  const stops = nodesToStopFirst(action).map((id) => plan('hold', id))
  if (!stops.every(isChange))
    return stops.find((stop) => typeof stop === 'string') ?? 'This step also needs a stop command: give --repair-stop'
  const stopIfBroker = roles === 'controller' ? plan('hold', broker) : null
  return {
    name,
    argv: own.change.argv,
    own,
    ...(stops.length > 0 && { stops }),
    ...(roles !== null && { roles }),
    ...(isChange(stopIfBroker) && { stopIfBroker }),
  }
}

/** The profile's inspect command, or a string that says why it cannot be used. Null if the profile has none. */
function inspectCommandOf(
  name: 'inspect',
  place: NodePlace,
  { repairCommands }: Pick<HostCommandSettings, 'repairCommands'>,
): HostCommand | string | null {
  const filled = fillCommand(repairCommands, name, place)
  return filled.kind === 'command' ? { name, argv: filled.argv } : filled.kind === 'none' ? null : filled.reason
}

/** Plans a change by the operator's command or else by the supervisor, or says why not. Null if neither has one. */
function planNodeChange(
  kind: ChangeKind,
  place: NodePlace,
  { repairCommands, isUnattended, supervisor = prefixSupervisor(null) }: HostCommandSettings,
): PlannedChange | string | null {
  const change = withCommands(supervisor, repairCommands).plan(kind, place)
  if (!isChange(change)) return change
  return change.needsPerson && isUnattended ? OPT_IN_TEXT : { broker: place.broker, change }
}

const OPT_IN_TEXT = "Add --systemd to let an unattended run stop and start the node's unit"

function nodesToStopFirst(action: Action): readonly number[] {
  if (action.kind === 'restoreQuorum') return action.start?.stops ?? []
  return action.kind === 'start' && action.restoreRoles === true ? [action.broker] : []
}

/**
 * Says how the step changes the node's process.roles, or returns null if it leaves them alone.
 *
 * To restore the quorum, a combined node is switched to the controller role alone ('controller'), provided that the
 * program can edit its server.properties. A start restores the node's own roles ('own') only if this program removed
 * the broker role. Either the timeline shows that, or the mark that the change left on the node. A colleague with
 * another state folder sees only the mark.
 */
function rolesOf(
  action: Action,
  reading: Assessment['reading'],
  { timeline }: Progress,
): NonNullable<HostCommand['roles']> | null {
  if (action.kind === 'restoreQuorum')
    return action.start?.node.isBroker && action.start.node.rolesFile ? 'controller' : null
  if (action.kind !== 'start' || reading.hostsVia === undefined) return null
  if (markOf(reading.supervised?.get(action.broker), 'controllerOnly') !== null) return 'own'
  const own = timeline.flatMap(({ step }) => (step?.broker === action.broker ? step : []))
  const sinceStart = own.slice(own.findLastIndex(({ kind, result }) => kind === 'start' && result === 'done') + 1)
  const tries = sinceStart.filter(({ kind }) => kind === 'restoreQuorum').map(({ result }) => result)
  // A try can fail before it has changed anything. The node's host then shows no mark.
  const isUnchanged = tries.includes('failed') && !tries.includes('done') && reading.supervised?.has(action.broker)
  return tries.includes('begun') && !isUnchanged ? 'own' : null
}

function commandNameOf(action: Action): Exclude<HostCommand['name'], 'checkDisk'> | null {
  if (action.kind === 'start') return action.isFenced ? 'restart' : 'start'
  if (action.kind === 'restoreQuorum') return action.start === undefined ? null : 'start'
  if (action.kind === 'stop') return 'stop'
  return runsInspectCommand(action) ? 'inspect' : null
}

/** The log directory that a stop or a start repairs. Null unless there is exactly one. */
function onlyDirectoryOf(action: Action, { failedDirs }: Progress): string | null {
  const only = (paths: readonly (string | null)[]): string | null =>
    new Set(paths).size === 1 ? (paths[0] ?? null) : null
  if (action.kind === 'start') return only(action.changed.map(({ path }) => path))
  if (action.kind !== 'stop' || action.cause !== 'repair') return null
  return only(failedDirs.flatMap(({ broker, path }) => (broker === action.broker ? path : [])))
}

/**
 * Finds a command that any run has begun for this stop or start, and that has neither failed nor shown its effect in the
 * cluster. Running it again could restart a broker that is still loading its logs.
 */
export function pendingStopOrStartCommand(
  { kind, broker }: Step,
  { incident }: Assessment,
): { readonly at: Date; readonly text: string } | null {
  const last = broker === null ? undefined : lastStopOrStartOf(incident.progress, broker)
  if (last?.step?.kind !== kind || last.step.result !== 'begun') return null
  return { at: last.at, text: `The command for this step ran at ${utcText(last.at)}.` }
}
