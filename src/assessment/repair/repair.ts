import type { Assessment } from '../assessment.js'
import type { Step } from '../steps/step.js'
import { type Contents, contentsOf, hasFailed } from './contents.js'
import { factsOf, type RepairFacts } from './facts.js'
import { isEmptied } from './host-work.js'
import { type RepairMethod, type TakenMethod, takeMethod } from './method.js'

/** A log directory of a broker. */
export interface RepairTarget {
  readonly broker: number
  readonly path: string
}

/** What the operator has said about a repair. */
export interface RepairChoices extends RepairTarget {
  /** Null: the declared one, else the advised one. */
  readonly method: RepairMethod | null
  /** partitionName of the partitions that are given up. */
  readonly writtenOff: ReadonlySet<string>
  /** The old disk is back in place, after the directory was seen emptied. */
  readonly oldDiskBack?: boolean
}

export interface Repair extends RepairFacts, TakenMethod {
  readonly choices: RepairChoices
}

/**
 * Pure. The assessment must have been read with the directories of that broker.
 * `previous`: the repair in the assessment before, which gives rates and keeps the method steady.
 * @throws one line if the broker has no such directory
 */
export function repairOf(assessment: Assessment, choices: RepairChoices, previous: Repair | null = null): Repair {
  const all = contentsOf(assessment, choices.broker, choices.path)
  const own = all.find(({ path }) => path === choices.path)
  if (own === undefined) throw noSuchDirectory(assessment, choices.broker, choices.path, all)
  const facts = factsOf(assessment, own, all, choices.writtenOff, previous?.progress ?? null)
  const taken = takeMethod(choices.method, previous, facts)
  const instead = choices.method === null ? declaredInstead(taken.method, facts) : null
  const { method, reason, changedFrom } = instead === null ? taken : takeMethod(instead, null, facts)
  return { ...facts, method, reason, changedFrom, choices }
}

/** The directories of a broker that need a repair, by path. @throws one line if none of its directories is known */
export function repairsOf(assessment: Assessment, broker: number, writtenOff: ReadonlySet<string>): RepairFacts[] {
  const all = contentsOf(assessment, broker, null)
  if (all.length === 0) throw noSuchDirectory(assessment, broker, null, all)
  return all
    .map((own) => factsOf(assessment, own, all, writtenOff, null))
    .filter(({ phase, held, seenEmptiedAt }) =>
      phase === 'away' ? hasFailed(held) || seenEmptiedAt !== null : phase !== 'nothing',
    )
}

/** The steps that concern the broker, with all that have to come before them. */
export function stepsUpTo({ steps }: Pick<Assessment, 'steps'>, broker: number): readonly Step[] {
  return steps.slice(0, steps.findLastIndex((step) => step.broker === broker) + 1)
}

/** The method that the declaration implies, where it rules this one out. A log that was seen empty outweighs both. */
export function declaredInstead(method: RepairMethod, facts: RepairFacts): RepairMethod | null {
  const { declared } = facts
  if (declared === null || isEmptied(facts) || (declared === 'intact') === (method === 'keep')) return null
  return declared === 'intact' ? 'keep' : 'replace'
}

function noSuchDirectory(
  { reading }: Assessment,
  broker: number,
  path: string | null,
  all: readonly Contents[],
): Error {
  const ids = reading.snapshot.brokers.map(({ id }) => id)
  if (!ids.includes(broker))
    return new NoSuchDirectoryError(`the cluster has no broker ${broker}; its brokers: ${ids.join(', ')}`)
  if (path === null) {
    return new NoSuchDirectoryError(
      `which log directories broker ${broker} has is not known: it does not report them, and none were recorded; name one with --log-dir`,
    )
  }
  const isSilent = all.some(({ directory }) => ['brokerDown', 'notAllowed'].includes(directory.standing.kind))
  const when = isSilent ? ' when it was seen last' : ''
  const paths = all.map((dir) => dir.path).join(', ')
  return new NoSuchDirectoryError(`broker ${broker} has no log directory ${path}${when}; it has: ${paths}`)
}

class NoSuchDirectoryError extends Error {
  override readonly name = 'NoSuchDirectoryError'
}

/** The command for a repair. It repeats the write-offs, without which the gate would be shut again. */
export function repairWords({ broker, path, writtenOff, method }: RepairChoices): string[] {
  return [
    ...['repair', '--broker', String(broker), '--log-dir', path],
    ...[...writtenOff].flatMap((name) => ['--write-off', name]),
    ...(method === null ? [] : ['--method', method]),
  ]
}
