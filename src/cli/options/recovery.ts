import type { Command } from 'commander'
import { NO_PLACEMENT } from '../../assessment/plan/equal-logs.js'
import { ACKNOWLEDGED_CODES, type AcknowledgedCode, type Placement } from '../../assessment/plan/plan.js'
import type { Strategy } from '../../kafka/replication/planning-context.js'
import { codesAmong, integer, milliseconds, option, partitionNumbers, repeatable, repeatableBroker } from './values.js'

export type ElectionMethodOption = 'auto' | 'designated' | 'reorder' | 'unclean'

export interface AcceptOption {
  /** The risks that are accepted for every partition. */
  readonly accept?: readonly AcknowledgedCode[]
}

export interface RecoveryOptions extends AcceptOption {
  readonly recoveryDurationMs: number
  readonly recoveryElectionAttempts?: number
  readonly electionMethod: ElectionMethodOption
  readonly strategy: Strategy
  /** No new batch of elections starts after this time. */
  readonly timeLimitMs?: number
  readonly dryRun?: boolean
}

export interface ConsumersOption {
  readonly consumers?: boolean
}

/** Preferences for the leader among replicas with equal logs. */
export interface PlacementOptions {
  readonly preferBroker?: readonly number[]
  readonly avoidBroker?: readonly number[]
  readonly preferRack?: readonly string[]
}

export function placementOf({ preferBroker, avoidBroker, preferRack }: PlacementOptions): Placement {
  if (preferBroker === undefined && avoidBroker === undefined && preferRack === undefined) return NO_PLACEMENT
  return { preferBrokers: preferBroker ?? [], avoidBrokers: avoidBroker ?? [], preferRacks: preferRack ?? [] }
}

/** Adds the placement options to a command that chooses leaders. `elect` only applies such a choice. */
export function withPlacement(command: Command): Command {
  return command
    .addOption(
      option('--prefer-broker <id>', 'among equal logs, elect this broker; repeatable').argParser(repeatableBroker),
    )
    .addOption(
      option('--avoid-broker <id>', 'among equal logs, elect another broker; repeatable').argParser(repeatableBroker),
    )
    .addOption(
      option('--prefer-rack <rack>', 'among equal logs, elect a broker of this rack; repeatable').argParser(repeatable),
    )
}

export const RECOVERY_DEFAULTS = {
  recoveryDurationMs: 30_000,
  recoveryElectionAttempts: 3,
  electionMethod: 'auto',
  strategy: 'rank',
} as const satisfies RecoveryOptions

export interface TopicOptions {
  /** The --topic values as typed. Each may be a comma list, and may name partitions. */
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
}

export interface SelectionOptions extends TopicOptions {
  readonly allOfflinePartitions?: boolean
  readonly pathToJsonFile?: string
}

export function withRecoveryDuration(command: Command): Command {
  return command.addOption(
    option(
      '--recovery-duration-ms <n>',
      'wait this long for a broker to report its logs; to elect without a slower one, accept unread',
    )
      .argParser(milliseconds)
      .default(RECOVERY_DEFAULTS.recoveryDurationMs),
  )
}

export function withElectionMethod(command: Command): Command {
  return command.addOption(
    option('--election-method <method>', 'elect by this method; auto detects what the cluster supports')
      .choices(['auto', 'designated', 'reorder', 'unclean'])
      .default(RECOVERY_DEFAULTS.electionMethod),
  )
}

export function withRecovery(command: Command): Command {
  return withElectionMethod(withRecoveryDuration(command))
    .addOption(
      option(
        '--strategy <strategy>',
        'rank compares replicas by leader epoch and then by log end; longest-log compares the log ends first',
      )
        .choices(['rank', 'longest-log'])
        .default(RECOVERY_DEFAULTS.strategy),
    )
    .addOption(acceptOption())
    .addOption(option('--dry-run', 'show what would be done; write nothing to the cluster'))
}

export function withElectionLimits(command: Command): Command {
  return command
    .addOption(
      option('--recovery-election-attempts <n>', 'retry an election request up to n times after a transient failure')
        .argParser(integer(0, 1000))
        .default(RECOVERY_DEFAULTS.recoveryElectionAttempts),
    )
    .addOption(
      option('--time-limit-ms <n>', 'start no further batch of elections after this time').argParser(milliseconds),
    )
}

export function consumersOption() {
  return option('--consumers', 'show the effect on consumer groups and open transactions')
}

function acceptOption() {
  return option('--accept <code,...>', `accept these risks: ${ACKNOWLEDGED_CODES.join(', ')}`).argParser(
    codesAmong(ACKNOWLEDGED_CODES),
  )
}

export function withSelection(command: Command): Command {
  return command
    .addOption(option('--all-offline-partitions', 'choose every partition that has no leader'))
    .addOption(
      option(
        '--path-to-json-file <file>',
        'choose the partitions in this file, which holds names, the output of kafka-topics --describe or kcat -L, or JSON such as {"partitions": [{"topic": "foo", "partitions": [0, 3]}]}; "-" is stdin',
      ),
    )
    .addOption(
      option(
        '--topic <topic>',
        'choose every partition of this topic, or only some, as in orders:0,1; repeatable',
      ).argParser(repeatable),
    )
    .addOption(
      option('--partition <n>', 'with one --topic: choose only this partition; repeatable, or a comma list').argParser(
        partitionNumbers,
      ),
    )
}
