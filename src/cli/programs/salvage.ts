import type { Command } from 'commander'
import { withAll, withConnection, withJson } from '../options/connection.js'
import { withSalvageLimits } from '../options/salvage.js'
import { integer, milliseconds, option, partitionNumbers, repeatable, topicName } from '../options/values.js'
import type { CommandHandler } from '../process/context.js'

type Run = <Options>(command: Command, load: () => Promise<CommandHandler<Options>>) => void

const OFFSET = integer(0, 999_999_999_999_999)
const ID = integer(0, 2_147_483_647)

/** `kafka-recovery salvage ...`: records that an election cuts. */
export function salvageCommands(group: Command, run: Run): void {
  run(
    withSalvageLimits(withAll(withJson(withConnection(group.command('take')))))
      .description('save the records that an election cuts; writes nothing to the cluster')
      .addOption(option('--plan <file>', 'the plan: what it loses is read from the brokers'))
      .addOption(
        option(
          '--log-dir <dir>',
          "a dead broker's mounted log directory: saves what an election has cut; repeatable, or a comma list",
        ).argParser(repeatable),
      )
      .addOption(
        option('--report <file>', 'with --log-dir: the report of that election, or the plan.json of its runbook'),
      )
      .addOption(option('--output <dir>', 'a new folder, or that of an interrupted take').makeOptionMandatory())
      .addOption(option('--time-limit-ms <n>', 'read nothing more after this time').argParser(milliseconds)),
    async () => (await import('../commands/salvage-take.js')).salvageTake,
  )
  run(
    withJson(withSaved(group.command('show').argument('<dir>', 'the folder of a salvage')))
      .description('the saved records: offset, epoch, time, key, value, headers; asks no broker')
      .addOption(option('--broker <id>', 'only what was saved from this replica').argParser(ID))
      .addOption(option('--from <offset>', 'from this offset on').argParser(OFFSET))
      .addOption(option('--to <offset>', 'up to this offset').argParser(OFFSET))
      .addOption(option('--limit <n>', 'at most so many records (default: 100; with --json all)').argParser(OFFSET)),
    async () => (await import('../commands/salvage-show.js')).salvageShow,
  )
  run(
    withAll(
      withJson(withConnection(withSaved(group.command('produce')))).argument(
        '<dir...>',
        'salvage folders; each record is produced once, in the order of writing',
      ),
    )
      .description('produce the saved records again: they come after all that is in their topics now')
      .addOption(option('--to <topic>', 'to the same partitions of another topic').argParser(topicName))
      .addOption(option('--include-uncommitted', 'also of transactions that were aborted, or whose end was not saved'))
      .addOption(
        option('--include-deleted', 'also records that retention, DeleteRecords or a tombstone may have deleted'),
      )
      .addOption(option('--dry-run', 'show what would be done; send nothing that writes'))
      .addOption(option('--yes', 'do not ask')),
    async () => (await import('../commands/salvage-produce.js')).salvageProduce,
  )
}

/** Options that choose among the saved partitions. */
function withSaved(command: Command): Command {
  return command
    .addOption(option('--topic <topic>', 'only of this topic; repeatable').argParser(repeatable))
    .addOption(option('--partition <n>', 'only of this partition; repeatable').argParser(partitionNumbers))
}
