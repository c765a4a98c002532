import type { Command } from 'commander'
import { LIMITS } from '../../lib/limits.js'
import { loadStandardInput, STANDARD_STREAM } from '../../lib/standard-input.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { fullName } from './ignored-options.js'

/** Options that read stdin for `-`, with their limit in bytes. */
const READING_OPTIONS: Readonly<Record<string, number>> = {
  '--path-to-json-file': LIMITS.documentBytes,
  '--plan': LIMITS.documentBytes,
  '--command-config': LIMITS.propertiesBytes,
  '--controller-config': LIMITS.propertiesBytes,
}

/** Options that write to stdout for `-`. */
const WRITING_OPTIONS: readonly string[] = ['plan', 'inspect'].map((name) => `kafka-recovery ${name} --output`)

/** Commands whose arguments read stdin. */
const READING_COMMANDS: readonly string[] = ['replicas', 'plan', 'incident import'].map(
  (name) => `kafka-recovery ${name}`,
)

/**
 * Reads stdin if the command line names `-` as an input, before the command starts.
 * @throws CliError (exit 2) where `-` stands for two inputs, or for a file or folder that needs a name
 */
export async function takeStandardInput({ output, interruption }: CommandContext, command: Command): Promise<void> {
  const name = fullName(command)
  // The console needs stdin for keys, and a profile for later commands cannot keep it.
  const canRead = name !== 'kafka-recovery' && name !== 'kafka-recovery profiles add'
  const limits: number[] = []
  for (const option of command.options.filter(({ hidden }) => !hidden)) {
    const { long = '', flags } = option
    if (!/<(file|dir)>/.test(flags) || command.getOptionValue(option.attributeName()) !== STANDARD_STREAM) continue
    const limit = canRead ? READING_OPTIONS[long] : undefined
    if (limit !== undefined) limits.push(limit)
    else if (!WRITING_OPTIONS.includes(`${name} ${long}`)) throw needsName(long)
  }
  if (command.args.includes(STANDARD_STREAM)) {
    if (READING_COMMANDS.includes(name)) limits.push(LIMITS.documentBytes)
    else if (command.registeredArguments[0]?.name() === 'file') throw needsName(command.name())
  }
  const [limit] = limits
  if (limit === undefined) return
  if (limits.length > 1) throw new CliError(EXIT.usage, "'-' is given twice, and stdin can be read once: name a file")
  if (process.stdin.isTTY) output.note('reading from the terminal: paste the text, then press Ctrl-D on an empty line')
  await interruption.whileReading(loadStandardInput(limit))
}

function needsName(what: string): CliError {
  return new CliError(EXIT.usage, `${what} does not take '-' for stdin or stdout here: give a path`)
}
