import { InputFileError } from '../../../lib/input-file-error.js'
import { ROLE_CHANGE_TEXT } from '../../controller-only.js'
import type { Disks } from '../../disks.js'
import type { Shell } from '../../shell.js'
import type { ChangeKind, NodePlace, Supervisor } from '../../supervisor.js'
import { UnitChange, unitCommands } from './changes.js'
import { dropInsOf } from './drop-ins.js'
import { obstacleTo, type UnitNode } from './obstacles.js'
import { readUnit, STOPPED_WITH, unitStateOf } from './unit-state.js'

/** A unit's name passes through the host's login shell unquoted. */
const SAFE_UNIT = /^\w[\w@.:-]*$/

/**
 * Adds systemd to `prefix`, the supervisor that only has the shell which --host-prefix opens on each host.
 * @param isRequested whether the operator has given --systemd, so that an unattended run may change units too
 */
export function withSystemd(prefix: Supervisor, isRequested: boolean): Supervisor {
  // The unit of each node, as `stateOf` has last read it. `plan` reads nothing, so it knows only these nodes.
  const learned = new Map<number, UnitNode | string | null>()
  const hasSystemd = new WeakMap<Shell, boolean>()
  const read = async (broker: number, disks: Disks): Promise<UnitNode | string | null> => {
    const shell = disks.shellOf(broker)
    if (!hasSystemd.has(shell)) hasSystemd.set(shell, (await shell.run('test -d /run/systemd/system')).status === 0)
    if (!hasSystemd.get(shell)) return isRequested ? `systemd does not run on the host of node ${broker}` : null
    return (await readUnitNode(broker, disks)) ?? (isRequested ? `No systemd unit runs node ${broker}` : null)
  }
  return {
    ...prefix,
    async stateOf(address, disks) {
      const node = await read(address.broker, disks)
      learned.set(address.broker, node)
      return node === null || typeof node === 'string'
        ? prefix.stateOf(address, disks)
        : unitStateOf(node.unit, node.settings)
    },
    plan(kind, place) {
      const node = learned.get(place.broker) ?? null
      if (node === null || typeof node === 'string') return node
      const { name } = node.own
      const commands = unitCommands(prefix.accessTo(place).hostPrefix, name)
      return (
        obstacleTo(kind, node) ?? {
          argv: commands[kind === 'hold' ? 'stop' : kind === 'release' ? 'reload' : 'start'],
          notes: notesOf(kind, node, place),
          ...(!isRequested && { needsPerson: true }),
          async perform(context) {
            const now = await readUnitNode(place.broker, context.disks)
            if (now === null || typeof now === 'string' || now.own.name !== name)
              throw new InputFileError(
                `The unit ${name} no longer runs exactly node ${place.broker}, so it was not changed.`,
              )
            const obstacle = obstacleTo(kind, now)
            if (obstacle !== null) throw new InputFileError(`${obstacle}.`)
            await new UnitChange(now, commands, context).perform(kind)
          },
        }
      )
    },
  }
}

/** Reads a node's unit. Returns null if it has none, or else a string that says why its unit cannot be used. */
async function readUnitNode(broker: number, disks: Disks): Promise<UnitNode | string | null> {
  const settings = await disks.settingsOf(broker)
  const own = settings.found?.ownUnit ?? null
  if (own === null || typeof own === 'string') return own
  if (!SAFE_UNIT.test(own.name))
    return `The name of the unit of node ${broker} has characters that a shell would change`
  const unit = await readUnit(disks.shellOf(broker), own.name)
  if (unit.get('RemainAfterExit') === 'yes')
    return `The unit ${own.name} has RemainAfterExit, so systemd does not know whether node ${broker} runs`
  return { broker, settings, own, unit }
}

function notesOf(kind: ChangeKind, { unit }: UnitNode, { isControllerOnly }: NodePlace): string[] {
  const { hold, guard } = dropInsOf(unit.name)
  const dependents = STOPPED_WITH.flatMap((property) => unit.get(property).match(/\S+/g) ?? [])
  const stop = [
    `This program first writes ${hold}, and reloads systemd. That file lifts the time limit of the shutdown, and prevents every start, also after a reboot.`,
    ...(dependents.length > 0
      ? [`systemd also stops ${dependents.sort().join(', ')}, which you must start again.`]
      : []),
  ]
  const start = `Before the start, this program removes its hold on ${unit.name}, if any, and resets the start limit.`
  switch (kind) {
    case 'hold':
      return stop
    case 'release':
      return [`This program first removes ${hold}.`]
    case 'restart':
      return [...stop, `It then runs systemctl stop ${unit.name}.`, start]
    case 'start':
      return isControllerOnly ? [ROLE_CHANGE_TEXT.own, start] : [start]
    case 'startController': {
      const guarded = `Until then, ${guard} lets the unit start only with these settings, and keeps it from changing them.`
      return [ROLE_CHANGE_TEXT.controller, guarded, start]
    }
  }
}
