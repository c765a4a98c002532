/** A result of a release that was wrong. Correcting it is no break, but each needs its reason here. */
interface Correction {
  readonly reason: string
  /** Matches `RELEASE: STORY: COMMAND LINE: DIFFERENCE`. */
  readonly matches: RegExp
}

export const CORRECTIONS: readonly Correction[] = [
  {
    reason: 'A stop that needs a decision had exit code 1 with --yes, and 4 without it.',
    matches: /: kafka-recovery recover(?!.* --yes).*: exit 1, was 4$/,
  },
  {
    reason:
      'An election measured its loss beside the ledger, and `history` added it up again. Both were second answers.',
    matches: /: \$[\w.*]*(\.loss\.measured|\.runs\.\*\.lost|\.phases\.\*\.phase=verify)\b/,
  },
  {
    reason: 'Without re-ordering, a broker that returns during the election could win it.',
    matches: /^22750e41: (planning and electing|the tool of KIP-1275): .*\.partitions\.\*\.method=unclean$/,
  },
  {
    reason: '`start` and `electBeforeStart` came from a second adviser, which could contradict `steps`.',
    matches: /: \$(\.status|\.statusAfter)?\.(start|electBeforeStart)\b/,
  },
  {
    reason: 'A broker exits when its only log directory goes offline.',
    matches: /^456514c2: an inspection with faults: .*: \$\.faults\.\*\.reaction=offline$/,
  },
  {
    reason:
      'Directories without a metadata log may be those of an only voter, which then serves nothing. So the optional `served` is left out.',
    matches:
      /^456514c2: (an inspection|host options in a profile): \S+ inspect --log-dir \S*disks\/3 .*\.served:boolean$/,
  },
  {
    reason:
      'A clean stop does not prove that no acknowledged record was lost in an earlier run, so that claim is gone.',
    matches: /^784faa60: .*: \$\.totals\.acknowledged[.:]/,
  },
  {
    reason: 'The only salvage of this story is a precaution. It stayed on disk although the in-sync replicas held it.',
    matches: /^\w+: a remedy: \S+ incident show --json: \$\.folders\.\*:string$/,
  },
  {
    reason: 'The demo printed all its elections as one, which had never been planned or run.',
    matches: /: \S+ demo --scenario .*: \$\.(?!status|steps|totals)/,
  },
  {
    reason:
      '`repair` had its own impact, gate and checklist, which could contradict the steps. It now prints the steps.',
    matches: /: \S+ repair --broker .*: \$\.(?!broker\b)/,
  },
]

/** A released option that is gone, because users gain by that. The changelog gives the upgrade step of each. */
interface Removal {
  readonly command: string
  /** With its value, if only that choice is gone. */
  readonly option: string
  readonly reason: string
}

export const REMOVALS: readonly Removal[] = [
  {
    command: 'kafka-recovery plan',
    option: '--output-runbook',
    reason: 'Its script elected without a save or a journal.',
  },
  {
    command: 'kafka-recovery elect',
    option: '--rehearse',
    reason: 'It was a second forecast, whose totals could differ from those of the dry run.',
  },
  { command: 'kafka-recovery elect', option: '--then', reason: 'It changed only the copy of --rehearse.' },
  { command: 'kafka-recovery elect', option: '--wait-for-better', reason: 'It gave a log up when a timer ended.' },
  { command: 'kafka-recovery repair', option: '--way', reason: 'It was a second name for --method.' },
  { command: 'kafka-recovery plan', option: '--time-limit-ms', reason: 'It had no effect on a plan.' },
  { command: 'kafka-recovery plan', option: '--recovery-election-attempts', reason: 'It had no effect on a plan.' },
  { command: 'kafka-recovery repair', option: '--run checkDisk', reason: 'It was no step, and so ran out of turn.' },
  { command: 'kafka-recovery repair', option: '--run restart', reason: 'It was no step, and so ran out of turn.' },
  {
    command: 'kafka-recovery repair',
    option: '--read-failing-broker',
    reason: 'The save is a step, whose risk --accept readFailingBroker accepts.',
  },
]

/** `words` begin with the option, as in `--output-runbook DIR`. */
export function isRemoved(command: string, words: string): boolean {
  return REMOVALS.some((removal) => removal.command === command && `${words} `.startsWith(`${removal.option} `))
}

export function usesRemoved(line: string): boolean {
  return REMOVALS.some(({ command, option }) => line.startsWith(`${command} `) && `${line} `.includes(` ${option} `))
}

/**
 * The two releases disagree here, and the later one holds: `elect --yes` of 22750e41 gave up committed records and
 * better replicas without an acknowledgement.
 */
export function withAcknowledgements(release: string, line: string): string {
  const elects = release === '22750e41' && line.startsWith('kafka-recovery elect ')
  return elects ? `${line} --accept committedLoss,betterMissing` : line
}

/** The changelog's upgrade step: `repair --run elect` took the directory for lost without being told so. */
export function withRepairMethod(line: string): string {
  const elects =
    line.startsWith('kafka-recovery repair ') && line.includes(' --run elect ') && !line.includes(' --method ')
  return elects ? `${line} --method replace --write-off notes-0 --accept committedLoss` : line
}
