import { fillCommand } from '../../assessment/repair/repair-commands.js'
import type { Broker } from '../../kafka/cluster/snapshot.js'
import type { HostCommand } from '../../recovery/drive/operator.js'
import type { Target } from './connected.js'

/** Null: the profile has none that can be filled in, or no command of it may run. */
export function inspectCommandOf(
  { repairCommands, readOnly }: Pick<Target, 'repairCommands' | 'readOnly'>,
  { id, host }: Pick<Broker, 'id' | 'host'>,
): HostCommand | null {
  const filled = fillCommand(repairCommands, 'inspect', { broker: id, host, logDir: null })
  return filled.kind === 'command' && !readOnly ? { name: 'inspect', argv: filled.argv } : null
}
