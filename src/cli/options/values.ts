import { InvalidArgumentError, Option } from 'commander'
import { isTopicName } from '../../kafka/cluster/topic-name.js'

// These parse the value of one option. What they throw becomes a usage error that names the option and the value.

/** An integer within these bounds, written in plain digits. */
export function integer(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
    if (value >= min && value <= max) return value
    throw new InvalidArgumentError(`An integer from ${min} to ${max} is expected.`)
  }
}

/** Parses milliseconds, up to the 2^31-1 that Node's timers support. */
export const milliseconds = integer(1, 2_147_483_647)

/** Builds the parser of --accept, which takes a comma list of the `known` codes and may be repeated. */
export function codesAmong<Code extends string>(
  known: readonly Code[],
): (text: string, before: readonly Code[] | undefined) => Code[] {
  return (text, before) => {
    const codes = text.split(',').map((word) => {
      const code = known.find((one) => one === word.trim())
      if (code !== undefined) return code
      throw new InvalidArgumentError(`'${word.trim()}' cannot be accepted, only ${known.join(', ')}.`)
    })
    return [...new Set([...(before ?? []), ...codes])]
  }
}

export function topicName(text: string): string {
  if (isTopicName(text)) return text
  throw new InvalidArgumentError('A topic name has 1 to 249 letters, digits, dots, underscores or hyphens.')
}

export function repeatable(text: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), text]
}

/** Parses a repeatable broker id. */
export function repeatableBroker(text: string, before: readonly number[] | undefined): number[] {
  return [...(before ?? []), integer(0, 2_147_483_647)(text)]
}

/** Parses --partition, which takes a number or a comma list and may be repeated. */
export function partitionNumbers(text: string, before: readonly number[] | undefined): number[] {
  return [...(before ?? []), ...text.split(',').map((word) => integer(0, 2_147_483_647)(word.trim()))]
}

/** An option; `read` converts its text. Repeated and missing values are handled in programs/given-options.ts. */
export function option(flags: string, description: string, read: (text: string) => string = String): Option {
  const made = new Option(flags, description)
  return made.required ? made.argParser((text: string) => read(text)) : made
}
