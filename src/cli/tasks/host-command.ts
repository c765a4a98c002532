import type { Broker } from '../../cluster/snapshot.js'
import type { Guide } from '../../guide/read-guide.js'
import { isFetch, lastHostOf } from '../../recovery/advice/inspect-rules.js'
import type { Step } from '../../recovery/advice/step.js'
import { fillCommand } from '../../repair/repair-commands.js'
import type { HostCommand } from '../../repair/use-cases/run-host-step.js'
import type { Target } from './connected.js'

/** A string: why the profile's command cannot be used. Null: there is none, or nothing may be changed. */
export function hostCommandOf(
  { action }: Step,
  { view, incident }: Guide,
  target: Target,
): HostCommand | string | null {
  if (action.kind === 'inspect' && isFetch(action)) {
    return inspectCommandOf(target, { id: action.broker, host: lastHostOf(action.broker, view, incident.progress) })
  }
  if ((action.kind !== 'stop' && action.kind !== 'start') || target.readOnly) return null
  const { broker } = action
  const host = view.snapshot.brokers.find(({ id }) => id === broker)?.host ?? null
  const name = action.kind === 'stop' ? 'stop' : action.isFenced ? 'restart' : 'start'
  const filled = fillCommand(target.repairCommands, name, { broker, host, logDir: '/' })
  if (filled.kind === 'impossible') return filled.reason
  return filled.kind === 'command' ? { name, argv: filled.argv } : null
}

/** Null: the profile has none that can be filled in, or no command of it may run. */
export function inspectCommandOf(
  { repairCommands, readOnly }: Pick<Target, 'repairCommands' | 'readOnly'>,
  { id, host }: Pick<Broker, 'id' | 'host'>,
): HostCommand | null {
  const filled = fillCommand(repairCommands, 'inspect', { broker: id, host, logDir: '/' })
  return filled.kind === 'command' && !readOnly ? { name: 'inspect', argv: filled.argv } : null
}
