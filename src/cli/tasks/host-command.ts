import type { Guide } from '../../guide/read-guide.js'
import type { Step } from '../../recovery/advice/step.js'
import { fillCommand } from '../../repair/repair-commands.js'
import type { HostCommand } from '../../repair/use-cases/run-host-step.js'
import type { Target } from './connected.js'

/** A string: why the profile's command cannot be used. Null: there is none, or nothing may be changed. */
export function hostCommandOf({ action }: Step, { view }: Guide, target: Target): HostCommand | string | null {
  if ((action.kind !== 'stop' && action.kind !== 'start') || target.readOnly) return null
  const { broker } = action
  const host = view.snapshot.brokers.find(({ id }) => id === broker)?.host ?? null
  const name = action.kind === 'stop' ? 'stop' : action.isFenced ? 'restart' : 'start'
  const filled = fillCommand(target.repairCommands, name, { broker, host, logDir: '/' })
  if (filled.kind === 'impossible') return filled.reason
  return filled.kind === 'command' ? { name, argv: filled.argv } : null
}
