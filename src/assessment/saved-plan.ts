import type { Capabilities } from '../kafka/cluster/cluster.js'
import { findPartition } from '../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isCountedOn,
  type PartitionLeader,
  partitionName,
  type TopicPartition,
} from '../kafka/cluster/snapshot.js'
import { unknownLossesOf } from '../kafka/replication/loss.js'
import {
  ACCEPTABLE_CODES,
  type AcceptableCode,
  type PlanningContext,
  type Strategy,
} from '../kafka/replication/planning-context.js'
import { RefusedError } from '../lib/refused.js'
import { brokerList } from '../lib/text/wording.js'
import { type Assessment, rankedEvidenceOf } from './assessment.js'
import { electionsBy } from './plan/election-method.js'
import { equalLogs } from './plan/equal-logs.js'
import { makePlan } from './plan/make-plan.js'
import { withPresentCause } from './plan/no-candidate.js'
import type { Plan, PlannedPartition, SkippedPartition } from './plan/plan.js'
import { isPlanned } from './plan/plan.js'
import { type LeaderChoice, planPartition, skippedNow } from './plan/plan-partition.js'
import { selectPartitions } from './plan/select-partitions.js'
import { changedSince } from './plan/stale.js'
import { plannedDuringMove } from './plan/warnings.js'
import { type Planned, type PlanRequest, wordedPlan } from './plan-of.js'

/**
 * Rebuilds a plan from a plan file. Only its choices of leaders and its evidence are used. The method, the replica
 * order, the loss and the warnings are computed again, so that nothing depends on a number that someone has edited.
 * This pure function does not check whether the evidence is still current. `changesSince` does, as does the election.
 */
export function savedPlanOf(
  saved: Plan,
  assessment: Assessment,
  capabilities: Capabilities,
  { method, accepted }: Pick<PlanRequest, 'method' | 'accepted'>,
): Planned {
  const { snapshot, planning } = assessment.reading
  const context: PlanningContext = {
    ...planning,
    elections: electionsBy(method === 'auto' ? saved.method : method, capabilities),
    strategy: saved.strategy,
    accepted,
    reassigning: new Set(saved.partitions.filter(plannedDuringMove).map(partitionName)),
  }
  const redone = saved.partitions.map((entry) => {
    const choice = choiceOf(entry, saved.strategy)
    const evidence = evidenceOf(entry, assessment)
    const again = planPartition(evidence, { ...context, brokers: brokersAsOf(entry.evidence) }, choice)
    const isAsSaved = isPlanned(again) && !again.byHand && again.designatedLeader === entry.designatedLeader
    return isAsSaved && entry.equalLogs !== undefined ? { ...again, equalLogs: entry.equalLogs } : again
  })

  const skipped = saved.skipped.map((one) =>
    withPresentCause(skippedNow(one, findPartition(snapshot.partitions, one)), context),
  )
  const plan = makePlan({
    clusterId: saved.clusterId,
    decided: [...skipped, ...redone],
    context,
    now: saved.createdAt,
    planId: saved.planId,
  })
  const { placement } = saved
  const whole = { ...plan, ...(placement === undefined ? {} : { placement }), partitions: redone.filter(isPlanned) }
  const present = wordedPlan(whole, assessment)
  return {
    plan: { ...present, skipped: present.skipped.map((one) => withPresentReason(one, snapshot)) },
    snapshot,
    capabilities,
    context,
    assessment,
  }
}

/**
 * The evidence to plan from. A plan file of an earlier version can have an unknown loss without its cause, although
 * every log was read. The causes are then taken from the present assessment.
 */
function evidenceOf(saved: PlannedPartition, assessment: Assessment): PartitionEvidence {
  const { evidence, loss } = saved
  if (loss.known !== null || unknownLossesOf(saved).length > 0) return evidence
  const unknownOn = rankedEvidenceOf(assessment, saved)?.unknownOn?.filter(({ replicas }) => replicas.length > 0)
  return unknownOn?.length ? { ...evidence, unknownOn } : evidence
}

/**
 * Updates the advice for a partition that the saved plan skips. If it had no candidate and one of its brokers has come
 * up since, the operator is asked for a new plan, because the saved one knows nothing of that broker's log.
 */
function withPresentReason(skipped: SkippedPartition, snapshot: ClusterSnapshot): SkippedPartition {
  // A plan has no leader for a partition that it skips, so the acknowledgement of a later command cannot add it.
  if (ACCEPTABLE_CODES.some((code) => code === skipped.code))
    return {
      ...skipped,
      next: `choose by hand (elect --leader ${partitionName(skipped)}=BROKER), or make a new plan with --accept ${skipped.code}`,
    }
  if (skipped.code !== 'noCandidate') return skipped
  const up = brokersChangedSince({ partitions: [], skipped: [skipped] }, snapshot).filter(({ is }) => is === 'up')
  if (up.length === 0) return skipped
  const reason = `${brokerList(up.map(({ broker }) => broker))} came up since the plan was made: make a new plan`
  const { next: _, ...rest } = skipped
  return { ...rest, reason }
}

export interface PlanChange extends TopicPartition {
  /** What has changed, in one line. */
  readonly reason: string
  /** The partition's present leader, which makes the election needless. If null, the plan is stale and must not run. */
  readonly leader: PartitionLeader
}

/** Lists the partitions whose plan no longer matches the cluster. Empty if everything is as planned. */
export function changesSince({ plan, assessment }: Pick<Planned, 'plan' | 'assessment'>): PlanChange[] {
  const { snapshot, logs, planning } = assessment.reading
  const { missing } = selectPartitions({ kind: 'named', partitions: plan.partitions }, snapshot)
  return plan.partitions.flatMap((entry) => {
    const { topic, partition } = entry
    const state = findPartition(snapshot.partitions, entry)
    if (state === undefined) {
      return { topic, partition, reason: findPartition(missing, entry)?.reason ?? 'it was not read', leader: null }
    }
    const now = logs.get(partitionName(entry)) ?? { state, replicas: [], readAt: snapshot.readAt }
    const reason = changedSince(entry, now, { ...planning, strategy: plan.strategy })
    return reason === null ? [] : { topic, partition, reason, leader: state.leader }
  })
}

/** A broker that is in another state than when a plan's logs were read. */
export interface BrokerChange {
  readonly broker: number
  readonly was: BrokerState
  readonly is: BrokerState
}

/** The brokers of the plan's partitions whose state has changed since it was made, sorted by id. */
export function brokersChangedSince(
  { partitions, skipped }: Pick<Plan, 'partitions' | 'skipped'>,
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
): BrokerChange[] {
  const before = new Map<number, BrokerState>()
  for (const { evidence } of [...partitions, ...skipped]) {
    if (evidence === null) continue
    for (const [broker, state] of brokersAsOf(evidence)) if (before.get(broker) !== 'up') before.set(broker, state)
  }
  const now = new Map(brokers.map(({ id, state }) => [id, state]))
  return [...before]
    .map(([broker, was]): BrokerChange => ({ broker, was, is: now.get(broker) ?? 'down' }))
    .filter(({ was, is }) => was !== is && !(isCountedOn(was) && isCountedOn(is)))
    .sort((a, b) => a.broker - b.broker)
}

export function refuseOtherCluster(saved: Plan, { clusterId }: Pick<ClusterSnapshot, 'clusterId'>): void {
  if (clusterId === saved.clusterId) return
  throw new RefusedError(
    'otherCluster',
    `the plan is of cluster ${saved.clusterId}, this is ${clusterId}: connect to that one, or make a new plan here`,
  )
}

/** The brokers' states when the evidence was read. A broker counts as up unless the evidence says down or fenced. */
function brokersAsOf({ replicas }: PartitionEvidence): ReadonlyMap<number, BrokerState> {
  return new Map(
    replicas.map((replica): [number, BrokerState] => {
      const away = replica.kind === 'notRead' && (replica.cause === 'down' || replica.cause === 'fenced')
      return [replica.broker, away ? replica.cause : 'up']
    }),
  )
}

/**
 * Infers how a saved plan's leader was chosen. Unless it ranks first, or its log is as good as the first, a person must
 * have chosen it: in the console, with --accept, or by editing the file.
 */
function choiceOf(entry: PlannedPartition, strategy: Strategy): LeaderChoice | undefined {
  const { designatedLeader } = entry
  if (entry.byHand || entry.warnings.some(({ code }) => code === 'accepted')) return handChoice(entry)
  if (designatedLeader === entry.ranking.find(({ rank }) => rank === 1)?.broker) return undefined
  return equalLogs(entry, strategy).includes(designatedLeader)
    ? { designatedLeader, by: 'equalLogs' }
    : handChoice(entry)
}

function handChoice(entry: PlannedPartition): LeaderChoice {
  return { designatedLeader: entry.designatedLeader, by: 'hand', accepted: acceptedIn(entry) }
}

/** The codes that were accepted explicitly when the plan was made, without those that a choice by hand overruled. */
function acceptedIn({ warnings }: Pick<PlannedPartition, 'warnings'>): ReadonlySet<AcceptableCode> {
  return new Set(
    warnings.flatMap(({ code, overruled, byHand }) =>
      code === 'accepted' && overruled !== undefined && byHand !== true ? [overruled] : [],
    ),
  )
}
