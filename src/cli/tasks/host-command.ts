import type { Assessment } from '../../assessment/assessment.js'
import { fillCommand } from '../../assessment/repair/repair-commands.js'
import { isFetch, lastHostOf } from '../../assessment/steps/inspect-rules.js'
import type { Action, Step } from '../../assessment/steps/step.js'
import { byHandReason } from '../../assessment/steps/text.js'
import type { Progress } from '../../incident/record.js'
import type { Broker } from '../../kafka/cluster/snapshot.js'
import type { HostCommand } from '../../recovery/drive/host-command.js'
import type { Target } from './connected.js'

/** A string: why the profile's command cannot be used. Null: there is none, or nothing may be changed. */
export function hostCommandOf(
  { action, broker }: Step,
  { view, incident }: Assessment,
  target: Target,
): HostCommand | string | null {
  const name = commandNameOf(action)
  if (name === null || broker === null || target.readOnly) return null
  const { progress } = incident
  const place = { broker, host: lastHostOf(broker, view, progress), logDir: onlyDirectoryOf(action, progress) }
  const filled = fillCommand(target.repairCommands, name, place)
  if (filled.kind === 'impossible') return filled.reason
  return filled.kind === 'command' ? (byHandReason(action) ?? { name, argv: filled.argv }) : null
}

function commandNameOf(action: Action): HostCommand['name'] | null {
  if (action.kind === 'start') return action.isFenced ? 'restart' : 'start'
  return action.kind === 'stop' ? 'stop' : isFetch(action) ? 'inspect' : null
}

/** The directory that a stop or a start repairs. Null: there is none, or there are several. */
function onlyDirectoryOf(action: Action, { failedDirs }: Progress): string | null {
  const paths =
    action.kind === 'start'
      ? action.changed.map(({ path }) => path)
      : action.kind === 'stop' && action.cause === 'repair'
        ? failedDirs.flatMap(({ broker, path }) => (broker === action.broker ? path : []))
        : []
  return new Set(paths).size === 1 ? (paths[0] ?? null) : null
}

/** Null: the profile has none that can be filled in, or no command of it may run. */
export function inspectCommandOf(
  { repairCommands, readOnly }: Pick<Target, 'repairCommands' | 'readOnly'>,
  { id, host }: Pick<Broker, 'id' | 'host'>,
): HostCommand | null {
  const filled = fillCommand(repairCommands, 'inspect', { broker: id, host, logDir: null })
  return filled.kind === 'command' && !readOnly ? { name: 'inspect', argv: filled.argv } : null
}
