import type { Command, Option } from 'commander'
import { CliError, EXIT } from '../process/exit.js'

/** Options that were typed with a value. Two names can share one value, and a message names the one that was typed. */
const typed = new WeakSet<Option>()

/**
 * Keeps every option of a command from dropping a value. On its own, Commander lets the last value win, and takes a
 * following option for a missing value: `--prefer-rack --dry-run` would elect.
 */
export function keepEveryValue(command: Command): void {
  for (const option of command.options.filter(({ required }) => required)) {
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
export function givenValue(command: Command, option: Option): unknown {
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
