import type { Command, Option } from 'commander'
import { describe, expect, test } from 'vitest'
import { fullName } from '../../../src/cli/programs/given-options.js'
import { commandsOf, PROGRAMS, parseOnly, requiredWords } from '../in-process.js'

/** Two valid values of an option. */
function samples({ long, argChoices }: Option): readonly string[] {
  if (long === '--disks' && argChoices === undefined) return ['1=intact', '2=gone']
  if (long === '--accept') return ['empty', 'unread']
  if (long === '--replay-rate' || long === '--move-rate') return ['1MiB', '2MiB']
  return argChoices ?? ['301', '302']
}

const commands = Object.values(PROGRAMS).flatMap(commandsOf)
const isGroup = (command: Command) => command.commands.length > 0 && command.options.length === 0
const usage = (message: string) => ({ exit: 2, message: expect.stringMatching(new RegExp(`^.*${message}.*$`)) })

describe.each(commands.filter((command) => !isGroup(command)).map((command) => [fullName(command), command] as const))(
  '%s',
  (name, command) => {
    const [program = '', ...path] = name.split(' ')
    const valued = command.options.filter(({ required }) => required)
    const root = commands.find((candidate) => fullName(candidate) === program)!

    test('a repeated option keeps both values or is refused, before or after the command', async () => {
      for (const option of valued) {
        const flag = option.long!
        const parsed = async (before: string[], after: string[]) => {
          const { values } = await parseOnly([program, ...before, ...path, ...requiredWords(command, flag), ...after])
          return values[option.attributeName()]
        }
        const [first = [], second = []] = samples(option).map((value) => [flag, value])
        const each = [await parsed([], first), await parsed([], second)]
        const repeats = [(later: string[]) => parsed([], [...first, ...later])]
        if (root.options.some(({ long }) => long === flag)) repeats.push((later) => parsed(first, later))
        for (const repeat of repeats) {
          expect(await repeat([]), flag).toEqual(each[0])
          if (/repeatable|,\.\.\.>/.test(option.flags + option.description)) {
            expect(await repeat(second), flag).toEqual(Array.isArray(each[0]) ? each.flat() : each.join())
          } else {
            await expect(repeat(second), flag).rejects.toMatchObject(usage(`${flag} takes one value`))
            expect(await repeat(first), flag).toEqual(each[0])
          }
        }
      }
    })

    test('an option that lacks its value does not swallow the next option', async () => {
      for (const { long = '' } of valued) {
        const next = command.options.findLast(({ required }) => !required)!.long!
        const parsing = parseOnly([program, ...path, ...requiredWords(command, long), long, next])
        await expect(parsing, long).rejects.toMatchObject(usage(`${long} needs a \\w+, and '${next}' is an option`))
      }
    })

    if (name === 'kafka-recovery' || command.registeredArguments.some(({ variadic }) => variadic)) return
    test('an excess argument is refused', async () => {
      // After --, so that an option with several values does not take it.
      const parsing = parseOnly([program, ...path, ...requiredWords(command), '--', 'excess', 'too'])
      await expect(parsing).rejects.toMatchObject(
        usage(command.commands.length === 0 ? 'too many arguments' : "unknown command 'excess'"),
      )
    })
  },
)

const parse = (line: string) => parseOnly(line.split(' '))

test('a topic name may begin with a hyphen', async () => {
  expect((await parse('kafka-recovery elect --leader -a-0=1')).values.leader).toEqual(['-a-0=1'])
})

test.each([
  ['kafka-recovery plan', 'kafka-recovery elect', '--time-limit-ms 5'],
  [
    'kafka-recovery salvage take --output o --log-dir d',
    'kafka-recovery salvage take --output o --plan p',
    '--max-bytes-per-second 5',
  ],
  ['kafka-recovery history show last --json', 'kafka-recovery history show last', '--markdown'],
  ['kafka-recovery demo --list', 'kafka-recovery demo', '--scenario s'],
  ['kafka-recovery demo --json', 'kafka-recovery demo', '--ascii'],
  [
    'kafka-unclean-recovery --manual-recovery-output-file f',
    'kafka-unclean-recovery --automated-recovery',
    '--salvage s',
  ],
  ['kafka-unclean-recovery --dry-run', 'kafka-unclean-recovery', '--manual-recovery-output-file f'],
])('%s refuses an option that it would ignore', async (ignoring, using, option) => {
  await expect(parse(`${ignoring} ${option}`)).rejects.toMatchObject(usage(option.split(' ')[0]!))
  await expect(parse(ignoring)).resolves.toBeDefined()
  await expect(parse(`${using} ${option}`)).resolves.toBeDefined()
})
