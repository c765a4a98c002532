import type { Command, Help, Option } from 'commander'
import { capitalized } from '../../lib/text/wording.js'
import { CONNECTION_GROUP } from '../options/connection.js'
import { allCommands, fullName } from './given-options.js'

const SERVER = '--bootstrap-server kafka-1:9092'
const SSH = "--host-prefix 'ssh {host} sudo -n'"

/** The arguments of each command's examples. A usage error quotes the first. test/cli/programs/help.test.ts checks them. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  'kafka-recovery': ['demo', `status ${SERVER}`, `recover ${SERVER}`, SERVER],
  status: [SERVER, '--all --profile prod'],
  recover: [SERVER, '--dry-run --profile prod', `--profile prod ${SSH}`],
  declare: ['--broker 3 --disks gone --profile prod'],
  'undo-copy': ['saved/copy-20260314T031200Z --profile prod'],
  'undo-remedy': ['saved/remedy-20260314T031200Z --profile prod'],
  replicas: ['orders-0 --records 5 --profile prod'],
  plan: ['--all-offline-partitions --output plan.json --profile prod'],
  elect: ['--plan plan.json --profile prod', '--leader orders-0=2 --dry-run --profile prod'],
  salvage: ['show saved'],
  'salvage take': ['--plan plan.json --output saved --profile prod', '--log-dir /mnt/old-disk --output found'],
  'salvage show': ['saved --topic orders --limit 20'],
  'salvage produce': ['saved --dry-run --profile prod'],
  inspect: ['--log-dir /mnt/old-disk', `--broker 3 ${SSH} \\\n    ${SERVER}`],
  'log-dirs': [SERVER],
  repair: ['--broker 2 --log-dir /data/b --profile prod'],
  check: [SERVER, `--profile prod ${SSH}`],
  restore: [SERVER],
  capture: ['night.json --anonymize --profile prod'],
  simulate: ['--scenario save-first --control-port 19090'],
  'simulate-control': ['--control 127.0.0.1:19090 stop-broker 1'],
  demo: ['save-first', '--list'],
  incident: ['show --profile prod'],
  'incident show': ['--markdown --profile prod'],
  'incident export': ['incident.json --profile prod'],
  'incident import': ['incident.json --profile prod'],
  history: ['', 'show last'],
  'history show': ['last --markdown'],
  profiles: [`add prod ${SERVER}`],
  'profiles list': [''],
  'profiles show': ['prod'],
  'profiles add': [`prod ${SERVER}`],
  'profiles set': ["prod --label 'prod EU' --unset read-only"],
  'profiles remove': ['prod'],
  completion: ['bash'],
  'kafka-unclean-recovery': [
    '--topic orders --show-replica-info --profile prod',
    `--all-offline-partitions --automated-recovery \\\n    ${SERVER}`,
  ],
}

export function examplesOf(command: Command): string[] {
  const name = fullName(command)
  return (EXAMPLES[name.replace(/^kafka-recovery /, '')] ?? []).map((words) => `${name} ${words}`.trimEnd())
}

/** The connection options that the first help shows. The others work there too. */
const USUAL_CONNECTION: ReadonlySet<string | undefined> = new Set([
  '--bootstrap-server',
  '--command-config',
  '--profile',
  '--docker',
  '--kubernetes',
  '--read-only',
  '--host-prefix',
])

/** Gives each command its help in this order: commands, its own options, notes, examples, and the shared connection options. */
export function withHelp(program: Command): Command {
  for (const command of allCommands(program)) {
    const examples = examplesOf(command)
    command.configureHelp({ formatHelp, helpWidth: 80 })
    command.addHelpText('after', [`\nExample${examples.length === 1 ? '' : 's'}:`, ...examples].join('\n  '))
  }
  return program.addHelpText('afterAll', ({ command }) => {
    const help = command.createHelp()
    const shared = help.visibleOptions(command).filter(isConnection)
    const isOverview = command.parent === null && command.commands.length > 0
    const shown = isOverview ? shared.filter(({ long }) => USUAL_CONNECTION.has(long)) : shared
    const rest = isOverview ? ['', `"${command.name()} recover --help" lists all connection options.`] : []
    return [...section(CONNECTION_GROUP, optionItems(shown, help), help), ...rest].join('\n')
  })
}

function formatHelp(command: Command, help: Help): string {
  const groups = Map.groupBy(help.visibleCommands(command), (one) => one.helpGroup() || 'Commands:')
  const values = help.visibleArguments(command).map((one): Item => [one.name(), help.argumentDescription(one)])
  const own = help.visibleOptions(command).filter((option) => !isConnection(option))
  return [
    `Usage: ${help.commandUsage(command)}\n`,
    help.boxWrap(capitalized(command.description()).replace(/\.?$/, '.'), 80),
    ...[...groups].flatMap(([heading, some]) =>
      section(
        heading,
        some.map((one) => [one.name(), one.description()]),
        help,
      ),
    ),
    ...section('Arguments:', values, help),
    ...section('Options:', optionItems(own, help), help),
    '',
  ].join('\n')
}

export type Item = readonly [term: string, description: string]

/** A longer term gets a line of its own, so that the descriptions keep their room. */
const WIDEST_TERM = 26

export function section(heading: string, items: readonly Item[], help: Help): string[] {
  const width = Math.min(WIDEST_TERM, Math.max(...items.map(([term]) => term.length)))
  const lines = items.flatMap(([term, text]) =>
    term.length > width
      ? [`  ${term}`, help.formatItem('', width, text, help)]
      : help.formatItem(term, width, text, help),
  )
  return lines.length === 0 ? [] : ['', heading, ...lines]
}

function optionItems(options: readonly Option[], help: Help): Item[] {
  return options.map((option) => [option.flags, help.optionDescription(option)])
}

function isConnection({ helpGroupHeading }: Option): boolean {
  return helpGroupHeading === CONNECTION_GROUP
}
