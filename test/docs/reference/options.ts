import { Command, type Option } from 'commander'
import { withConnection } from '../../../src/cli/options/connection.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { allCommands } from '../../../src/cli/programs/given-options.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { kafkaUncleanRecovery } from '../../../src/cli/programs/kafka-unclean-recovery.js'
import { code, fenced, table } from './markdown.js'

const help = new Command().createHelp()
const connection = withConnection(new Command()).options.filter(({ hidden }) => !hidden)

const CONNECTION = 'Connection options'

/** Every command and option of both programs, in the words of `--help`. Each text is given once, and examples are left out. */
export function optionsReference(): string {
  // No command runs, so the context is never read.
  const programs = [kafkaRecovery, kafkaUncleanRecovery].map((build) => build({} as CommandContext, () => {}))
  const commands = programs
    .flatMap(allCommands)
    .filter((command) => command.commands.length === 0 || command.options.length > 0)
  const sections = new Map(connection.map((option) => [rowOf(option).join(), CONNECTION]))
  return [
    `## ${CONNECTION}`,
    table(['option', 'meaning'], connection.map(rowOf)),
    ...commands.flatMap((command) => section(command, sections)),
  ].join('\n\n')
}

/** @param sections the section that first gave each text; the texts of this one are added */
function section(command: Command, sections: Map<string, string>): string[] {
  const name = nameOf(command)
  const sectionOf = (text: string): string => {
    if (!sections.has(text)) sections.set(text, name)
    return sections.get(text) ?? name
  }
  const all = help.visibleOptions(command).filter(({ long }) => long !== '--help')
  const isShared = (option: Option): boolean => connection.some(({ flags }) => flags === option.flags)
  const connects = all.filter(isShared).length === connection.length
  const rows = help
    .visibleArguments(command)
    .map((value) => [code(value.name()), prose(help.argumentDescription(value))])
  const links = connects ? [link('the connection options', CONNECTION)] : []
  for (const option of all.filter((one) => !connects || !isShared(one))) {
    const first = sectionOf(rowOf(option).join())
    if (first === name) rows.push(rowOf(option))
    else links.push(link(code(option.long ?? option.flags), first))
  }
  const notes = notesOf(command).filter((note) => sectionOf(note) === name)
  return [
    `## ${name}`,
    `${code(help.commandUsage(command))}: ${prose(help.subcommandDescription(command)).replace(/\.?$/, '.')}`,
    ...(rows.length === 0 ? [] : [table(['option', 'meaning'], rows)]),
    ...(links.length === 0 ? [] : [`It ${rows.length === 0 ? '' : 'also '}takes ${links.join(', ')}.`]),
    ...(notes.length === 0 ? [] : [fenced('text', notes.join('\n\n'))]),
  ]
}

/** The paragraphs at the end of a command's help, without the examples. */
function notesOf(command: Command): string[] {
  const after: string[] = []
  // Commander has no getter for addHelpText; it emits this event when it prints the help.
  ;(command as unknown as NodeJS.EventEmitter).emit('afterHelp', { command, write: (text: string) => after.push(text) })
  const paragraphs = after.join('').trim().split('\n\n')
  return paragraphs.filter((text) => text !== '' && !/^Examples?:/.test(text))
}

function link(text: string, heading: string): string {
  return `[${text}](#${heading.toLowerCase().replaceAll(' ', '-')})`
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
