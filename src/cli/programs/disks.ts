import type { Command } from 'commander'
import { withAll, withJson } from '../options/connection.js'
import { option, repeatable } from '../options/values.js'
import type { Run } from '../process/context.js'

/** The commands that work on the disks of a stopped broker, without a cluster. */
export function diskCommands(program: Command, run: Run): void {
  run(
    withAll(withJson(program.command('inspect')))
      .description("report what a stopped broker's log directories hold; only reads them")
      .addOption(
        option('--log-dir <dir...>', 'read these log directories of one broker; repeatable, or a comma list')
          .argParser(repeatable)
          .makeOptionMandatory(),
      )
      .addOption(option('--output <file>', 'write the inspection to this new file, for incident import; - is stdout')),
    async () => (await import('../commands/inspect.js')).inspect,
  )
}
