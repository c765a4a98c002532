import type { Repair } from '../../../assessment/repair/reading.js'
import {
  COMMAND_TIME_LIMIT_MS,
  fillCommand,
  type RepairCommandName,
} from '../../../assessment/repair/repair-commands.js'
import { runCondition, runConfirmation, runRefusal } from '../../../assessment/repair/run-refusal.js'
import { commandText } from '../../../lib/text/command-text.js'
import { endText, succeeded } from '../../../recovery/drive/run-command.js'
import { runRepairCommand } from '../../../recovery/repair/run-repair-command.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { Sentence } from '../../engine/layout/sentence.js'
import { type CommandRun, withLines } from '../../model/command-run.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { topView } from '../../state/ui-state.js'
import { shownCommand } from '../../steps/shown-command.js'
import { REPAIR_COMMAND_SCREEN, repairKey, repairParams, repairTarget } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

/**
 * Runs one of the profile's commands for this repair: refused where things do not stand so, shown whole, confirmed by its own text, refused again if
 * that has changed meanwhile. The same rules as `repair --run`.
 */
export async function confirmAndRun(
  control: Control,
  services: ConsoleServices,
  state: RepairState,
  name: RepairCommandName,
): Promise<void> {
  const { repair } = state
  if (repair === null) return control.notice('The directory has not been read yet.', 'warning')
  if (services.runs.isBusy(control)) return
  const { broker, path, host } = repair
  const filled = fillCommand(control.data.place.repairCommands, name, { broker, host, logDir: path })
  if (filled.kind === 'none') {
    return control.notice(
      `Do this step by hand, as its details show: the profile has no repair.commands.${name}.`,
      'warning',
    )
  }
  if (filled.kind === 'impossible') return control.notice(`${filled.reason}; nothing was run`, 'danger')
  const refusal = refusalOf(control.data, repair, name)
  if (refusal !== null) return control.notice(`${refusal}; nothing was run`, 'danger')
  const command = shownCommand(filled.argv)
  if (command === null) {
    return control.notice(
      `repair.commands.${name} is too long to be shown whole before it is confirmed: run it by hand; nothing was run`,
      'danger',
    )
  }
  const text = runConfirmation(name, broker, repair.method)
  const demo = name === 'start' && repair.brokerState === 'down' ? services.stepTools.demo : null
  const typed = await control.ask({
    label: `Type: ${text}`,
    expected: text,
    body: [
      // First: what follows may have to be scrolled to.
      command,
      sentence(`This command runs on this machine, without a shell, for at most ${COMMAND_TIME_LIMIT_MS / 1000} s.`),
      sentence(runCondition(name, repair) ?? ''),
      ...(demo === null ? [] : [sentence(`The demo first does the work on ${path} for you.`)]),
    ],
  })
  if (typed === null) return
  // Anyone who was asked may have taken minutes: it has to hold now.
  let latest = repair
  if (name !== 'checkDisk') {
    const fresh = await services.repairs.keeper.readNow(control, state)
    const now = control.data.repairs.get(repairKey(state))
    if (fresh === null || now === undefined) {
      return control.notice(`Nothing was run: ${now?.failure ?? 'the directory could not be read again'}`, 'danger')
    }
    const late = refusalOf(control.data, fresh, name)
    if (late !== null) return control.notice(`${late}; nothing was run`, 'danger')
    if (fresh.method !== repair.method) {
      return control.notice('The method has changed: read the steps again; nothing was run', 'danger')
    }
    latest = fresh
  }
  await demo?.repairDisk({ broker, path }, latest.method)
  const run: CommandRun = {
    broker,
    path,
    name,
    argv: filled.argv,
    startedAt: new Date(),
    timeLimitMs: COMMAND_TIME_LIMIT_MS,
    lines: [],
    before: 0,
    stopping: null,
    result: null,
  }
  await carryOut(control, services, run, filled.argv, latest)
}

async function carryOut(
  control: Control,
  services: ConsoleServices,
  run: CommandRun,
  argv: readonly [string, ...string[]],
  reading: Repair,
): Promise<void> {
  const { method } = reading
  const { broker, name } = run
  const state = control.data.repairs.get(repairKey(run))
  const stop = new AbortController()
  // Many lines at once are one change.
  let waiting: string[] = []
  const flush = () => {
    const lines = waiting
    waiting = []
    if (lines.length > 0) change(control, (now) => withLines(now, lines), 'soon')
  }
  await services.runs.hold(
    control,
    async (over) => {
      control.update((data) => ({ ...data, command: run }), 'now')
      control.open(REPAIR_COMMAND_SCREEN, repairParams(run))
      const { result, notRecorded } = await runRepairCommand(
        name,
        argv,
        // Only a start is confirmed with the disk that it is about; otherwise a method counts once it was chosen.
        { reading, method: name === 'start' || name === 'restart' ? method : (state?.method ?? null) },
        services.guidePorts,
        {
          timeLimitMs: run.timeLimitMs,
          signal: stop.signal,
          onLine: (line) => {
            if (waiting.length === 0) setImmediate(flush)
            waiting.push(line)
          },
        },
      )
      flush()
      const end = endText(result)
      const text = `${name} of broker ${broker}: ${end}. ${commandText(argv)}`
      const entry = { at: new Date(), text }
      over()
      control.update(
        (data) => ({
          ...data,
          command: data.command === null ? null : { ...data.command, result },
          ran: [...data.ran, entry],
        }),
        'now',
      )
      if (notRecorded !== null) control.notice(`This run cannot be recorded: ${notRecorded}`, 'warning')
      else control.notice(`${name}: ${end}`, succeeded(result) ? 'ok' : 'danger')
    },
    stop,
  )
  // What it did the cluster shows: read at once, whatever is on the screen.
  await Promise.all([
    services.live.readNow().catch(() => {}),
    repairTarget(topView(control.ui)) === null ? null : services.repairs.keeper.readNow(control, run),
  ])
}

function change(control: Control, to: (run: CommandRun) => CommandRun, when: 'now' | 'soon'): void {
  control.update((data) => (data.command === null ? data : { ...data, command: to(data.command) }), when)
}

/** The method is on the screen, and what has to be typed names the old disk: so it counts as said. */
function refusalOf(data: ConsoleData, repair: Repair, name: RepairCommandName): string | null {
  const words = {
    step: name,
    keep: '"keep the directory" (w)',
    replace: '"replace the disk" (w)',
    elect: 'elect the best of the others',
  }
  const { readOnly } = data.place
  return runRefusal(name, repair, { method: repair.method, readOnly, words })
}

function sentence(text: string): Sentence {
  return { sentence: text }
}
