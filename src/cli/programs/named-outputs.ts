import type { Command } from 'commander'
import { refuseInLogDir } from '../../lib/files/log-directories.js'
import { STANDARD_STREAM } from '../../lib/standard-input.js'
import { fullName } from './ignored-options.js'

const WRITING_OPTIONS = ['output', 'outputRunbook', 'salvage', 'manualRecoveryOutputFile', 'requestLog']
const WRITING_COMMANDS = ['kafka-recovery capture', 'kafka-recovery incident export']

/**
 * Refuses a named output inside a log directory before the command has asked or changed anything. Each write is
 * checked again, by then with the directories that the brokers report.
 */
export async function checkNamedOutputs(command: Command): Promise<void> {
  const name = fullName(command)
  const outputs = [
    ...WRITING_OPTIONS.map((option): unknown => command.getOptionValue(option)),
    ...(WRITING_COMMANDS.includes(name) ? command.args : []),
  ].filter((value): value is string => typeof value === 'string' && value !== '' && value !== STANDARD_STREAM)
  // The console asks for its outputs later.
  if (outputs.length === 0 && name !== 'kafka-recovery') return
  const { noteRecordedLogDirs } = await import('../tasks/recorded-log-dirs.js')
  await noteRecordedLogDirs()
  outputs.forEach(refuseInLogDir)
}
