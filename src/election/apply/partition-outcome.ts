import { allMark } from '../../assessment/plan/loss-summary.js'
import {
  isLedAsWanted,
  type PlannedPartition,
  reasonWithNextStep,
  type SkippedPartition,
} from '../../assessment/plan/plan.js'
import { skippedNow } from '../../assessment/plan/plan-partition.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { Candidate, type Verdict } from './candidate.js'
import type { OrderResult } from './order-to-restore.js'
import { LEADER_LOST, type PartitionOutcome } from './outcome.js'
import { replacedText, restoredByToolText } from './restore-guard.js'

/** Combines the verdict of a partition's election with the result of restoring its replica order. */
export function outcomeOf(candidate: Candidate, order: OrderResult | undefined): PartitionOutcome {
  const verdict: Verdict = candidate.verdict ?? { kind: 'unknown', code: 'internal', text: 'left without a verdict' }
  const { code, text } = 'code' in verdict ? verdict : { code: null, text: null }
  const { topic, partition, designatedLeader, loss, committedAtLeast } = candidate.planned
  const orderText = order === undefined ? null : orderTextOf(candidate, order, text ?? '')
  const reordered = order?.kind === 'left' ? 'orderLeft' : order?.kind === 'original' ? 'orderReplaced' : 'orderUnknown'
  return {
    topic,
    partition,
    result: verdict.kind,
    code: code ?? (orderText === null ? null : reordered),
    error: text === null ? orderText : orderText === null ? text : `${text}; ${orderText}`,
    leader: 'leader' in verdict ? verdict.leader : null,
    designatedLeader,
    attempts: candidate.attempts,
    loss:
      verdict.kind === 'alreadyHasLeader'
        ? { predicted: null, committed: null }
        : { predicted: loss.atLeast, committed: committedAtLeast, ...allMark(loss) },
    ...leaderLogOf(candidate, verdict),
  }
}

/** The log of the replica that was actually elected, even if the plan designated another one. */
function leaderLogOf({ planned, touched }: Candidate, verdict: Verdict): Pick<PartitionOutcome, 'leaderLog'> {
  if (!touched || !('leader' in verdict)) return {}
  const isLost = verdict.kind === 'failed' && verdict.code === LEADER_LOST
  return leaderLogIn(planned, isLost ? planned.designatedLeader : verdict.leader)
}

/** The leader's log from the plan's evidence, or an empty object if that log was not read. */
export function leaderLogIn(
  { topicId, evidence }: PlannedPartition,
  leader: number | null,
): Pick<PartitionOutcome, 'leaderLog'> {
  const log = evidence.replicas.find(({ broker }) => broker === leader)
  if (log?.kind !== 'read') return {}
  const { logStartOffset, logEndOffset, epochs, epochCoverage } = log
  const { leaderEpoch } = evidence.state
  return { leaderLog: { topicId, leaderEpoch, logStartOffset, logEndOffset, epochs, epochCoverage } }
}

/** @param said the text that precedes this one, so that a reason is not repeated */
function orderTextOf(candidate: Candidate, order: OrderResult, said: string): string | null {
  switch (order.kind) {
    case 'original':
      return order.replaced === undefined ? null : replacedText(candidate, order.replaced)
    case 'gone':
      return null
    case 'left': {
      const later = order.stands ? '; kafka-recovery restore finds it' : ''
      const byTool = order.reassignmentJson === null ? '' : `; ${restoredByToolText(order.reassignmentJson)}`
      return `its assignment was re-ordered and not restored: ${order.reason}${later}${byTool}`
    }
    case 'open':
      return `whether its assignment is as before is not known${said.includes(order.reason) ? '' : `: ${order.reason}`}; look with kafka-recovery restore`
  }
}

/** The outcome of a partition whose batch never began, so that no request was sent for it. */
export function outcomeNotAttempted(planned: PlannedPartition, why: { code: string; text: string }): PartitionOutcome {
  const candidate = new Candidate(planned)
  candidate.decide({ kind: 'notAttempted', ...why })
  return outcomeOf(candidate, undefined)
}

/**
 * The outcome of a partition that the plan skips. It fails if it does not exist or has another leader than the wanted
 * one, and is done if it has a suitable leader. Any other needs the operator's decision.
 *
 * @param now its state when the plan is applied, if reported. A broker may have returned since the plan was made.
 */
export function outcomeOfSkipped(planned: SkippedPartition, now?: PartitionState): PartitionOutcome {
  const skipped = planned.insteadOf === undefined ? skippedNow(planned, now) : planned
  const { topic, partition, code, leader, chosenByHand, insteadOf = null } = skipped
  const done = isLedAsWanted(skipped)
  const other = code === 'hasLeader' && !done
  const unknown = code === 'unknownTopic' || code === 'unknownPartition'
  const outcome = {
    topic,
    partition,
    designatedLeader: other ? (chosenByHand ?? insteadOf) : null,
    attempts: 0,
    loss: { predicted: null, committed: null },
  }
  if (code === 'hasLeader' && now?.leader === null) {
    const error = 'it had a leader when the plan was made, and has none now: make a new plan'
    return { ...outcome, result: 'stale', code: 'changed', error, leader: null }
  }
  return {
    ...outcome,
    result: done ? 'alreadyHasLeader' : unknown || other ? 'failed' : 'skipped',
    code: done ? null : other ? 'otherLeader' : code,
    error: done ? null : reasonWithNextStep(skipped),
    leader,
  }
}
