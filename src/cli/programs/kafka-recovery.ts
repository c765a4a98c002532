import { Argument, Command } from 'commander'
import { COMMAND_TIME_LIMIT_MS } from '../../assessment/repair/repair-commands.js'
import { packageVersion } from '../../lib/files/package-version.js'
import { CONTROL_ACTIONS } from '../../simulator/control/control-actions.js'
import type { ConsoleOptions } from '../commands/console.js'
import { withAll, withConnection, withJson } from '../options/connection.js'
import {
  acceptOption,
  consumersOption,
  withElectionMethod,
  withPlacement,
  withRecovery,
  withRecoveryDuration,
  withSelection,
} from '../options/recovery.js'
import { withSalvageBefore } from '../options/salvage.js'
import {
  changes,
  duration,
  formerName,
  integer,
  milliseconds,
  option,
  repeatable,
  repeatableBroker,
} from '../options/values.js'
import { type BuildProgram, type CommandHandler, handledBy } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { profileCommands } from './profiles.js'
import { diskCommands, guideCommands, incidentCommands } from './recovery.js'
import { salvageCommands } from './salvage.js'

const FIRST_STEPS_HELP = `
To practise:     kafka-recovery demo
In an incident:  kafka-recovery status --bootstrap-server HOST:PORT`

/**
 * kafka-recovery's commands: the one place that names them and their options. What a command does is loaded when it runs;
 * shell completions, man pages and the help are made from this.
 */
export const kafkaRecovery: BuildProgram = (context, finish) => {
  const program = new Command('kafka-recovery')
    .description('Recover offline Kafka partitions and failed log directories. Without a command, open the console.')
    .version(packageVersion())
    .argument('[command]')
    .usage('[options] | COMMAND [options]')
    // With their arguments, the names of the commands would leave no room for the descriptions.
    .configureHelp({ subcommandTerm: (command) => command.name() })
    // The console's options are the program's own. Before a command they count for that command.
    .enablePositionalOptions()
    .addHelpText('after', FIRST_STEPS_HELP)
  const run = <Options>(command: Command, load: () => Promise<CommandHandler<Options>>) =>
    command.action(handledBy(context, load, finish))

  withElectionMethod(withScreen(withConnection(program))).action(
    async (word: string | undefined, options: ConsoleOptions) => {
      const names = visibleCommands(program).map((command) => command.name())
      if (word !== undefined || process.stdin.isTTY !== true || process.stdout.isTTY !== true) {
        throw new CliError(EXIT.usage, noCommand(word, names))
      }
      finish(await (await import('../commands/console.js')).openConsoleCommand(context, options, []))
    },
  )

  program.commandsGroup('Guided recovery:')
  run(
    withAll(withJson(withConnection(program.command('status'))))
      .description('show what is wrong, and the steps to recover')
      .addOption(option('--watch', 'refresh until interrupted'))
      .addOption(option('--until-healthy', 'refresh until the cluster is healthy, as --exit-code defines it'))
      .addOption(option('--exit-code', 'exit 1 on any problem except under-replication at or above min ISR'))
      .addOption(option('--acknowledge-wiped', 'accept the loss of wiped partitions, and stop reporting them'))
      .addOption(
        option(
          '--acknowledge-unsaved <broker>',
          "give up the records that only this broker's disk holds; repeatable",
        ).argParser(repeatableBroker),
      ),
    async () => (await import('../commands/status.js')).status,
  )
  guideCommands(program, run)
  program.commandsGroup('Recovery by hand:')
  run(
    withRecoveryDuration(withAll(withJson(withConnection(withSelection(program.command('replicas'))))))
      .description('compare the logs of all replicas of the chosen partitions')
      .addOption(
        option(
          '--records <n>',
          "show each replica's first and last n records from where the logs diverge; reads the brokers' disks",
        ).argParser(integer(1, 1000)),
      )
      .addOption(option('--times', "show the time of each replica's last record; reads the brokers' disks"))
      .addArgument(partitions()),
    async () => (await import('../commands/replicas.js')).replicas,
  )
  run(
    withPlacement(withRecovery(withAll(withJson(withConnection(withSelection(program.command('plan')))))))
      .description('choose the best leaders and show what each loses; writes nothing to the cluster')
      .addOption(option('--output <file>', 'write the plan to this new file (for elect --plan); - is stdout'))
      .addOption(consumersOption())
      .addOption(
        option('--output-runbook <dir>', "write the plan to this new folder as commands for Kafka's own tools"),
      )
      .addArgument(partitions()),
    async () => (await import('../commands/plan.js')).plan,
  )
  run(
    withSalvageBefore(withRecovery(withAll(withJson(withConnection(program.command('elect'))))))
      .description('elect the leaders of a plan')
      .addOption(option('--plan <file>', 'apply this plan, or a KIP-1275 file of designated leaders; - is stdin'))
      .addOption(
        option('--leader <topic-partition=broker>', 'elect this broker, without a plan file; repeatable').argParser(
          repeatable,
        ),
      )
      .addOption(
        option(
          '--wait-for-better <time>',
          'wait this long (90s, 10m, 1h) for missing replicas that may hold more; elect the other partitions first',
        ).argParser(duration),
      )
      .addOption(consumersOption())
      .addOption(option('--rehearse', 'dry run on a simulated copy of the cluster; the real one is only read'))
      .addOption(
        option(
          '--then <change>',
          'with --rehearse: then start or stop a broker of the copy: "start 3", "start 3 empty", "start 3 killed" or "stop 3"; repeatable',
        ).argParser(changes),
      )
      .addOption(option('--yes', 'do not ask for confirmation')),
    async () => (await import('../commands/elect.js')).elect,
  )
  salvageCommands(
    program.command('salvage').description('save, show and replay the records that an election truncates'),
    run,
  )
  diskCommands(program, run)
  run(
    withAll(withJson(withConnection(program.command('log-dirs')))).description(
      'list all log directories with their state, space and offline partitions',
    ),
    async () => (await import('../commands/log-dirs.js')).logDirs,
  )
  const repairMethod = option(
    '--method <method>',
    'keep the directory, replace its disk, or remove the directory from log.dirs',
  ).choices(['keep', 'replace', 'remove'])
  run(
    withSalvageBefore(withAll(withJson(withConnection(program.command('repair')))))
      .description('guide the repair of a failed log directory, step by step')
      .addOption(
        option('--broker <id>', 'the broker to repair').argParser(integer(0, 2_147_483_647)).makeOptionMandatory(),
      )
      .addOption(
        option('--log-dir <path>', "the directory to repair; leave out to list the broker's failed directories"),
      )
      .addOption(repairMethod)
      .addOption(formerName('--way <method>', repairMethod))
      .addOption(
        option('--run <step>', "run the election, or the profile's command for this step").choices([
          'checkDisk',
          'stop',
          'elect',
          'start',
          'restart',
        ]),
      )
      .addOption(
        option(
          '--write-off <topic-partition>',
          "give up ALL records of this partition, so that it no longer blocks the broker's start; repeatable",
        ).argParser(repeatable),
      )
      .addOption(acceptOption())
      .addOption(option('--watch', 'show progress until every replica is in sync again'))
      .addOption(option('--dry-run', 'with --run: show what would be done'))
      .addOption(option('--yes', 'do not ask for confirmation'))
      .addOption(
        option('--time-limit-ms <n>', 'with --run: stop the step after this time')
          .argParser(milliseconds)
          .default(COMMAND_TIME_LIMIT_MS),
      ),
    async () => (await import('../commands/repair.js')).repair,
  )
  run(
    withJson(withConnection(program.command('check'))).description(
      'check what the cluster supports, the permissions and the host access',
    ),
    async () => (await import('../commands/check.js')).check,
  )
  run(
    withAll(withJson(withConnection(program.command('restore'))))
      .description('restore the assignments that an interrupted run left reordered')
      .addOption(option('--yes', 'do not ask for confirmation')),
    async () => (await import('../commands/restore.js')).restore,
  )
  program.commandsGroup('Practice:')
  run(
    withRecoveryDuration(withJson(withConnection(program.command('capture'))))
      .description("save the cluster's state, without records, as a file for demo --scenario")
      .addOption(option('--anonymize', 'replace the names of the cluster, its topics, racks and directories'))
      .addArgument(new Argument('<file>', 'the file to create')),
    async () => (await import('../commands/capture.js')).capture,
  )
  run(
    withJson(program.command('simulate'))
      .description('run a simulated cluster until interrupted')
      .addOption(
        option('--scenario <name|file>', 'simulate this scenario (required): a file, or a name from demo --list'),
      )
      .addOption(option('--request-log <file>', 'append one JSON line for each request to this file'))
      .addOption(option('--port <n>', 'port of the first broker; the others follow').argParser(integer(1, 65_535)))
      .addOption(
        option('--control-port <n>', 'port for simulate-control (default: a free one)').argParser(integer(1, 65_535)),
      ),
    async () => (await import('../commands/simulate.js')).simulate,
  )
  run(
    withJson(program.command('simulate-control'))
      .description('change a simulated cluster that runs in another shell')
      .requiredOption('--control <127.0.0.1:port>', 'the control port, as simulate printed it')
      .addArgument(
        new Argument('<action>', 'one of the actions below').choices(CONTROL_ACTIONS.map(({ name }) => name)),
      )
      .addArgument(new Argument('[values...]', 'the values that the action takes'))
      .addHelpText('after', controlHelp()),
    async () => (await import('../commands/simulate-control.js')).simulateControl,
  )
  run(
    withScreen(withJson(program.command('demo')))
      .description('practise a whole recovery on a simulated cluster')
      .addOption(option('--scenario <name|file>', 'play this scenario: a file, or a name from --list'))
      .addOption(option('--list', 'list the built-in scenarios')),
    async () => (await import('../commands/demo.js')).demo,
  )
  program.commandsGroup('History and setup:')
  incidentCommands(program.command('incident'), run)
  const history = program.command('history')
  run(
    withJson(history).description('list the elections made from this machine, newest first'),
    async () => (await import('../commands/history.js')).listHistory,
  )
  run(
    withJson(history.command('show'))
      .description('print the report of an election: who, when, the compared logs, and what was lost and saved')
      .addArgument(new Argument('<run>', 'a name from the list, or "last"'))
      .addOption(option('--markdown', 'print Markdown, for a post-mortem')),
    async () => (await import('../commands/history.js')).showHistory,
  )
  profileCommands(program.command('profiles').description('manage saved clusters; secrets are never saved'), run)
  run(
    program
      .command('completion')
      .description('print the completion script for a shell')
      .addArgument(new Argument('<shell>', 'the shell').choices(['bash', 'zsh', 'fish'])),
    async () => (await import('../commands/completion.js')).completion,
  )
  // Last, for commands inherit it: a word that is no command is reported as such, whatever follows it.
  return program.helpCommand(true).allowExcessArguments()
}

/** How the console reads and looks. */
function withScreen(command: Command): Command {
  return command
    .addOption(option('--refresh-ms <n>', 'refresh the console at this interval').argParser(integer(200, 3_600_000)))
    .addOption(option('--ascii', 'draw with ASCII characters only'))
}

function controlHelp(): string {
  const actions = CONTROL_ACTIONS.map(({ name, takes, does }) => ({ words: [name, ...takes].join(' '), does }))
  const width = Math.max(...actions.map(({ words }) => words.length))
  return ['', 'Actions:', ...actions.map(({ words, does }) => `  ${words.padEnd(width)}  ${does}`)].join('\n')
}

function partitions(): Argument {
  return new Argument('[topic-partition...]', 'orders-0, orders:0,1 or a whole topic; comma lists; - is stdin')
}

function visibleCommands(program: Command): readonly Command[] {
  return program
    .createHelp()
    .visibleCommands(program)
    .filter((command) => command.name() !== 'help')
}

function noCommand(word: string | undefined, names: readonly string[]): string {
  const commands = names.join(', ')
  if (word === undefined) {
    return `the console needs a terminal. To practise, run "kafka-recovery demo"; commands: ${commands} (see --help)`
  }
  if (word.startsWith('-')) return `unknown option '${word}' before a command; commands: ${commands}`
  const near = names.find((name) => name.startsWith(word.slice(0, 3)))
  return `unknown command '${word}'${near === undefined ? '' : ` (Did you mean ${near}?)`}; commands: ${commands}`
}
