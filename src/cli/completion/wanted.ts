import type { Argument, Command, Option } from 'commander'

/** One word that a shell can offer; its description is shown by shells that can. */
interface Offer {
  readonly word: string
  readonly description: string
}

/** What can stand where the last word is being typed. */
export interface Wanted {
  /** Commands and options that fit there. */
  readonly offers: readonly Offer[]
  readonly values: Values
  /** The part of the value that is there already. */
  readonly begun: string
  /** What precedes the value in the same word: `--plan=`. */
  readonly before: string
  /** Options that were given with a value, by name. */
  readonly given: ReadonlyMap<string, readonly string[]>
}

/** Reads a command line up to the word that is being typed, which is the last of `typed` and may be empty. */
export function wantedAt(program: CommandWords, typed: readonly string[]): Wanted {
  const given = new Map<string, readonly string[]>()
  const current = typed.at(-1) ?? ''
  let command = program
  let open: OptionWords | undefined
  let count = 0
  for (const word of typed.slice(0, -1)) {
    if (open !== undefined) {
      given.set(open.name, [...(given.get(open.name) ?? []), word])
      open = undefined
    } else if (word.startsWith('-')) {
      const { option, value } = optionIn(command, word)
      if (value === null) open = option?.values.kind === 'none' ? undefined : option
      else if (option !== undefined) given.set(option.name, [...(given.get(option.name) ?? []), value])
    } else {
      const next: CommandWords | undefined =
        count === 0 ? command.commands.find(({ name }) => name === word) : undefined
      command = next ?? command
      count += next === undefined ? 1 : 0
    }
  }
  if (open !== undefined) return { offers: [], values: open.values, begun: current, before: '', given }
  const { option, value } = optionIn(command, current)
  if (option !== undefined && value !== null) {
    return { offers: [], values: option.values, begun: value, before: `${option.name}=`, given }
  }
  const values = command.arguments[Math.min(count, command.arguments.length - 1)] ?? { kind: 'none' }
  const commands = count === 0 ? command.commands : []
  const asksForOption = current.startsWith('-') || (commands.length === 0 && ['none', 'any'].includes(values.kind))
  return {
    offers: (asksForOption ? command.options : commands)
      .filter(({ name }) => name.startsWith(current))
      .map(({ name, description }) => ({ word: name, description })),
    values: asksForOption ? { kind: 'none' } : values,
    begun: current,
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
 * Words as the program would get them. Bash hands them over broken at `:` and `=`, and all shells as they are typed: a variable stands for its value in
 * the environment, `~` for the home directory.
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

/** What a value can be, taken from the program's own definition. `any`: free text, nothing is offered. */
type Values =
  | { readonly kind: 'none' | 'any' | 'file' | 'dir' | 'profile' | 'broker' | 'topic' | 'partition' }
  | { readonly kind: 'words'; readonly words: readonly string[] }

/** By the name that the definition gives a value: `--plan <file>`. */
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
  /** In their order; the last one may stand for many. */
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
