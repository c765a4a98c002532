import { brokersToStopForAlarms } from '../incident/detectors/alarm.js'
import type { Capabilities } from '../kafka/cluster/cluster.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { type ClusterSnapshot, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { AcceptableCode, PlanningContext, Strategy } from '../kafka/replication/planning-context.js'
import { decisiveCriterion, eligibleLogs } from '../kafka/replication/rank.js'
import { type Assessment, rankedEvidenceOf } from './assessment.js'
import { missingWarningsBy } from './missing-replicas.js'
import { electionsBy, type MethodChoice } from './plan/election-method.js'
import { leadershipOf, NO_PLACEMENT } from './plan/equal-logs.js'
import { makePlan } from './plan/make-plan.js'
import type { DecidedPartition, Placement, Plan, PlannedPartition } from './plan/plan.js'
import { type LeaderChoice, planPartition, skippedAsLed } from './plan/plan-partition.js'
import { standingReason } from './plan/rank-reason.js'
import { type Selection, selectPartitions } from './plan/select-partitions.js'

/** The operator's options for a plan. */
export interface PlanRequest {
  readonly strategy: Strategy
  readonly method: MethodChoice
  readonly accepted: ReadonlySet<AcceptableCode>
  /** The operator's preferences for choosing a leader among equal logs. */
  readonly placement?: Placement
  /** The leaders named for this plan, by partitionName. They override those that were chosen in the console. */
  readonly choices?: ReadonlyMap<string, LeaderChoice>
  /** Whether to include the logs of partitions that already have a leader. */
  readonly readLed?: boolean
  /** Ranks by the rule of KIP-1275 alone, as that KIP's command has to. */
  readonly ranksByKip?: boolean
}

/** A plan, with the inputs from which it was made. */
export interface Planned {
  readonly plan: Plan
  readonly snapshot: ClusterSnapshot
  readonly capabilities: Capabilities
  readonly context: PlanningContext
  /** The assessment covers the whole cluster, because an alarm about any partition can affect the selected ones. */
  readonly assessment: Assessment
}

/** Plans the election of the selected partitions from the logs of an assessment. It is a pure function. */
export function planOf(
  assessment: Assessment,
  capabilities: Capabilities,
  selection: Selection,
  { strategy, method, accepted, placement = NO_PLACEMENT, choices, readLed = false, ranksByKip = false }: PlanRequest,
  planId: string,
): Planned {
  const { snapshot, planning } = assessment.reading
  const { found, missing } = selectPartitions(selection, snapshot)
  const context = { ...planning, elections: electionsBy(method, capabilities), strategy, accepted }
  const named = new Map([...draftedLeaders(assessment), ...(choices ?? [])])
  const decided = found.flatMap((state): DecidedPartition | readonly never[] => {
    const choice = named.get(partitionName(state))
    if (!readLed && state.leader !== null) return skippedAsLed(state, state.leader, choice)
    const evidence = rankedEvidenceOf(assessment, state)
    return evidence ? planPartition(ranksByKip ? withoutStanding(evidence) : evidence, context, choice) : []
  })
  const plan = makePlan({
    clusterId: snapshot.clusterId,
    decided: [...missing, ...decided],
    context,
    now: snapshot.readAt,
    planId,
    spread: { ...leadershipOf(snapshot), placement },
  })
  const warned = ranksByKip ? withRankWarnings(plan, assessment) : plan
  return { plan: wordedPlan(warned, assessment), snapshot, capabilities, context, assessment }
}

/**
 * Drops the facts by which the steps rank, since KIP-1275 uses only epochs and log end offsets. No loss changes by
 * this.
 */
function withoutStanding({ standing: _, ...evidence }: PartitionEvidence): PartitionEvidence {
  return evidence
}

/** Says where the steps would elect another replica than the rule of KIP-1275 does. */
function withRankWarnings(plan: Plan, assessment: Assessment): Plan {
  const warningOf = (decided: DecidedPartition): string | null => {
    const evidence = rankedEvidenceOf(assessment, decided)
    if (evidence?.standing === undefined) return null
    const logs = eligibleLogs(evidence, assessment.reading.planning)
    const first = decided.ranking.find(({ rank }) => rank === 1)?.broker
    const [best, byKip] = [logs[0], logs.find(({ broker }) => broker === first)]
    if (best === undefined || byKip === undefined) return null
    const criterion = decisiveCriterion(best, byKip, evidence, 'rank')
    if (criterion !== 'harm' && criterion !== 'origin') return null
    return `kafka-recovery would elect broker ${best.broker}, because ${standingReason(criterion, byKip.broker)}`
  }
  const partitions = plan.partitions.map((planned): PlannedPartition => {
    const text = planned.byHand ? null : warningOf(planned)
    return text === null ? planned : { ...planned, warnings: [{ code: 'otherRanking', text }, ...planned.warnings] }
  })
  const skipped = plan.skipped.map((one) => {
    const text = warningOf(one)
    return text === null ? one : { ...one, reason: `${one.reason}; ${text}` }
  })
  return { ...plan, partitions, skipped }
}

/** The leaders that were chosen in the console, as far as they still fit the logs. */
function draftedLeaders({ choices, verdicts }: Assessment): [string, LeaderChoice][] {
  return (choices.entries.size === 0 ? [] : verdicts.all).flatMap(({ state, choice }): [string, LeaderChoice][] =>
    choice?.kind === 'leader' ? [[partitionName(state), { designatedLeader: choice.broker, by: 'hand' }]] : [],
  )
}

/** The plan with the assessment's warnings and verdicts. */
export function wordedPlan(plan: Plan, assessment: Assessment): Plan {
  const worded = wordedBy(assessment)
  const judged = <Decided extends TopicPartition>(decided: Decided): Decided => {
    const verdict = assessment.verdicts.of(decided)?.kind
    return verdict === undefined ? decided : { ...decided, verdict }
  }
  return { ...plan, partitions: plan.partitions.map((one) => judged(worded(one))), skipped: plan.skipped.map(judged) }
}

/**
 * Returns a function that adds the assessment's facts to a partition's warnings. A leader that an alarm says to stop
 * stays in the plan: if it is elected now, its followers can copy the best log while its broker is still up.
 */
export function wordedBy(assessment: Assessment): (planned: PlannedPartition) => PlannedPartition {
  const alarmed = brokersToStopForAlarms(assessment.reading.alarms)
  const missingWarnings = missingWarningsBy(assessment)
  return (planned) => {
    const { designatedLeader } = planned
    const warnings = planned.warnings.flatMap((one) =>
      one.code === 'betterMissing' ? missingWarnings(planned, one) : one,
    )
    const isSame =
      warnings.length === planned.warnings.length && warnings.every((one) => planned.warnings.includes(one))
    if (!alarmed.has(designatedLeader)) return isSame ? planned : { ...planned, warnings }
    const text = `its leader would be broker ${designatedLeader}, which has to be stopped: then it is offline again unless another is in ISR by that time`
    return { ...planned, warnings: [{ code: 'alarmedLeader', text }, ...warnings] }
  }
}
