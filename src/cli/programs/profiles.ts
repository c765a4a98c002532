import { Argument, type Command } from 'commander'
import { adminConfigOption, bootstrapControllerOption, withJson } from '../options/connection.js'
import { option, repeatable } from '../options/values.js'
import type { Run } from '../process/context.js'

/** Of `profiles add`. */
const REPAIR_COMMANDS_HELP = `
The console, recover and repair run these commands on this machine, without a
shell, after you confirm them. {host}, {broker} and {logDir} are filled in.
They have no terminal, so ssh and sudo must work without a prompt.
A command is split at spaces; give a JSON list if a word has a space or a quote.
Never put a secret in a command: let the command read the secret itself.
  --repair-stop 'ssh {host} sudo systemctl stop kafka'
  --repair-check-disk '["ssh","{host}","sudo dmesg | tail; df {logDir}"]'
The command of --repair-inspect prints an inspection of all the broker's disks:
  'ssh {host} kafka-recovery inspect --log-dir /data/a --output -'`

/** `profiles`: the saved clusters. */
export function profileCommands(group: Command, run: Run): void {
  const profile = () => new Argument('<profile>', 'the name of the profile')
  const commandConfig = option('--command-config <file>', 'use these Java client properties; only the path is saved')
  run(
    withJson(group.command('list')).description('list the saved clusters'),
    async () => (await import('../commands/profiles.js')).listProfiles,
  )
  run(
    withJson(group.command('show')).description('show a saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).showProfile,
  )
  run(
    withJson(group.command('add'))
      .description('save a cluster')
      .addArgument(new Argument('<name>', 'a name for the new profile'))
      .addOption(option('--bootstrap-server <host:port,...>', 'connect to these brokers'))
      .addOption(commandConfig)
      .addOption(adminConfigOption(commandConfig))
      .addOption(bootstrapControllerOption())
      .addOption(
        option('--controller-config <file>', 'use these properties for the controllers; only the path is saved'),
      )
      .addOption(option('--label <text>', 'show this text instead of the name'))
      .addOption(option('--color <color>', 'show the name in this color'))
      .addOption(option('--read-only', 'refuse every write to this cluster'))
      .addOption(
        option('--broker-endpoint <id=host:port>', 'reach this broker at another address; repeatable').argParser(
          repeatable,
        ),
      )
      .addOption(option('--repair-check-disk <command>', "check a broker's disk with this command"))
      .addOption(option('--repair-inspect <command>', "read a stopped broker's disks with this command"))
      .addOption(option('--repair-stop <command>', 'stop a broker with this command'))
      .addOption(option('--repair-start <command>', 'start a broker with this command'))
      .addOption(option('--repair-restart <command>', 'restart a broker with this command'))
      .addHelpText('after', REPAIR_COMMANDS_HELP),
    async () => (await import('../commands/profiles.js')).addProfile,
  )
  run(
    withJson(group.command('remove')).description('remove a saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).removeProfile,
  )
}
