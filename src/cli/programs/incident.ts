import type { Command } from 'commander'
import { withConnection, withJson } from '../options/connection.js'
import { option } from '../options/values.js'
import type { Run } from '../process/context.js'

/** `kafka-recovery incident ...`: the account of an incident, and its handover to a colleague. */
export function incidentCommands(group: Command, run: Run): void {
  group.description('show the account of an incident, or hand it to a colleague')
  const show = group
    .command('show')
    .description('print the timeline and the totals: cut, saved, produced again, unknown')
  for (const command of [group, show]) {
    run(
      withCluster(command).addOption(option('--markdown', 'print Markdown, for a post-mortem')),
      async () => (await import('../commands/incident-show.js')).incidentShow,
    )
  }
  run(
    withCluster(group.command('export'))
      .description('write the incident record to one file, for a colleague')
      .argument('<file>', 'the file to create'),
    async () => (await import('../commands/incident-export.js')).incidentExport,
  )
  run(
    withCluster(group.command('import'))
      .description(
        "add a colleague's export, or a broker's inspection, to this machine's record; writes nothing to the cluster",
      )
      .argument('<file>', 'a file from incident export or inspect'),
    async () => (await import('../commands/incident-import.js')).incidentImport,
  )
}

function withCluster(command: Command): Command {
  return withJson(withConnection(command)).addOption(
    option(
      '--cluster <id>',
      'use the record of this cluster (default: the cluster that answers, or the only one recorded)',
    ),
  )
}
