import { Command } from 'commander'
import { packageVersion } from '../../lib/files/package-version.js'
import { withAll, withConnection, withJson } from '../options/connection.js'
import { withPlacement, withRecovery, withSelection } from '../options/recovery.js'
import { withSalvageBefore } from '../options/salvage.js'
import { option } from '../options/values.js'
import { type BuildProgram, handledBy } from '../process/context.js'

/** The tool that KIP-1275 describes, flag for flag, with what is beyond the KIP from options/recovery.ts. */
export const kafkaUncleanRecovery: BuildProgram = (context, finish) =>
  withSalvageBefore(
    withPlacement(
      withRecovery(withAll(withJson(withConnection(withSelection(new Command('kafka-unclean-recovery')))))),
    ),
  )
    .description('Elect the replica with the best log for each offline partition (KIP-1275).')
    .version(packageVersion())
    .addOption(option('--show-replica-info', "print a table of every replica's log; combines with the other modes"))
    .addOption(
      option('--manual-recovery-output-file <file>', 'write the designated leaders to this new file').conflicts(
        'automatedRecovery',
      ),
    )
    .addOption(option('--automated-recovery', 'elect the designated leaders, without asking'))
    .action(handledBy(context, async () => (await import('../commands/unclean-recovery.js')).uncleanRecovery, finish))
