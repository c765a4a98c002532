import type { RepairFacts } from '../../assessment/repair/facts.js'
import type { RepairCommandName } from '../../assessment/repair/repair-commands.js'
import type { RepairMethod } from '../../assessment/repair/repair-step.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { errorText } from '../../lib/text/error-text.js'
import { type CommandResult, type KnownEnd, type RunOptions, runCommand } from '../drive/run-command.js'
import { declareMethod, expectChange } from './note-run.js'

export interface RepairCommandRun {
  readonly result: CommandResult
  /** Why it is not recorded, one line; null: it is. */
  readonly notRecorded: string | null
}

/**
 * Runs a command that was shown and confirmed, and records that it runs, and how it ended. Never rejects.
 * `method`: the one that the operator has stated; null: none.
 */
export async function runRepairCommand(
  name: RepairCommandName,
  argv: readonly [string, ...string[]],
  { reading, method }: { readonly reading: RepairFacts; readonly method: RepairMethod | null },
  stores: IncidentStores,
  options: RunOptions,
): Promise<RepairCommandRun> {
  const { broker, path } = reading
  const { snapshot } = reading.assessment.view
  let notRecorded: string | null = null
  const failed = (error: unknown): void => {
    notRecorded ??= errorText(error)
  }
  // A restart is how the start step is done there.
  const started = { broker, path, step: name === 'restart' ? 'start' : name, startedAt: new Date(), argv }
  const record = async ({ end, durationMs }: KnownEnd): Promise<void> =>
    stores.runs?.add(snapshot.clusterId, { ...started, end, durationMs })
  await declareMethod(reading, method, stores).catch(failed)
  if (name !== 'checkDisk') await expectChange(reading, name === 'start' ? 'start' : 'stop', stores).catch(failed)
  // This program may be killed meanwhile, and the command goes on. Whether it can be recorded is reported at the end.
  await record({ end: { kind: 'notSeen' }, durationMs: null }).catch(() => {})
  const result = await runCommand(argv, options)
  await record(result).catch(failed)
  if (name === 'restart') await expectChange(reading, 'start', stores).catch(failed)
  return { result, notRecorded }
}
