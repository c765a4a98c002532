import { electionsBy } from '../../assessment/plan/election-method.js'
import { equalLogs } from '../../assessment/plan/equal-logs.js'
import { makePlan } from '../../assessment/plan/make-plan.js'
import { withPresentCause } from '../../assessment/plan/no-candidate.js'
import type { Plan, PlannedPartition, SkippedPartition } from '../../assessment/plan/plan.js'
import { isPlanned } from '../../assessment/plan/plan.js'
import { type LeaderChoice, planPartition, skippedNow } from '../../assessment/plan/plan-partition.js'
import { changedSince } from '../../assessment/plan/stale.js'
import { plannedDuringMove } from '../../assessment/plan/warnings.js'
import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isCountedOn,
  type PartitionLeader,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { AcceptableCode, PlanningContext, Strategy } from '../../kafka/replication/planning-context.js'
import { RefusedError } from '../../lib/refused.js'
import { brokerList } from '../../lib/text/wording.js'
import { withSituation } from '../diagnosis/situation-warnings.js'
import { type PlannedRecovery, type PlanningOptions, planPartitions } from './plan-recovery.js'
import { readSituation, type SituationOptions } from './read-situation.js'

/**
 * Takes up a saved plan. Its choices and evidence count; all that follows from them (method, order, loss, warnings) is worked
 * out again, so that nothing depends on a number that someone changed in the file. Whether the evidence still holds is
 * checked when it is applied, or by `changesSince`. Throws RefusedError for a plan of another cluster.
 */
export async function planFromFile(
  cluster: Cluster,
  saved: Plan,
  method: PlanningOptions['method'],
  options: Pick<SituationOptions, 'durationMs' | 'memory'> & Partial<Pick<PlanningOptions, 'accepted'>> = {
    durationMs: 30_000,
  },
): Promise<PlannedRecovery> {
  const [snapshot, capabilities] = await Promise.all([
    cluster.snapshot({ logDirs: false, elr: true, configs: true, quorum: true }),
    cluster.capabilities(),
  ])
  refuseOtherCluster(saved, snapshot)
  // Its evidence may be old; what threatens now is read now.
  const situation = await readSituation(cluster, snapshot, options)
  return planInSituation(saved, { snapshot, capabilities, situation }, method, options.accepted)
}

/** planFromFile, where the cluster was read already. Pure. */
export function planInSituation(
  saved: Plan,
  { snapshot, capabilities, situation }: Pick<PlannedRecovery, 'snapshot' | 'capabilities' | 'situation'>,
  method: PlanningOptions['method'],
  accepted: PlanningOptions['accepted'] = new Set(),
): PlannedRecovery {
  const context = {
    ...contextOf(saved, snapshot, capabilities, method),
    accepted,
    emptyBrokers: situation.emptyBrokers,
  }
  const redone = saved.partitions.map((entry) => {
    const choice = choiceOf(entry, saved.strategy)
    const again = planPartition(entry.evidence, { ...context, brokers: brokersAsOf(entry.evidence) }, choice)
    const isAsSaved = isPlanned(again) && !again.byHand && again.designatedLeader === entry.designatedLeader
    return isAsSaved && entry.equalLogs !== undefined ? { ...again, equalLogs: entry.equalLogs } : again
  })

  const skipped = saved.skipped.map((one) =>
    withPresentCause(skippedNow(one, findPartition(snapshot.partitions, one)), context),
  )
  const plan = makePlan({
    clusterId: saved.clusterId,
    evidences: [],
    skippedAlready: [...skipped, ...redone.flatMap((entry) => (isPlanned(entry) ? [] : [entry]))],
    context,
    now: saved.createdAt,
    planId: saved.planId,
  })
  const { placement } = saved
  const whole = { ...plan, ...(placement === undefined ? {} : { placement }), partitions: redone.filter(isPlanned) }
  const present = withSituation(whole, situation)
  return {
    plan: { ...present, skipped: present.skipped.map((one) => withPresentReason(one, snapshot)) },
    snapshot,
    capabilities,
    context,
    situation,
  }
}

/** That no replica can be elected was so when it was planned: what a broker holds that came up since is not read here. */
function withPresentReason(skipped: SkippedPartition, snapshot: ClusterSnapshot): SkippedPartition {
  if (skipped.code !== 'noCandidate') return skipped
  const up = brokersChangedSince({ partitions: [], skipped: [skipped] }, snapshot).filter(({ is }) => is === 'up')
  if (up.length === 0) return skipped
  const reason = `${brokerList(up.map(({ broker }) => broker))} came up since the plan was made: make a new plan`
  const { next: _, ...rest } = skipped
  return { ...rest, reason }
}

export interface PlanChange extends TopicPartition {
  /** One line. */
  readonly reason: string
  /** Who leads it by now: it needs no election. Null: no one, and what was planned must not be done. */
  readonly leader: PartitionLeader
}

/** What of a plan does not hold any more, by what the cluster shows now; writes nothing. Empty: all is as planned. */
export async function changesSince(cluster: Cluster, plan: Plan, options: PlanningOptions): Promise<PlanChange[]> {
  const { partitions } = plan
  const choices = new Map(partitions.map((entry) => [partitionName(entry), handChoice(entry)]))
  const selection = { kind: 'named', partitions } as const
  const now = await planPartitions(cluster, selection, { ...options, strategy: plan.strategy, choices, readLed: true })
  const evidences = new Map<string, PartitionEvidence | string>()
  for (const entry of [...now.plan.partitions, ...now.plan.skipped]) {
    evidences.set(partitionName(entry), entry.evidence ?? ('reason' in entry ? entry.reason : 'it was not read'))
  }
  return partitions.flatMap((entry) => {
    const evidence = evidences.get(partitionName(entry)) ?? 'it was not read'
    const reason = typeof evidence === 'string' ? evidence : changedSince(entry, evidence, now.context)
    const leader = typeof evidence === 'string' ? null : evidence.state.leader
    return reason === null ? [] : [{ topic: entry.topic, partition: entry.partition, reason, leader }]
  })
}

/** A broker that is in another state than when a plan's logs were read. */
export interface BrokerChange {
  readonly broker: number
  readonly was: BrokerState
  readonly is: BrokerState
}

/** Of the brokers that the plan's partitions are on; by id. */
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

export function refuseOtherCluster(saved: Plan, { clusterId }: ClusterSnapshot): void {
  if (clusterId === saved.clusterId) return
  throw new RefusedError(
    'otherCluster',
    `the plan is of cluster ${saved.clusterId}, this is ${clusterId}: connect to that one, or make a new plan here`,
  )
}

function contextOf(
  saved: Plan,
  snapshot: ClusterSnapshot,
  capabilities: Capabilities,
  method: PlanningOptions['method'],
): PlanningContext {
  const asSaved = saved.method === 'designated' ? 'designated' : 'reorder'
  return {
    elections: electionsBy(method === 'auto' ? asSaved : method, capabilities),
    strategy: saved.strategy,
    brokers: new Map(snapshot.brokers.map(({ id, state }) => [id, state])),
    accepted: new Set(),
    reassigning: new Set(saved.partitions.filter(plannedDuringMove).map(partitionName)),
    topicConfigs: snapshot.topicConfigs,
    internalTopics: snapshot.internalTopics,
    emptyBrokers: new Set(),
  }
}

/** Who was alive when the evidence was read, as far as it says. */
function brokersAsOf({ replicas }: PartitionEvidence): ReadonlyMap<number, BrokerState> {
  return new Map(
    replicas.map((replica): [number, BrokerState] => {
      const away = replica.kind === 'notRead' && (replica.cause === 'down' || replica.cause === 'fenced')
      return [replica.broker, away ? replica.cause : 'up']
    }),
  )
}

/**
 * A leader that is not simply the first by rank was chosen by someone: in the console, with --accept, or in the file itself. One whose log is as good
 * as the first was not.
 */
export function choiceOf(entry: PlannedPartition, strategy: Strategy): LeaderChoice | undefined {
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

/** What was accepted of a planned partition by its code, when the plan was made; what a choice by hand overrides was not. */
function acceptedIn({ warnings }: Pick<PlannedPartition, 'warnings'>): ReadonlySet<AcceptableCode> {
  return new Set(
    warnings.flatMap(({ code, overruled, byHand }) =>
      code === 'accepted' && overruled !== undefined && byHand !== true ? [overruled] : [],
    ),
  )
}
