import { consumedIn, type Reaction } from './reaction.js'
import type { Result } from './trial.js'
import { hasUnknown, type Verdict } from './verdict.js'
import type { Violation } from './violations.js'

/** One line of a survey's cases.jsonl. A case that the harness could not run has only these keys. */
export interface Line {
  readonly setup: string
  readonly seed: string
  readonly description: string
  readonly violations: readonly Violation[]
  readonly seconds: number
  readonly outcome?: Readonly<Record<'isDamaged' | 'isRemedied' | 'isHeld' | 'isUnknown' | 'wasCut', boolean>>
}

function shortVerdict({ start, refusal, faults, dirs, logs }: Verdict) {
  return {
    start,
    ...(refusal !== null && { refusal }),
    faults: faults.map(({ code, reaction, cause, isAutomatic, accept }) => ({
      code,
      reaction,
      cause,
      isAutomatic,
      accept,
    })),
    offlineDirs: dirs.filter(({ online }) => online === false).map(({ path }) => path),
    notServed: logs.filter(({ served }) => served === false).map(({ path }) => path),
    notKnown: logs.filter(({ served }) => served === null).map(({ path }) => path),
    damage: logs.flatMap(({ damage }) => damage),
  }
}

function shortReaction(reaction: Reaction) {
  const { start, offlineDirs, partitions, copies, deletedRemoteSegments, errors } = reaction
  const places = Object.values(copies)
  return {
    start,
    offlineDirs,
    consumed: consumedIn(reaction).size,
    partitions: Object.fromEntries(
      Object.entries(partitions).map(([name, { count, problem }]) => [
        name,
        problem === null ? count : `${count}, ${problem}`,
      ]),
    ),
    onDisk: places.length,
    hidden: places.filter((place) => place === 'hidden').length,
    deletedRemoteSegments,
    errors,
  }
}

export function lineOf(result: Result, seconds: number): Line {
  const { first, second, without, withRemedies, recovery, wasCut, ...rest } = result
  const line = {
    ...rest,
    seconds,
    outcome: {
      isDamaged: rest.faults.length > 0,
      isRemedied: rest.changes.length > 0,
      isHeld: recovery.isHeld,
      isUnknown: hasUnknown(first),
      wasCut,
    },
    first: shortVerdict(first),
    without: shortReaction(without),
    steps: recovery.steps,
    second: second === null || second === first ? null : shortVerdict(second),
    withRemedies: withRemedies === null ? null : shortReaction(withRemedies),
  }
  return line
}

export function violationsText({ setup, seed, description, violations }: Line): string {
  return [`${setup} ${seed}: ${description}`, ...violations.map(({ code, text }) => `  ${code} ${text}`)].join('\n')
}

export function totalsText(lines: readonly Line[]): string {
  const failing = lines.filter(({ violations }) => violations.length > 0)
  const codes = failing.flatMap(({ violations }) => [...new Set(violations.map(({ code }) => code))]).sort()
  const byCode = [...new Set(codes)].map((code) => `${code} ${codes.filter((other) => other === code).length}`)
  const damaged = lines.flatMap(({ outcome }) => (outcome?.isDamaged ? outcome : []))
  const share = (key: keyof (typeof damaged)[number]) => {
    const count = damaged.filter((outcome) => outcome[key]).length
    return `${count} (${Math.round((100 * count) / Math.max(damaged.length, 1))} %)`
  }
  const seconds = lines.reduce((sum, line) => sum + line.seconds, 0) / Math.max(lines.length, 1)
  return [
    `${lines.length} cases, ${seconds.toFixed(2)} s each; ${failing.length} with violations: ${byCode.join(', ') || 'none'}`,
    `${damaged.length} damaged disks: remedied ${share('isRemedied')}, held ${share('isHeld')}, ` +
      `unknown ${share('isUnknown')}, remedy cut ${share('wasCut')}`,
  ].join('\n')
}
