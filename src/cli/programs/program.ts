import { type Command, CommanderError } from 'commander'
import type { BuildProgram, CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import {
  checkNamedOutputs,
  ignoredOptionWarnings,
  keepEveryValue,
  takeOptionsBefore,
  takeStandardInput,
} from './given-options.js'

/** Parses and runs. Usage errors come out as a CliError with exit 2, in one line; help has been printed and is 0. */
export async function runProgram(
  build: BuildProgram,
  context: CommandContext,
  argv: readonly string[],
): Promise<number> {
  let exit: number = EXIT.done
  const program = build(context, (code) => {
    exit = code
  })
  program.hook('preAction', async (_program, command) => {
    takeOptionsBefore(command)
    for (const warning of ignoredOptionWarnings(command)) context.output.note(warning)
    await checkNamedOutputs(command)
    await takeStandardInput(context, command)
  })
  for (const command of allCommands(program)) {
    keepEveryValue(command)
    command.exitOverride().configureOutput({
      writeOut: (text) => context.output.text(text.replace(/\n$/, '').split('\n')),
      // Reported by the exit point, as every other error.
      writeErr: () => {},
    })
  }
  try {
    await program.parseAsync([...argv], { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    if (error.exitCode === 0) return EXIT.done
    throw new CliError(EXIT.usage, usageMessage(error, program, argv))
  }
  return exit
}

export function allCommands(program: Command): Command[] {
  return [program, ...program.commands.flatMap(allCommands)]
}

/** Commander's message as one line, with the nearest option where it named none. */
function usageMessage(error: CommanderError, program: Command, argv: readonly string[]): string {
  // A group of commands without one of them: commander would print its help.
  if (error.code === 'commander.help') {
    const group = commandOf(program, argv)
    return `give a command: ${group.commands.map((command) => `${group.name()} ${command.name()}`).join(', ')}`
  }
  const message = error.message
    .replace(/^error: /, '')
    .replace(/\s*\n\s*/g, ' ')
    .trim()
  const unknown = error.code === 'commander.unknownOption' ? /'(--[^'=]+)/.exec(message)?.[1] : undefined
  if (unknown === undefined || message.includes('Did you mean')) return message
  const nearest = nearestByBeginning(unknown, optionNames(commandOf(program, argv)))
  return nearest === null ? message : `${message} (Did you mean ${nearest}?)`
}

function commandOf(program: Command, argv: readonly string[]): Command {
  // The first one: a later word may be an option's value (repair --run elect).
  for (const word of argv) {
    const command = program.commands.find((one) => one.name() === word)
    if (command !== undefined) return command
  }
  return program
}

function optionNames(command: Command): string[] {
  return command
    .createHelp()
    .visibleOptions(command)
    .flatMap(({ long }) => long ?? [])
}

/** Commander compares whole names; an abbreviation (--bootstrap) is far from its option that way. */
function nearestByBeginning(given: string, names: readonly string[]): string | null {
  let nearest: string | null = null
  let most = '--x'.length
  for (const name of names) {
    let same = 0
    while (same < given.length && given[same] === name[same]) same += 1
    if (same > most) {
      most = same
      nearest = name
    }
  }
  return nearest
}
