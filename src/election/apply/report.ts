import type { SetOptional } from 'type-fest'
import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import { byTopicPartition, partitionName } from '../../kafka/cluster/snapshot.js'
import type { OutcomeResult, PartitionOutcome, RecoveryReport } from './outcome.js'

/** Builds the report, with counts by result and with its lists sorted by topic and partition. */
export function reportOf(
  outcomes: readonly PartitionOutcome[],
  rest: Omit<SetOptional<RecoveryReport, 'ordersReplaced'>, 'outcome' | 'summary'>,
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
 * The exit code for a report (docs/reference/scripts.md). It is 0 only if every partition was elected or already had a
 * leader, and no assignment stays changed. The codes 130 and 143 of a signal take precedence.
 */
export function exitCodeOf({ outcome, ordersLeft, ordersReplaced, openJournal }: RecoveryReport): 0 | 1 {
  const done = outcome.every(isDone)
  return done && ordersLeft.length + ordersReplaced.length === 0 && openJournal === null ? 0 : 1
}

/** Results as people read them, in the order in which they are listed; the codes are for JSON. */
export const RESULT_WORDS: Readonly<Record<OutcomeResult, string>> = {
  elected: 'elected',
  alreadyHasLeader: 'already had a leader',
  failed: 'failed',
  unknown: 'unknown',
  stale: 'stale',
  notAttempted: 'not attempted',
  skipped: 'skipped',
}

/** Such as "37 elected" and "2 failed", successes first. Results that no partition has are left out. */
export function countsInWords(counts: RecoveryReport['summary'], numberText: (number: number) => string): string[] {
  return (Object.keys(RESULT_WORDS) as OutcomeResult[]).flatMap((result) => {
    const number = counts[result]
    return number === undefined ? [] : `${numberText(number)} ${RESULT_WORDS[result]}`
  })
}

/** Whether the partition has its leader, from this run or from before it. */
export function isDone({ result }: Pick<PartitionOutcome, 'result'>): boolean {
  return result === 'elected' || result === 'alreadyHasLeader'
}

/** The planned partitions that a run has elected. Their planned loss is what it has entered into the ledger. */
export function electedIn({ partitions }: Pick<Plan, 'partitions'>, { outcome }: RecoveryReport): PlannedPartition[] {
  const names = new Set(outcome.filter(({ result }) => result === 'elected').map(partitionName))
  return partitions.filter((planned) => names.has(partitionName(planned)))
}
