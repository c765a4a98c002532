import { Command, type Option } from 'commander'
import { withConnection } from '../../../src/cli/options/connection.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { allCommands } from '../../../src/cli/programs/given-options.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { kafkaUncleanRecovery } from '../../../src/cli/programs/kafka-unclean-recovery.js'
import { code, fenced, table } from './markdown.js'

const help = new Command().createHelp()
const connection = withConnection(new Command()).options.filter(({ hidden }) => !hidden)

/** Every command and option of both programs, in the words of `--help`. */
export function optionsReference(): string {
  // No command runs, so the context is never read.
  const programs = [kafkaRecovery, kafkaUncleanRecovery].map((build) => build({} as CommandContext, () => {}))
  const commands = programs
    .flatMap(allCommands)
    .filter((command) => command.commands.length === 0 || command.options.length > 0)
  const link = (name: string): string => `[${code(name)}](#${name.replaceAll(' ', '-')})`
  return [
    table(
      ['command', 'purpose'],
      commands.map((command) => [link(nameOf(command)), prose(help.subcommandDescription(command))]),
    ),
    '## Connection options',
    table(['option', 'meaning'], connection.map(rowOf)),
    ...commands.flatMap(section),
  ].join('\n\n')
}

function section(command: Command): string[] {
  const all = help.visibleOptions(command).filter(({ long }) => long !== '--help')
  const isShared = (option: Option): boolean => connection.some(({ flags }) => flags === option.flags)
  const connects = all.filter(isShared).length === connection.length
  const rows = [
    ...help.visibleArguments(command).map((value) => [code(value.name()), prose(help.argumentDescription(value))]),
    ...all.filter((option) => !connects || !isShared(option)).map(rowOf),
  ]
  const after: string[] = []
  // Commander has no getter for addHelpText; it emits this event when it prints the help.
  ;(command as unknown as NodeJS.EventEmitter).emit('afterHelp', { command, write: (text: string) => after.push(text) })
  return [
    `## ${nameOf(command)}`,
    `${code(help.commandUsage(command))}${connects ? ', with the [connection options](#connection-options)' : ''}`,
    ...(rows.length === 0 ? [] : [table(['option', 'meaning'], rows)]),
    ...(after.length === 0 ? [] : [fenced('text', after.join('').trim())]),
  ]
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name()
}

function rowOf(option: Option): string[] {
  return [code(option.flags), prose(help.optionDescription(option))]
}

function prose(text: string): string {
  return text.replace(/[*<_]/g, '\\$&')
}
