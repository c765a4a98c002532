import type { Command } from 'commander'
import { withConnection, withJson } from '../options/connection.js'
import { option } from '../options/values.js'
import type { CommandHandler } from '../process/context.js'

type Run = <Options>(command: Command, load: () => Promise<CommandHandler<Options>>) => void

/** `kafka-recovery incident ...`: the account of an incident, and its handover to a colleague. */
export function incidentCommands(group: Command, run: Run): void {
  group.description('the account of an incident; hand it over to a colleague')
  const show = group.command('show').description('timeline and totals: cut, saved, produced again, unknown')
  for (const command of [group, show]) {
    run(
      withCluster(command).addOption(option('--markdown', 'as Markdown, for a post-mortem')),
      async () => (await import('../commands/incident-show.js')).incidentShow,
    )
  }
  run(
    withCluster(group.command('export'))
      .description('write all that is recorded of a cluster to one file, for a colleague')
      .argument('<file>', 'a new file'),
    async () => (await import('../commands/incident-export.js')).incidentExport,
  )
  run(
    withCluster(group.command('import'))
      .description("add a colleague's export to what is recorded here; writes nothing to the cluster")
      .argument('<file>', 'a file of incident export'),
    async () => (await import('../commands/incident-import.js')).incidentImport,
  )
}

function withCluster(command: Command): Command {
  return withJson(withConnection(command)).addOption(
    option('--cluster <id>', 'the id of the cluster (default: the one that answers, or the only recorded one)'),
  )
}
