import type { Command } from 'commander'
import { givenValue } from './given-options.js'

/** A mode of a command, with the options that it accepts and does not use. */
interface Mode {
  /** Completes "has no effect ...". */
  readonly name: string
  readonly applies: (values: Readonly<Record<string, unknown>>) => boolean
  readonly ignores: readonly string[]
}

const SALVAGE_LIMITS: readonly string[] = ['--max-bytes-per-second', '--read-failing-broker']
const ELECTION_LIMITS: readonly string[] = ['--recovery-election-attempts', '--time-limit-ms']
const SCREEN: readonly string[] = ['--refresh-ms', '--ascii']

/** `--rehearse` refuses these limits, and a dry run passes them on to the command that it suggests. */
const WITHOUT_SALVAGE: Mode = {
  name: 'without --salvage',
  applies: ({ salvage, rehearse, dryRun }) => !salvage && !rehearse && !dryRun,
  ignores: SALVAGE_LIMITS,
}

const WITH_JSON: Mode = { name: 'with --json', applies: ({ json }) => json === true, ignores: ['--markdown'] }

/** By command. The first mode that ignores an option gives the reason. */
const MODES: Readonly<Record<string, readonly Mode[]>> = {
  'kafka-recovery plan': [{ name: 'on a plan, only on elect', applies: () => true, ignores: ELECTION_LIMITS }],
  'kafka-recovery elect': [WITHOUT_SALVAGE],
  'kafka-recovery repair': [
    { name: 'without --run', applies: ({ run }) => !run, ignores: ['--dry-run', '--yes', '--time-limit-ms'] },
    {
      name: 'without --run elect',
      applies: ({ run }) => run !== 'elect',
      ignores: ['--accept', '--salvage', ...SALVAGE_LIMITS],
    },
    WITHOUT_SALVAGE,
  ],
  'kafka-recovery salvage take': [
    { name: 'with --log-dir', applies: ({ logDir }) => logDir !== undefined, ignores: SALVAGE_LIMITS },
  ],
  'kafka-recovery history show': [WITH_JSON],
  'kafka-recovery incident': [WITH_JSON],
  'kafka-recovery incident show': [WITH_JSON],
  'kafka-recovery demo': [
    { name: 'with --list', applies: ({ list }) => list === true, ignores: ['--scenario', ...SCREEN] },
    { name: 'with --json', applies: ({ json }) => json === true, ignores: SCREEN },
  ],
  'kafka-unclean-recovery': [
    { name: 'with --dry-run', applies: ({ dryRun }) => dryRun === true, ignores: ['--manual-recovery-output-file'] },
    {
      name: 'without --automated-recovery',
      applies: ({ automatedRecovery }) => !automatedRecovery,
      ignores: ['--salvage', ...SALVAGE_LIMITS, ...ELECTION_LIMITS],
    },
    WITHOUT_SALVAGE,
  ],
}

/** A warning for each given option that this call does not use. Not an error: scripts pass such options. */
export function ignoredOptionWarnings(command: Command): string[] {
  const modes = (MODES[fullName(command)] ?? []).filter(({ applies }) => applies(command.opts()))
  return command.options.flatMap((option) => {
    const mode = modes.find(({ ignores }) => ignores.includes(option.long ?? ''))
    if (mode === undefined || givenValue(command, option) === undefined) return []
    return [`warning: ${option.long} has no effect ${mode.name}`]
  })
}

/** For example `kafka-recovery salvage take`. */
export function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`
}
