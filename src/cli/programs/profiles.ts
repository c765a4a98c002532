import { Argument, type Command } from 'commander'
import { withJson } from '../options/connection.js'
import { unsetOption, withProfileSettings } from '../options/profile.js'
import type { Run } from '../process/context.js'

const SET_HELP = `
Settings that you do not name stay as they are. --broker-endpoint changes the
address of one broker; add --unset broker-endpoint to replace the whole list.`

const REPAIR_COMMANDS_HELP = `
The console, recover and repair run the --repair-* commands on this machine,
without a shell, after you confirm. {host}, {broker} and {logDir} are filled in.
The commands have no terminal, so ssh and sudo must work without a prompt.
A command is split at spaces; give a JSON list if a word has a space or a quote.
Never put a secret in a command: let the command read the secret itself.
  --repair-stop 'ssh {host} sudo systemctl stop kafka'
  --repair-check-disk '["ssh","{host}","sudo dmesg | tail; df {logDir}"]'
The command of --repair-inspect prints an inspection of all the broker's disks:
  'ssh {host} kafka-recovery inspect --log-dir /data/a --output -'`

/** `profiles`: the saved clusters. */
export function profileCommands(group: Command, run: Run): void {
  const profile = () => new Argument('<profile>', 'the name of the profile')
  run(
    withJson(group.command('list')).description('list the saved clusters'),
    async () => (await import('../commands/profiles.js')).listProfiles,
  )
  run(
    withJson(group.command('show')).description('show a saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).showProfile,
  )
  run(
    withProfileSettings(withJson(group.command('add')))
      .description('save a cluster')
      .addArgument(new Argument('<name>', 'a name for the new profile'))
      .addHelpText('after', REPAIR_COMMANDS_HELP),
    async () => (await import('../commands/profiles.js')).addProfile,
  )
  run(
    withProfileSettings(withJson(group.command('set')))
      .description('change a saved cluster')
      .addArgument(profile())
      .addOption(unsetOption())
      .addHelpText('after', `${SET_HELP}\n${REPAIR_COMMANDS_HELP}`),
    async () => (await import('../commands/profiles.js')).setProfile,
  )
  run(
    withJson(group.command('remove')).description('remove a saved cluster').addArgument(profile()),
    async () => (await import('../commands/profiles.js')).removeProfile,
  )
}
