import type { Command } from 'commander'
import type { CommandContext } from '../process/context.js'
import { allCommands } from './given-options.js'

const FLAG = '--docker'

/** Moves the flag behind the command in `--docker status`, where Commander would take the command for its value. */
export function withDockerAfterCommand(program: Command, argv: readonly string[]): readonly string[] {
  const connects = (command: Command): boolean => command.options.some(({ long }) => long === FLAG)
  const names = program.commands.filter((command) => allCommands(command).some(connects)).map((one) => one.name())
  const at = argv.findIndex((word) => names.includes(word)) - 1
  if (argv[at] !== FLAG) return argv
  return argv.toSpliced(argv.includes('--', at) ? argv.indexOf('--', at) : argv.length, 0, FLAG).toSpliced(at, 1)
}

/** Gives a bare --docker the name of its cluster, so that printed commands mean the same cluster in any folder. */
export async function nameDockerCluster(context: CommandContext, command: Command): Promise<void> {
  if (command.getOptionValue('docker') !== true) return
  const { deploymentOf } = await import('../tasks/docker.js')
  command.setOptionValue('docker', (await deploymentOf(context, null, command.opts())).name)
}
