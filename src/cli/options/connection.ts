import type { Command, Option } from 'commander'
import type { ConnectionOptions } from '../../views/command-line.js'
import { formerName, integer, option, repeatable } from './values.js'

/** Whether the options say where some cluster is. */
export function namesCluster(options: ConnectionOptions): boolean {
  const { bootstrapServer, commandConfig, bootstrapController, controllerConfig, profile } = options
  return (bootstrapServer ?? commandConfig ?? bootstrapController ?? controllerConfig ?? profile) !== undefined
}

export interface JsonOption {
  readonly json?: boolean
}

/** Where a large cluster would fill many screens. */
export interface AllOption {
  readonly all?: boolean
}

export function withAll(command: Command): Command {
  return command.addOption(option('--all', 'list every partition, however many'))
}

/** kafka-leader-election's name for --command-config. */
export function adminConfigOption(commandConfig: Option): Option {
  return formerName('--admin.config <file>', commandConfig)
}

export function bootstrapControllerOption(): Option {
  return option(
    '--bootstrap-controller <host:port,...>',
    'also read these KRaft controllers; works with every broker down',
  )
}

export function withConnection(command: Command): Command {
  const commandConfig = option(
    '--command-config <file>',
    'read Java client properties: security.protocol, sasl.*, ssl.*, ...',
  )
  command
    .addOption(option('--bootstrap-server <host:port,...>', 'connect to these brokers; write IPv6 as [::1]:9092'))
    .addOption(commandConfig)
    .addOption(adminConfigOption(commandConfig))
    .addOption(bootstrapControllerOption())
    .addOption(
      option(
        '--controller-config <file>',
        'log in to the controllers with these properties (default: as to the brokers)',
      ),
    )
    .addOption(option('--profile <profile>', 'connect to this saved cluster (see kafka-recovery profiles)'))
    .addOption(
      option(
        '--broker-endpoint <id=host:port>',
        'reach this broker at another address (bastion, tunnel); repeatable',
      ).argParser(repeatable),
    )
    .addOption(option('--verbose', 'print every request and its broker on stderr'))
    .addOption(option('--read-only', 'refuse every write to the cluster'))
    .addOption(
      option('--request-timeout-ms <n>', 'give up on a request after this time (default: 10000)').argParser(
        integer(1, 2_147_483_647),
      ),
    )
  return withHosts(command)
}

export function withHosts(command: Command): Command {
  return command
    .addOption(option('--host-prefix <command>', "reach a broker's disks through this prefix, as 'ssh {host} sudo -n'"))
    .addOption(
      option('--server-properties <path>', 'use this file instead of finding it; host paths may hold {broker}'),
    )
    .addOption(option('--host-log-dirs <path,...>', 'use these log directories on the host'))
    .addOption(option('--server-log <path>', 'read why a start fails from this log, instead of finding it'))
    .addOption(option('--server-log-command <command>', "read the log from this command, as 'docker logs k{broker}'"))
}

export function withJson(command: Command): Command {
  return command.addOption(option('--json', 'print JSON on stdout'))
}
