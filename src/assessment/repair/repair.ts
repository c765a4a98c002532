import type { Assessment } from '../assessment.js'
import { type RepairChoices, type RepairStep, repairSteps } from './checklist.js'
import { type Contents, contentsOf, hasFailed } from './contents.js'
import { factsOf, type RepairFacts } from './facts.js'
import { type TakenMethod, takeMethod } from './method.js'

/** A log directory of a broker. */
export interface RepairTarget {
  readonly broker: number
  readonly path: string
}

/** With the checklist of one method. */
export interface Repair extends RepairFacts, TakenMethod {
  readonly choices: RepairChoices
  /** The broker was down in an earlier assessment, and has not been up since. */
  readonly wasDown: boolean
  readonly steps: readonly RepairStep[]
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
  return withChecklist(factsOf(assessment, own, all, choices.writtenOff, previous?.progress ?? null), choices, previous)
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

/** The same facts with another method, or other steps ticked off. */
export function withChecklist(facts: RepairFacts, choices: RepairChoices, previous: Repair | null): Repair {
  const { brokerState, runs } = facts
  const wasDown = brokerState === 'down' || (previous?.wasDown === true && brokerState !== 'up')
  const last = runs.findLast(({ step }) => step !== 'checkDisk')
  const hasRunStart = last !== undefined && last.step !== 'stop' && last.end.kind === 'exited' && last.end.code === 0
  const { method, reason, changedFrom } = takeMethod(choices.method, previous, facts)
  const steps = repairSteps({ ...facts, method, choices, isStarted: wasDown || hasRunStart })
  return { ...facts, method, reason, changedFrom, choices, wasDown, steps }
}

function noSuchDirectory({ view }: Assessment, broker: number, path: string | null, all: readonly Contents[]): Error {
  const ids = view.snapshot.brokers.map(({ id }) => id)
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
