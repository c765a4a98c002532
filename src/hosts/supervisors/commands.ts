import { fillCommand, type RepairCommandName } from '../../assessment/repair/repair-commands.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { ROLE_CHANGE_TEXT, setRoles } from '../controller-only.js'
import { nullIfUnreadable } from '../files.js'
import type { Argv, ChangeKind, NodeChange, NodePlace, Supervisor } from '../supervisor.js'

const COMMAND_NAMES: Readonly<Record<Exclude<ChangeKind, 'release'>, RepairCommandName>> = {
  hold: 'stop',
  start: 'start',
  startController: 'start',
  restart: 'restart',
}

/** Wraps a supervisor, so that the operator's own commands, such as --repair-stop, replace its stops and starts. */
export function withCommands(base: Supervisor, commands: RepairCommands | null): Supervisor {
  return {
    ...base,
    plan(kind, node) {
      const found = base.plan(kind, node)
      if (kind === 'release') return found
      // A supervisor may run a controller in a container of its own, which the operator's commands do not know.
      const isOfController = kind === 'startController' || (kind === 'hold' && node.isControllerOnly === true)
      if (isOfController && isChange(found) && found.needsPerson !== true) return found
      const command = fillCommand(commands, COMMAND_NAMES[kind], node)
      if (command.kind !== 'command') return command.kind === 'none' ? found : command.reason
      const { argv } = command
      if (kind === 'hold' || kind === 'restart')
        return { argv, isGiven: true, notes: [], perform: (context) => context.run(argv) }
      const roles = kind === 'startController' ? 'controller' : node.isControllerOnly ? 'own' : null
      return startByCommand(argv, node, roles, base.plan('release', node))
    },
  }
}

/** Whether a plan is a change, and neither the reason against one nor null. */
export function isChange<Change extends object>(planned: Change | string | null): planned is Change {
  return planned !== null && typeof planned !== 'string'
}

/** The roles are set before the release, because the supervisor may start a released node at any moment. */
function startByCommand(
  argv: Argv,
  { broker }: NodePlace,
  roles: 'controller' | 'own' | null,
  release: NodeChange | string | null,
): NodeChange {
  return {
    argv,
    isGiven: true,
    notes: [
      ...(roles === null ? [] : [ROLE_CHANGE_TEXT[roles]]),
      ...(isChange(release) ? ['If this program holds the node down, it removes that hold first.'] : []),
    ],
    async perform(context) {
      if (roles !== null) await setRoles(context.disks, broker, roles)
      if (isChange(release)) {
        const state = await context.disks.stateOf(broker).catch(nullIfUnreadable)
        if (state !== null && state.marks.length > 0) await release.perform(context)
      }
      await context.run(argv)
    },
  }
}
