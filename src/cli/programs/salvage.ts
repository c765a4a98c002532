import type { Command } from 'commander'
import { withAll, withConnection, withJson } from '../options/connection.js'
import { replayRateOption, withSalvageLimits } from '../options/salvage.js'
import { integer, milliseconds, option, partitionNumbers, repeatable, topicName } from '../options/values.js'
import type { Run } from '../process/context.js'

const OFFSET = integer(0, 999_999_999_999_999)
const ID = integer(0, 2_147_483_647)

/** `kafka-recovery salvage ...`: records that an election truncates. */
export function salvageCommands(group: Command, run: Run): void {
  run(
    withSalvageLimits(withAll(withJson(withConnection(group.command('take')))))
      .description('save the records that an election truncates, or whole disks; writes nothing to the cluster')
      .addOption(option('--plan <file>', 'read the records that this plan would truncate, from the brokers'))
      .addOption(
        option(
          '--log-dir <dir>',
          'save all records of this log directory of a stopped broker; with --report, save only those that the elected leaders lack; repeatable, or a comma list',
        )
          .argParser(repeatable)
          .conflicts(['maxBytesPerSecond', 'readFailingBroker']),
      )
      .addOption(option('--report <file>', 'with --log-dir: the report of the election'))
      .addOption(
        option(
          '--topic <topic>',
          'with --log-dir and no --report: save only the topic with this name or id; repeatable',
        ).argParser(repeatable),
      )
      .addOption(
        option('--output <dir>', 'save to this new folder, or resume an interrupted save there').makeOptionMandatory(),
      )
      .addOption(option('--time-limit-ms <n>', 'stop reading after this time').argParser(milliseconds)),
    async () => (await import('../commands/salvage-take.js')).salvageTake,
  )
  run(
    withJson(withSaved(group.command('show').argument('<dir>', 'the folder of a salvage')))
      .description('print saved records: offset, epoch, time, key, value and headers')
      .addOption(option('--broker <id>', 'show only the records saved from this broker').argParser(ID))
      .addOption(option('--from <offset>', 'start at this offset').argParser(OFFSET))
      .addOption(option('--to <offset>', 'stop after this offset').argParser(OFFSET))
      .addOption(option('--limit <n>', 'show at most n records (default: 100; with --json, all)').argParser(OFFSET)),
    async () => (await import('../commands/salvage-show.js')).salvageShow,
  )
  run(
    withAll(
      withJson(withConnection(withSaved(group.command('produce')))).argument(
        '<dir...>',
        'the salvage folders; each record is replayed once, in the order in which it was written',
      ),
    )
      .description('replay saved records: produce them at the end of their partitions')
      .addOption(option('--to <topic>', 'replay to the same partitions of this topic instead').argParser(topicName))
      .addOption(
        option('--new-cluster', 'replay to the topics of the same names, although the cluster id or topic ids differ'),
      )
      .addOption(option('--include-uncommitted', 'include transactions that were aborted, or whose outcome is unknown'))
      .addOption(
        option('--include-deleted', 'include records that retention, DeleteRecords or a tombstone may have deleted'),
      )
      .addOption(replayRateOption())
      .addOption(option('--dry-run', 'show what would be done; write nothing to the cluster'))
      .addOption(option('--yes', 'do not ask for confirmation')),
    async () => (await import('../commands/salvage-produce.js')).salvageProduce,
  )
}

/** Options that choose among the saved partitions. */
function withSaved(command: Command): Command {
  return command
    .addOption(option('--topic <topic>', 'choose only this topic; repeatable').argParser(repeatable))
    .addOption(option('--partition <n>', 'choose only this partition; repeatable').argParser(partitionNumbers))
}
