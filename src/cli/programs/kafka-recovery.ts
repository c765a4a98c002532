import { Argument, Command } from 'commander'
import { packageVersion } from '../../folders/package-version.js'
import { COMMAND_TIME_LIMIT_MS } from '../../repair/repair-commands.js'
import { CONTROL_ACTIONS } from '../../simulator/control/control-actions.js'
import type { ConsoleOptions } from '../commands/console.js'
import { adminConfigOption, withAll, withConnection, withJson } from '../options/connection.js'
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
import { guideCommands } from './guide.js'
import { incidentCommands } from './incident.js'
import { salvageCommands } from './salvage.js'

/**
 * kafka-recovery's commands: the one place that names them and their options. What a command does is loaded when it runs;
 * shell completions, man pages and the help are made from this.
 */
export const kafkaRecovery: BuildProgram = (context, finish) => {
  const program = new Command('kafka-recovery')
    .description('See, compare, choose and elect: recovery of offline Kafka partitions and failed log directories.')
    .version(packageVersion())
    .argument('[command]')
    .usage('[options] | COMMAND [options]')
    .helpCommand(true)
    // The console's options are the program's own. Before a command they count for that command.
    .enablePositionalOptions()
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

  run(
    withAll(withJson(withConnection(program.command('status'))))
      .description('what is wrong, and the steps back to a healthy cluster')
      .addOption(option('--watch', 'refresh until interrupted'))
      .addOption(option('--until-healthy', 'refresh until --exit-code would exit 0'))
      .addOption(option('--exit-code', 'exit 1 on any problem except under-replication at or above min ISR'))
      .addOption(option('--acknowledge-wiped', 'stop reporting wiped partitions: their loss is known'))
      .addOption(
        option(
          '--acknowledge-unsaved <broker>',
          'give up what only the disk of this broker holds; repeatable',
        ).argParser(repeatableBroker),
      ),
    async () => (await import('../commands/status.js')).status,
  )
  guideCommands(program, run)
  run(
    withRecoveryDuration(withAll(withJson(withConnection(withSelection(program.command('replicas'))))))
      .description("every replica's log of the chosen partitions, side by side")
      .addOption(
        option(
          '--records <n>',
          'also the first and last records of each replica where the logs part; brokers read their disks for it',
        ).argParser(integer(1, 1000)),
      )
      .addOption(option('--times', "also when each replica's last record was written; brokers read their disks for it"))
      .addArgument(partitions()),
    async () => (await import('../commands/replicas.js')).replicas,
  )
  run(
    withPlacement(withRecovery(withAll(withJson(withConnection(withSelection(program.command('plan')))))))
      .description('choose leaders for the chosen partitions; sends nothing that writes')
      .addOption(option('--output <file>', 'write the plan to this new file (for elect --plan); - is stdout'))
      .addOption(consumersOption())
      .addOption(option('--output-runbook <dir>', "write it as commands for Kafka's own tools, into this new folder"))
      .addArgument(partitions()),
    async () => (await import('../commands/plan.js')).plan,
  )
  run(
    withSalvageBefore(withRecovery(withAll(withJson(withConnection(program.command('elect'))))))
      .description('apply a plan: elect its leaders')
      .addOption(option('--plan <file>', "a plan, or KIP-1275's plain file of designated leaders; - is stdin"))
      .addOption(
        option('--leader <topic-partition=broker>', 'a leader chosen by hand, instead of a file; repeatable').argParser(
          repeatable,
        ),
      )
      .addOption(
        option(
          '--wait-for-better <time>',
          'elect last what a missing replica may hold more of, if that one does not return within 90s, 10m, 1h',
        ).argParser(duration),
      )
      .addOption(consumersOption())
      .addOption(option('--rehearse', 'elect on a simulated copy of this cluster instead; only reads the real one'))
      .addOption(
        option(
          '--then <change>',
          'after the rehearsal "start 3" on the copy, "start 3 empty" (with new disks) or "stop 3"; repeatable',
        ).argParser(changes),
      )
      .addOption(option('--yes', 'do not ask for confirmation')),
    async () => (await import('../commands/elect.js')).elect,
  )
  salvageCommands(program.command('salvage').description('records that an election cuts: what was saved of them'), run)
  run(
    withAll(withJson(withConnection(program.command('log-dirs')))).description(
      "every broker's log directories: state, space, what is offline because of them",
    ),
    async () => (await import('../commands/log-dirs.js')).logDirs,
  )
  const repairMethod = option(
    '--method <method>',
    'keep the directory, replace the disk, or remove it from log.dirs',
  ).choices(['keep', 'replace', 'remove'])
  run(
    withSalvageBefore(withAll(withJson(withConnection(program.command('repair')))))
      .description('guide the repair of a failed log directory, step by step')
      .addOption(option('--broker <id>', 'the broker').argParser(integer(0, 2_147_483_647)).makeOptionMandatory())
      .addOption(option('--log-dir <path>', 'its log directory; without it, all its failed ones are listed'))
      .addOption(repairMethod)
      .addOption(formerName('--way <method>', repairMethod))
      .addOption(
        option('--run <step>', "run this step: the profile's command for it, or the election").choices([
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
          'give this partition up: it no longer keeps the gate shut; repeatable',
        ).argParser(repeatable),
      )
      .addOption(acceptOption())
      .addOption(option('--watch', 'watch the return until all is in sync'))
      .addOption(option('--dry-run', 'with --run: show what would be done'))
      .addOption(option('--yes', 'do not ask for confirmation'))
      .addOption(
        option('--time-limit-ms <n>', 'with --run: time limit of the step')
          .argParser(milliseconds)
          .default(COMMAND_TIME_LIMIT_MS),
      ),
    async () => (await import('../commands/repair.js')).repair,
  )
  run(
    withJson(withConnection(program.command('check'))).description(
      'what this cluster offers and allows, and which permissions are missing',
    ),
    async () => (await import('../commands/check.js')).check,
  )
  run(
    withAll(withJson(withConnection(program.command('restore'))))
      .description('restore the assignments that an interrupted run left reordered')
      .addOption(option('--yes', 'do not ask for confirmation')),
    async () => (await import('../commands/restore.js')).restore,
  )
  run(
    withRecoveryDuration(withJson(withConnection(program.command('capture'))))
      .description('save the present state as a file for demo --scenario: metadata and logs, no records')
      .addOption(option('--anonymize', 'replace the names of the cluster, its topics, racks and directories'))
      .addArgument(new Argument('<file>', 'the new file')),
    async () => (await import('../commands/capture.js')).capture,
  )
  run(
    withJson(program.command('simulate'))
      .description('start a simulated cluster and run it until interrupted')
      .requiredOption('--scenario <name|file>', 'the cluster: a scenario file, or a name of demo --list')
      .addOption(option('--request-log <file>', 'append one JSON line for each request'))
      .addOption(option('--port <n>', 'port of the first broker; the others follow').argParser(integer(1, 65_535)))
      .addOption(
        option('--control-port <n>', 'port for simulate-control (default: a free one)').argParser(integer(1, 65_535)),
      ),
    async () => (await import('../commands/simulate.js')).simulate,
  )
  run(
    withJson(program.command('simulate-control'))
      .description('control a simulated cluster that runs in another shell')
      .requiredOption('--control <127.0.0.1:port>', 'the control port, as simulate printed it')
      .addArgument(new Argument('<action>', 'the action').choices(CONTROL_ACTIONS.map(({ name }) => name)))
      .addArgument(new Argument('[values...]', 'its values'))
      .addHelpText('after', controlHelp()),
    async () => (await import('../commands/simulate-control.js')).simulateControl,
  )
  run(
    withScreen(withJson(program.command('demo')))
      .description('a recovery from beginning to end on a simulated cluster')
      .addOption(option('--scenario <name|file>', 'which simulated cluster'))
      .addOption(option('--list', 'name the scenarios that come with this program')),
    async () => (await import('../commands/demo.js')).demo,
  )
  incidentCommands(program.command('incident'), run)
  const history = program.command('history')
  run(
    withJson(history).description('earlier elections of this machine, newest first; asks no broker'),
    async () => (await import('../commands/history.js')).listHistory,
  )
  run(
    withJson(history.command('show'))
      .description('one of them: who, when, the logs that were compared, what was lost and saved')
      .addArgument(new Argument('<run>', 'its name in the list, or last'))
      .addOption(option('--markdown', 'as Markdown, for a post-mortem')),
    async () => (await import('../commands/history.js')).showHistory,
  )
  profiles(program.command('profiles').description('manage saved clusters; secrets are never saved'), run)
  run(
    program
      .command('completion')
      .description('print shell completions, to be sourced')
      .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish'])),
    async () => (await import('../commands/completion.js')).completion,
  )
  // Last, for commands inherit it: a word that is no command is reported as such, whatever follows it.
  return program.allowExcessArguments()
}

/** How the console reads and looks. */
function withScreen(command: Command): Command {
  return command
    .addOption(option('--refresh-ms <n>', 'time between refreshes').argParser(integer(200, 3_600_000)))
    .addOption(option('--ascii', 'ASCII characters only'))
}

/** Of `profiles add`. */
const REPAIR_COMMANDS_HELP = `
Commands for repair are run on this machine, without a shell, after they were shown whole and confirmed.
{host}, {broker} and {logDir} are filled in. Words are split at spaces; where one contains a space or a
quote, give a JSON list. Never a secret: let the command read it itself.
  --repair-stop 'ssh {host} sudo systemctl stop kafka'
  --repair-check-disk '["ssh","{host}","sudo dmesg | tail; df {logDir}"]'`

type Run = <Options>(command: Command, load: () => Promise<CommandHandler<Options>>) => void

function profiles(group: Command, run: Run): void {
  const profile = () => new Argument('<profile>', 'its name')
  const commandConfig = option('--command-config <file>', 'path of the properties file; only the path is saved')
  run(
    withJson(group.command('list')).description('all saved clusters'),
    async () => (await import('../commands/profiles.js')).listProfiles,
  )
  run(
    withJson(group.command('show')).description('one saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).showProfile,
  )
  run(
    withJson(group.command('add'))
      .description('save a cluster')
      .addArgument(new Argument('<name>', 'a new name'))
      .addOption(option('--bootstrap-server <host:port,...>', 'bootstrap brokers'))
      .addOption(commandConfig)
      .addOption(adminConfigOption(commandConfig))
      .addOption(option('--label <text>', 'shown instead of the name'))
      .addOption(option('--color <color>', 'shown with the name'))
      .addOption(option('--read-only', 'refuse every writing request'))
      .addOption(
        option('--broker-endpoint <id=host:port>', 'reach this broker at another address; repeatable').argParser(
          repeatable,
        ),
      )
      .addOption(option('--repair-check-disk <command>', "for repair --run checkDisk: looks at a broker's disk"))
      .addOption(option('--repair-stop <command>', 'for repair --run stop: stops a broker'))
      .addOption(option('--repair-start <command>', 'for repair --run start: starts it again'))
      .addOption(option('--repair-restart <command>', 'for repair --run restart: restarts it'))
      .addHelpText('after', REPAIR_COMMANDS_HELP),
    async () => (await import('../commands/profiles.js')).addProfile,
  )
  run(
    withJson(group.command('remove')).description('forget a saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).removeProfile,
  )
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
  if (word === undefined) return `the console needs a terminal; commands: ${commands} (see --help)`
  if (word.startsWith('-')) return `unknown option '${word}' before a command; commands: ${commands}`
  const near = names.find((name) => name.startsWith(word.slice(0, 3)))
  return `unknown command '${word}'${near === undefined ? '' : ` (Did you mean ${near}?)`}; commands: ${commands}`
}
