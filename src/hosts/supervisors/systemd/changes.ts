import { setTimeout as sleep } from 'node:timers/promises'
import { InputFileError } from '../../../lib/input-file-error.js'
import { setRoles } from '../../controller-only.js'
import { configIn } from '../../layout.js'
import { quoted } from '../../shell.js'
import type { Argv, ChangeContext, ChangeKind } from '../../supervisor.js'
import { dropInsOf, guardDropIn, holdDropIn } from './drop-ins.js'
import type { UnitNode } from './obstacles.js'
import { phaseOf, readUnit, runIdOf, type UnitFacts } from './unit-state.js'

/** How often, and how far apart, a queued start is looked at. After that, the wait for the step takes over. */
const QUEUED_LOOKS = 20
const QUEUED_PAUSE_MS = 250

export type UnitCommands = Readonly<Record<'stop' | 'start' | 'reload', Argv>>

/** A start does not block, because a unit that waits until its node is ready would wait for voters that start later. */
export function unitCommands(prefix: readonly string[], unit: string): UnitCommands {
  const [program = 'systemctl', ...words] = [...prefix, 'systemctl']
  return {
    stop: [program, ...words, 'stop', unit],
    start: [program, ...words, 'start', '--no-block', unit],
    reload: [program, ...words, 'daemon-reload'],
  }
}

/**
 * Performs one confirmed change of a unit, and finishes one that an earlier run has left half done. It uses two drop-in
 * files. The `hold` prevents every start, and lifts the time limit of the shutdown. The `guard` lets the unit start
 * only with the settings for a controller only.
 */
export class UnitChange {
  #unit: UnitFacts

  constructor(
    private readonly node: UnitNode,
    private readonly commands: UnitCommands,
    private readonly context: ChangeContext,
  ) {
    this.#unit = node.unit
  }

  /** @throws InputFileError in one line */
  async perform(kind: ChangeKind): Promise<void> {
    if (kind === 'release') return this.#release()
    if (kind === 'hold' || kind === 'restart') await this.#hold()
    if (kind !== 'hold') await this.#start(kind === 'startController' ? 'controller' : 'own')
  }

  async #hold(): Promise<void> {
    const { own } = this.node
    const { hold } = dropInsOf(own.name)
    await this.#write('write_drop_in', hold, holdDropIn(own))
    const { get } = await this.#readAgain()
    if (!get('DropInPaths').includes(hold) || get('TimeoutStopUSec') !== 'infinity') {
      await this.#write('remove_drop_ins', hold)
      throw new InputFileError(
        `systemd did not lift TimeoutStopSec of ${own.name}, so it was not stopped. Stop it by hand.`,
      )
    }
    await this.context.run(this.commands.stop)
    await this.#readAgain()
  }

  async #release(): Promise<void> {
    const { name } = this.#unit
    // Without the hold, the unit's own timeout would apply again, and kill the shutdown.
    if (phaseOf(this.#unit) === 'stopping')
      throw new InputFileError(`The unit ${name} is still shutting down. Release it once it has stopped.`)
    // The roles may just have been restored for the operator's own start command, which the guard would then refuse.
    const { file } = this.node.settings
    const isControllerOnly = file !== null && (await configIn(this.context.disks, file)).isControllerOnly
    await this.#remove(isControllerOnly ? ['hold'] : ['guard', 'hold'])
  }

  async #start(roles: 'controller' | 'own'): Promise<void> {
    const { broker, own, settings } = this.node
    const { disks } = this.context
    const phase = phaseOf(this.#unit)
    if (phase === 'running' && settings.isControllerOnly !== (roles === 'controller'))
      throw new InputFileError(`The unit ${own.name} runs with other roles than this start needs. Stop it first.`)
    if (phase === 'stopping' || phase === 'restarting') await this.#hold()
    await setRoles(disks, broker, roles)
    if (roles === 'controller') await this.#write('write_drop_in', dropInsOf(own.name).guard, guardDropIn(own))
    await this.#remove(roles === 'own' ? ['guard', 'hold'] : ['hold'])
    if (phase === 'running') return this.context.run(this.commands.start)
    // This clears the start limit. It fails for a unit that systemd has unloaded, which has no limit to clear.
    await disks.writerOf(broker).run(`systemctl reset-failed ${quoted(own.name)}`)
    await this.context.run(this.commands.start)
    await this.#awaitRunAfter(runIdOf(this.#unit))
  }

  /** The start command succeeds once its job is queued, even if a condition or a dependency then cancels the job. */
  async #awaitRunAfter(oldRunId: string | null): Promise<void> {
    for (let look = 0; look < QUEUED_LOOKS; look += 1) {
      const unit = await this.#readAgain()
      if (phaseOf(unit) === 'running' || (runIdOf(unit) ?? oldRunId) !== oldRunId) return
      if (phaseOf(unit) === 'stopped')
        throw new InputFileError(
          `systemd did not start ${unit.name}. Run systemctl status ${unit.name} to see which condition or dependency failed.`,
        )
      await sleep(QUEUED_PAUSE_MS)
    }
  }

  /** A drop-in that is deleted still applies until systemd is reloaded. */
  async #remove(kinds: readonly ('hold' | 'guard')[]): Promise<void> {
    const { name, get } = this.#unit
    const files = kinds.flatMap((kind) => {
      const file = dropInsOf(name)[kind]
      return get(kind === 'hold' ? 'HasHold' : 'HasGuard') || get('DropInPaths').includes(file) ? file : []
    })
    if (files.length > 0) await this.#write('remove_drop_ins', ...files)
  }

  async #write(action: 'write_drop_in' | 'remove_drop_ins', ...words: string[]): Promise<void> {
    const shell = this.context.disks.writerOf(this.node.broker)
    const script = `${action} ${words.map(quoted).join(' ')}`
    const { status, output } = await shell.run(script, { uses: 'hosts/scripts/systemd.sh' })
    if (status === 0) return
    throw new InputFileError(
      `The unit ${this.#unit.name} cannot be changed: ${String(output).trim().split('\n').at(-1)}`,
    )
  }

  async #readAgain(): Promise<UnitFacts> {
    // The connection may have been dropped as idle during a long shutdown.
    this.#unit = await readUnit(this.context.disks.liveShellOf(this.node.broker, 'main'), this.#unit.name)
    return this.#unit
  }
}
