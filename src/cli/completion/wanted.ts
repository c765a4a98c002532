import type { Argument, Command, Option } from 'commander'

/** A word that the shell can offer. Only some shells show the description. */
interface Offer {
  readonly word: string
  readonly description: string
}

/** The possible completions of the word that is being typed. */
export interface Wanted {
  /** The matching commands or options. */
  readonly offers: readonly Offer[]
  readonly values: Values
  /** The part of the value that has been typed so far. */
  readonly prefix: string
  /** The text before the value in the same word, such as `--plan=`. */
  readonly before: string
  /** Options that were given with a value, by name. */
  readonly given: ReadonlyMap<string, readonly string[]>
}

/** Reads a command line up to the word that is being typed, which is the last of `typed` and may be empty. */
export function wantedAt(program: CommandWords, typed: readonly string[]): Wanted {
  const given = new Map<string, readonly string[]>()
  const current = typed.at(-1) ?? ''
  let command = program
  let awaitingValue: OptionWords | undefined
  let argumentCount = 0
  for (const word of typed.slice(0, -1)) {
    if (awaitingValue !== undefined) {
      given.set(awaitingValue.name, [...(given.get(awaitingValue.name) ?? []), word])
      awaitingValue = undefined
    } else if (word.startsWith('-')) {
      const { option, value } = optionIn(command, word)
      if (value === null) awaitingValue = option?.values.kind === 'none' ? undefined : option
      else if (option !== undefined) given.set(option.name, [...(given.get(option.name) ?? []), value])
    } else {
      const next: CommandWords | undefined =
        argumentCount === 0 ? command.commands.find(({ name }) => name === word) : undefined
      command = next ?? command
      argumentCount += next === undefined ? 1 : 0
    }
  }
  if (awaitingValue !== undefined)
    return { offers: [], values: awaitingValue.values, prefix: current, before: '', given }
  const { option, value } = optionIn(command, current)
  if (option !== undefined && value !== null) {
    return { offers: [], values: option.values, prefix: value, before: `${option.name}=`, given }
  }
  const values = command.arguments[Math.min(argumentCount, command.arguments.length - 1)] ?? { kind: 'none' }
  const commands = argumentCount === 0 ? command.commands : []
  const asksForOption = current.startsWith('-') || (commands.length === 0 && ['none', 'any'].includes(values.kind))
  return {
    offers: (asksForOption ? command.options : commands)
      .filter(({ name }) => name.startsWith(current))
      .map(({ name, description }) => ({ word: name, description })),
    values: asksForOption ? { kind: 'none' } : values,
    prefix: current,
    before: '',
    given,
  }
}

function optionIn(command: CommandWords, word: string): { option: OptionWords | undefined; value: string | null } {
  const end = word.indexOf('=')
  const name = end === -1 ? word : word.slice(0, end)
  return {
    option: command.options.find((option) => option.name === name),
    value: end === -1 ? null : word.slice(end + 1),
  }
}

/**
 * Converts the shell's words to the arguments that the program would receive. Bash passes them split at `:` and `=`, so
 * they are joined again. All shells pass them unexpanded, so quotes, variables and `~` are resolved here.
 */
export function typedWords(words: readonly string[], env: Readonly<Record<string, string | undefined>>): string[] {
  const joined: string[] = []
  let joins = false
  for (const word of words) {
    const separates = /^[:=]+$/.test(word)
    if ((separates || joins) && joined.length > 0) joined.push(`${joined.pop() ?? ''}${word}`)
    else joined.push(word)
    joins = separates
  }
  return joined.map((word) =>
    word
      .replace(/^(["'])(.*?)\1?$/, '$2')
      .replace(/\$(?:\{(\w+)\}|(\w+))/g, (_all, braced?: string, plain?: string) => env[braced ?? plain ?? ''] ?? '')
      .replace(/^~(?=\/)/, env.HOME ?? '~'),
  )
}

/** The kind of value that an option or argument takes. `any` is free text, for which nothing is offered. */
type Values =
  | { readonly kind: 'none' | 'any' | 'file' | 'dir' | 'profile' | 'broker' | 'topic' | 'partition' }
  | { readonly kind: 'words'; readonly words: readonly string[] }

/** The kind of value for each placeholder in the commands' definitions, such as `file` in `--plan <file>`. */
const KINDS: Readonly<
  Record<string, Values['kind'] & ('file' | 'dir' | 'profile' | 'broker' | 'topic' | 'partition')>
> = {
  file: 'file',
  'name|file': 'file',
  dir: 'dir',
  profile: 'profile',
  id: 'broker',
  broker: 'broker',
  topic: 'topic',
  'topic-partition': 'partition',
  'topic-partition=broker': 'partition',
}

interface OptionWords {
  readonly name: string
  readonly description: string
  readonly values: Values
}

export interface CommandWords {
  readonly name: string
  readonly description: string
  readonly options: readonly OptionWords[]
  readonly commands: readonly CommandWords[]
  /** The positional arguments in order. The last one may be repeated. */
  readonly arguments: readonly Values[]
}

export function wordsOf(command: Command): CommandWords {
  const help = command.createHelp()
  return {
    name: command.name(),
    description: command.description(),
    options: help
      .visibleOptions(command)
      .flatMap((option) =>
        option.long == null
          ? []
          : [{ name: option.long, description: option.description, values: optionValues(option) }],
      ),
    commands: help
      .visibleCommands(command)
      .filter((sub) => sub.name() !== 'help')
      .map(wordsOf),
    arguments: command.registeredArguments.map((argument) => valuesOf(argument, argument.name())),
  }
}

function optionValues(option: Option): Values {
  if (option.isBoolean()) return { kind: 'none' }
  return valuesOf(option, /<(.+)>/.exec(option.flags)?.[1] ?? '')
}

function valuesOf({ argChoices }: Pick<Option | Argument, 'argChoices'>, name: string): Values {
  if (argChoices !== undefined) return { kind: 'words', words: argChoices }
  return { kind: KINDS[name] ?? 'any' }
}
