import { allInMark, allMark } from '../../assessment/plan/loss-summary.js'
import type { Plan } from '../../assessment/plan/plan.js'
import { byTopicPartition, partitionName } from '../../kafka/cluster/snapshot.js'
import { lossText, type ShownLoss } from '../../lib/text/wording.js'
import type {
  OrderLeft,
  OrderReplaced,
  OutcomeResult,
  PartitionOutcome,
  PhaseBegun,
  RecoveryReport,
} from './outcome.js'

/** Sums up. Outcomes and orders left are put in order of topic, then partition. */
export function reportOf(
  outcomes: readonly PartitionOutcome[],
  rest: {
    readonly clusterId?: string
    readonly phases?: readonly PhaseBegun[]
    readonly durationMs: number
    readonly requests: number | null
    readonly ordersLeft: readonly OrderLeft[]
    readonly ordersReplaced?: readonly OrderReplaced[]
    readonly openJournal: string | null
  },
): RecoveryReport {
  const summary: Partial<Record<OutcomeResult, number>> = {}
  for (const { result } of outcomes) summary[result] = (summary[result] ?? 0) + 1
  return {
    ...(rest.clusterId === undefined ? {} : { clusterId: rest.clusterId }),
    ...(rest.phases === undefined ? {} : { phases: rest.phases }),
    outcome: [...outcomes].sort(byTopicPartition),
    summary,
    durationMs: rest.durationMs,
    requests: rest.requests,
    ordersLeft: [...rest.ordersLeft].sort(byTopicPartition),
    ordersReplaced: [...(rest.ordersReplaced ?? [])].sort(byTopicPartition),
    openJournal: rest.openJournal,
  }
}

/**
 * The exit code that follows (docs/reference/scripts.md): 0 only if every partition of the input was elected or has a leader already, and nothing
 * is left changed. A signal's 130 or 143 comes before it.
 */
export function exitCodeOf({ outcome, ordersLeft, ordersReplaced, openJournal }: RecoveryReport): 0 | 1 {
  const done = outcome.every(isDone)
  return done && ordersLeft.length + ordersReplaced.length === 0 && openJournal === null ? 0 : 1
}

/** Results as people read them; the codes are for JSON. */
export const RESULT_WORDS: Readonly<Record<OutcomeResult, string>> = {
  elected: 'elected',
  alreadyHasLeader: 'already had a leader',
  failed: 'failed',
  skipped: 'skipped',
  stale: 'stale',
  notAttempted: 'not attempted',
  unknown: 'unknown',
}

/** "37 elected", "2 failed", ...: what was done first, then what was not; results that none has are left out. */
export function countsInWords(counts: RecoveryReport['summary'], numberText: (number: number) => string): string[] {
  return countedResults(counts).map(({ result, number }) => `${numberText(number)} ${RESULT_WORDS[result]}`)
}

/** The same as values. */
function countedResults(
  counts: RecoveryReport['summary'],
): { readonly result: OutcomeResult; readonly number: number }[] {
  return RESULTS.flatMap((result) => {
    const number = counts[result]
    return number === undefined ? [] : [{ result, number }]
  })
}

/** What it was all about: an election, or a leader that was there already. */
export function isDone({ result }: Pick<PartitionOutcome, 'result'>): boolean {
  return result === 'elected' || result === 'alreadyHasLeader'
}

const RESULTS: readonly OutcomeResult[] = [
  'elected',
  'alreadyHasLeader',
  'failed',
  'unknown',
  'stale',
  'notAttempted',
  'skipped',
]

/** What was lost by those that were elected: both sums are over the same partitions, so that they compare. Offsets. */
export interface LossSums {
  readonly elected: number
  /** `known` null: some replica was not read, or has no epochs. */
  readonly predicted: ShownLoss
  /** Of the predicted, what had been committed; at least. */
  readonly committed: number
  /** Null: none was measured. */
  readonly measured: ShownLoss | null
  /** In so many it was measured. */
  readonly measuredIn: number
}

/** Sums what was lost by the elected among these outcomes. `incomplete`: partitionName of those whose planned loss is a lower bound. */
export function lossSums(outcomes: readonly PartitionOutcome[], incomplete: ReadonlySet<string>): LossSums {
  const elected = outcomes.filter(({ result }) => result === 'elected')
  const measured = elected.flatMap(({ loss }) => loss.measured ?? [])
  const whole = !elected.some((one) => incomplete.has(partitionName(one)))
  const total = allInMark(elected.filter(({ loss }) => loss.all).length)
  const sumOf = (offsets: readonly number[]) => {
    const atLeast = offsets.reduce((sum, one) => sum + one, 0)
    return { known: whole && offsets.length === elected.length ? atLeast : null, atLeast, ...total }
  }
  return {
    elected: elected.length,
    predicted: sumOf(elected.flatMap(({ loss }) => loss.predicted ?? [])),
    committed: elected.reduce((sum, { loss }) => sum + (loss.committed ?? 0), 0),
    measured: measured.length === 0 ? null : sumOf(measured),
    measuredIn: measured.length,
  }
}

/** partitionName of those whose planned loss is a lower bound. */
export function incompleteIn({ partitions }: Pick<Plan, 'partitions'>): ReadonlySet<string> {
  return new Set(partitions.filter(({ loss }) => loss.known === null).map(partitionName))
}

/** One outcome's loss for a table; "-": there is no such number. `incomplete`: its planned loss is a lower bound. */
export function outcomeLossText(
  { loss }: PartitionOutcome,
  which: 'predicted' | 'measured',
  incomplete: boolean,
): string {
  const offsets = loss[which]
  return offsets === null ? '-' : lossText({ known: incomplete ? null : offsets, atLeast: offsets, ...allMark(loss) })
}
