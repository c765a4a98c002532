import {
  COMMAND_TIME_LIMIT_MS,
  fillCommand,
  type RepairCommandName,
} from '../../../assessment/repair/repair-commands.js'
import { commandText } from '../../../lib/text/command-text.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { Operator } from '../../../recovery/drive/operator.js'
import { driveRepairCommand } from '../../../recovery/drive/repair-command.js'
import { endText, succeeded } from '../../../recovery/drive/run-command.js'
import type { ConsoleControl } from '../../app/screen.js'
import { drive } from '../../drive/operator.js'
import { type CommandRun, withLines } from '../../model/command-run.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { REPAIR_COMMAND_SCREEN, readRepairNow, repairParams } from './repair-state.js'

const WORDS = {
  keep: '"keep the directory" (w)',
  replace: '"replace the disk" (w)',
  elect: 'elect the best of the others',
}

/** Has the driver run one of the profile's commands for this repair, with its output on the command screen. */
export async function runRepairCommand(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  { repair }: RepairState,
  name: RepairCommandName,
): Promise<void> {
  if (repair === null) return
  const { broker, path, host, method, brokerState } = repair
  const { repairCommands, readOnly } = control.data.place
  const filled = fillCommand(repairCommands, name, { broker, host, logDir: path })
  if (filled.kind === 'impossible') return control.notice(`${filled.reason}; nothing was run`, 'danger')
  if (filled.kind === 'none') {
    return control.notice(
      `Do this step by hand, as its details show: the profile has no repair.commands.${name}.`,
      'warning',
    )
  }
  const { argv } = filled
  const timeLimitMs = COMMAND_TIME_LIMIT_MS
  const demo = name === 'start' && brokerState === 'down' ? services.stepTools.demo : null
  const show = (change: (run: CommandRun) => CommandRun): void =>
    control.update((data) => ({ ...data, command: data.command && change(data.command) }))
  const open = ({ stop }: Operator): void => {
    const run = { broker, path, name, argv, timeLimitMs, startedAt: new Date(), lines: [], before: 0 }
    control.update((data) => ({ ...data, command: { ...run, stopping: null, result: null } }), 'now')
    control.open(REPAIR_COMMAND_SCREEN, repairParams(repair))
    stop.addEventListener('abort', () =>
      show((now) => ({ ...now, stopping: 'SIGTERM now, SIGKILL if that does not help' })),
    )
  }
  const onOutput = (line: string): void => show((run) => withLines(run, [line]))
  await drive(control, services, { title: `Repair of ${path}:`, width: 0, onOutput }, async (operator) => {
    const result = await driveRepairCommand(operator, services.recordPorts, repair, {
      command: { name, argv },
      timeLimitMs,
      // The method is on the screen, and the confirmation names the old disk, so it counts as stated.
      method,
      readOnly,
      words: { ...WORDS, step: name },
      notes: demo === null ? [] : [`The demo first does the work on ${path} for you.`],
      readAgain: () => readRepairNow(control, services, repair),
      async prepare() {
        await demo?.repairDisk({ broker, path }, method)
        operator.stop.throwIfAborted()
        open(operator)
      },
    }).catch((error: unknown) => {
      control.notice(errorText(error), 'danger')
      return null
    })
    if (result === null) return null
    show((run) => ({ ...run, result }))
    control.notice(`${name}: ${endText(result)}`, succeeded(result) ? 'ok' : 'danger')
    return { isDone: succeeded(result), text: `${name} of broker ${broker}: ${endText(result)}. ${commandText(argv)}` }
  })
}
