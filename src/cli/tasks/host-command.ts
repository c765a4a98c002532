import { record } from '../../guide/incident-stores.js'
import type { Guide } from '../../guide/read-guide.js'
import type { Step } from '../../recovery/advice/step.js'
import { fillCommand } from '../../repair/repair-commands.js'
import { endText, runCommand, succeeded } from '../../repair/run-command.js'
import type { CommandContext } from '../process/context.js'
import type { Target } from './connected.js'
import type { GuideSession } from './guide-session.js'

/** The profile's command for a step on a broker's host. */
export interface HostCommand {
  readonly name: 'stop' | 'start' | 'restart'
  readonly argv: readonly [string, ...string[]]
}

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

/** Runs the command, with its beginning and its failure in the incident record. The cluster shows its success. */
export async function runHostCommand(
  { output, interruption }: CommandContext,
  { ports }: GuideSession,
  { step, guide }: { readonly step: Step; readonly guide: Guide },
  { name, argv }: HostCommand,
  timeLimitMs: number,
): Promise<{ readonly isDone: boolean; readonly text: string }> {
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(ports, guide.view.snapshot.clusterId, { type: 'step', step, result, text, at: new Date() })
  await note('begun', `Running the profile's ${name} command for broker ${step.broker}.`)
  const onLine = (line: string): void => output.note(`  | ${line}`)
  const result = await runCommand(argv, { timeLimitMs, signal: interruption.signal, onLine })
  const text = `The ${name} command: ${endText(result)}.`
  if (!succeeded(result)) await note('failed', text)
  return { isDone: succeeded(result), text }
}
