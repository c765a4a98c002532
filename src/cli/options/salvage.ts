import { resolve } from 'node:path'
import type { Command, Option } from 'commander'
import { DEFAULT_MAX_BYTES_PER_SECOND } from '../../salvage/default-limits.js'
import { integer, option } from './values.js'

export interface SalvageOptions {
  /** For each broker; 0: no limit. */
  readonly maxBytesPerSecond: number
  readonly readFailingBroker?: readonly number[]
}

/** Of what elects: a folder makes it take a salvage first. */
export interface SalvageBeforeOption extends SalvageOptions {
  readonly salvage?: string
}

const ID = integer(0, 2_147_483_647)

export function maxBytesOption(): Option {
  return option(
    '--max-bytes-per-second <n>',
    'read at most n bytes of records per second from each broker; 0 means no limit',
  )
    .argParser(integer(0, 999_999_999_999))
    .default(DEFAULT_MAX_BYTES_PER_SECOND)
}

/** How much a salvage may ask of the brokers. */
export function withSalvageLimits(command: Command): Command {
  return command
    .addOption(maxBytesOption())
    .addOption(
      option(
        '--read-failing-broker <id>',
        'read this broker although one of its log directories has failed; reading may take its other directories offline; repeatable',
      ).argParser((text: string, before: readonly number[] | undefined) => [...(before ?? []), ID(text)]),
    )
}

export function withSalvageBefore(command: Command): Command {
  return withSalvageLimits(
    command.addOption(
      // Absolute, since the report names it, and is read from other folders.
      option('--salvage <dir>', 'before electing, save the records that will be truncated in this new folder', (dir) =>
        resolve(dir),
      ),
    ),
  )
}
