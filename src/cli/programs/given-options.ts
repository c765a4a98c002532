import type { Command, Option } from 'commander'
import { refuseInLogDir } from '../../lib/files/log-directories.js'
import { LIMITS } from '../../lib/limits.js'
import { loadStandardInput, STANDARD_STREAM } from '../../lib/standard-input.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'

/** Options that were typed with a value. Two names can share one value, and a message names the one that was typed. */
const typed = new WeakSet<Option>()

/**
 * Keeps every option of a command from dropping a value. On its own, Commander lets the last value win, and takes a
 * following option for a missing value: `--prefer-rack --dry-run` would elect.
 */
export function keepEveryValue(command: Command): void {
  for (const option of command.options.filter(({ required, optional }) => required || optional)) {
    const parse = option.parseArg?.bind(option)
    option.argParser((text: string): unknown => {
      refuseOptionAsValue(command, option, text)
      typed.add(option)
      const value: unknown = parse === undefined ? text : parse<unknown>(text, undefined)
      return combined(option, givenValue(command, option), value)
    })
  }
}

/**
 * Makes options that stand before a command count for it: `--read-only elect` must not elect.
 * @throws CliError (exit 2) where the command has no such option, or another value for it
 */
export function takeOptionsBefore(command: Command): void {
  for (let outer = command.parent; outer !== null; outer = outer.parent) {
    for (const option of outer.options) {
      const before = givenValue(outer, option)
      if (before === undefined || (option.required && !typed.has(option))) continue
      if (!command.options.some(({ long }) => long === option.long)) {
        throw new CliError(
          EXIT.usage,
          `${option.long} before ${command.name()} has no effect: ${command.name()} has no such option`,
        )
      }
      const value = combined(option, before, givenValue(command, option))
      command.setOptionValueWithSource(option.attributeName(), value, 'cli')
    }
  }
}

/** The value from the command line; undefined for a default. */
function givenValue(command: Command, option: Option): unknown {
  const name = option.attributeName()
  return command.getOptionValueSource(name) === 'cli' ? command.getOptionValue(name) : undefined
}

/** Lists accumulate; a comma list (`<item,...>`) is a set. Any other option has one value. */
function combined(option: Option, earlier: unknown, later: unknown): unknown {
  if (earlier === undefined || later === undefined || earlier === later) return later ?? earlier
  const isCommaList = option.flags.endsWith(',...>')
  if (Array.isArray(earlier) && Array.isArray(later)) {
    const values: unknown[] = [...earlier, ...later]
    return isCommaList ? [...new Set(values)] : values
  }
  if (isCommaList) return `${earlier},${later}`
  // The values are left out, because a repair command may hold a secret.
  throw new CliError(EXIT.usage, `option ${option.long} takes one value, but got two different ones: give it once`)
}

function refuseOptionAsValue(command: Command, { long, flags }: Option, text: string): void {
  // A topic or rack name may begin with a hyphen, so only a real option of the command is refused there.
  const isOption = /<(topic|rack)/.test(flags)
    ? text === '--help' || command.options.some((known) => known.long === text.split('=')[0])
    : /^--?[a-z]/i.test(text)
  if (isOption) throw new CliError(EXIT.usage, `option ${long} needs ${valueText(flags)}, and '${text}' is an option`)
}

function valueText(flags: string): string {
  if (flags.includes('<dir')) return 'a folder'
  return flags.includes('<file>') ? 'a file' : 'a value'
}

export function allCommands(program: Command): Command[] {
  return [program, ...program.commands.flatMap(allCommands)]
}

/** The command with its parents, such as `kafka-recovery salvage take`. */
export function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`
}

const WRITING_OPTIONS = ['output', 'salvage', 'manualRecoveryOutputFile', 'requestLog']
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
  // The console, which is the bare program name, asks for its folders later, and needs the known log directories then.
  if (outputs.length === 0 && name !== 'kafka-recovery') return
  const { noteRecordedLogDirs } = await import('../tasks/recorded-log-dirs.js')
  await noteRecordedLogDirs()
  outputs.forEach(refuseInLogDir)
}

/** Options that read stdin for `-`, with their limit in bytes. */
const STDIN_OPTIONS: Readonly<Record<string, number>> = {
  '--path-to-json-file': LIMITS.documentBytes,
  '--plan': LIMITS.documentBytes,
  '--command-config': LIMITS.propertiesBytes,
  '--controller-config': LIMITS.propertiesBytes,
}

/** Options that write to stdout for `-`. */
const PIPED_OUTPUTS: readonly string[] = ['plan', 'inspect'].map((name) => `kafka-recovery ${name} --output`)

/** The commands that take `-` as an argument, and then read stdin. */
const STDIN_COMMANDS: readonly string[] = ['replicas', 'plan', 'incident import'].map(
  (name) => `kafka-recovery ${name}`,
)

/**
 * Reads stdin if the command line names `-` as an input, before the command starts.
 * @throws CliError (exit 2) where `-` stands for two inputs, or for a file or folder that needs a name
 */
export async function takeStandardInput({ output, interruption }: CommandContext, command: Command): Promise<void> {
  const name = fullName(command)
  // The console needs stdin for keys, and a profile for later commands cannot keep it.
  const canRead = name !== 'kafka-recovery' && !name.startsWith('kafka-recovery profiles ')
  const limits: number[] = []
  for (const option of command.options.filter(({ hidden }) => !hidden)) {
    const { long = '', flags } = option
    if (!/<(file|dir)>/.test(flags) || command.getOptionValue(option.attributeName()) !== STANDARD_STREAM) continue
    const limit = canRead ? STDIN_OPTIONS[long] : undefined
    if (limit !== undefined) limits.push(limit)
    else if (!PIPED_OUTPUTS.includes(`${name} ${long}`)) throw needsName(long)
  }
  if (command.args.includes(STANDARD_STREAM)) {
    if (STDIN_COMMANDS.includes(name)) limits.push(LIMITS.documentBytes)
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
