import type { Assessment } from '../../assessment/assessment.js'
import { allMark } from '../../assessment/plan/loss-summary.js'
import type { VerdictKind } from '../../assessment/plan/plan.js'
import { isPlanned, type SkipCode } from '../../assessment/plan/plan.js'
import { planPartition } from '../../assessment/plan/plan-partition.js'
import type { Step } from '../../assessment/steps/step.js'
import type { Verdict } from '../../assessment/steps/verdicts.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import type { LogReadProgress } from '../../kafka/cluster/cluster.js'
import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import { lossIfElected } from '../../kafka/replication/loss.js'
import { ACCEPTABLE_CODES, type PlanningContext } from '../../kafka/replication/planning-context.js'
import type { ShownLoss } from '../../lib/text/wording.js'

/** A to D display the verdict. reading: the partition has none yet. */
type GroupId = 'A' | 'B' | 'C' | 'D' | 'reading'

const GROUPS: Readonly<Record<VerdictKind, GroupId>> = { ready: 'A', waiting: 'B', undecided: 'C', held: 'D' }

/**
 * What a list shows of a verdict. It refers to no `Verdict` or `Step`: a list that is off the screen would keep that
 * whole assessment in memory.
 */
export interface VerdictSummary {
  readonly group: GroupId
  /** The kind and the broker of the step that decides the partition. */
  readonly stepKind: Step['kind'] | null
  readonly stepBroker: number | null
  /** The doubt that an election has to overrule, or why none can be planned. */
  readonly code: SkipCode | null
  /** The log that would lead if nothing were chosen by hand. Null: no replica can be elected. */
  readonly best: ReplicaLog | null
  /** Kafka elects `best` for its role, although another log ranks first. */
  readonly overridesRank: boolean
  /** What an election loses now, under the leader that was chosen by hand if there is one. */
  readonly loss: ShownLoss | null
}

export const NO_VERDICT: VerdictSummary = {
  group: 'reading',
  stepKind: null,
  stepBroker: null,
  code: null,
  best: null,
  overridesRank: false,
  loss: null,
}

/** before: it was offline already at the first read, which was made `at`. */
export interface OfflineSince {
  readonly kind: 'before' | 'at'
  readonly at: Date
}

/** A partition without a leader. It stays the same object until something about it changes. */
export interface OfflinePartition extends TopicPartition, VerdictSummary {
  /** From the newest snapshot. */
  readonly state: PartitionState
  readonly since: OfflineSince
  /** The logs that its verdict rests on. Null: it has no verdict yet. */
  readonly evidence: PartitionEvidence | null
  /** It has changed since its verdict. */
  readonly outdated: boolean
}

/** A log read in progress. `brokers` null: none has answered yet. */
export interface LogReading {
  readonly partitions: number
  readonly brokers: LogReadProgress | null
}

/** The offline partitions of the newest snapshot, which arrives seconds before their verdicts do. */
export interface Outage {
  readonly clusterId: string
  /** By topic, then partition. */
  readonly partitions: readonly OfflinePartition[]
  /** The number of partitions without a verdict, and of those whose verdict is outdated. */
  readonly notRead: number
  readonly outdated: number
  /** The last assessment for which brokers answered. Null: there was none yet. */
  readonly assessment: Assessment | null
  readonly alarms: readonly Alarm[]
  /**
   * For plans made by hand. A new object whenever they have to be made again. Null: the election method is unknown, or
   * not offered.
   */
  readonly planning: PlanningContext | null
  readonly reading: LogReading | null
  /** What could not be read, one line each. */
  readonly problems: readonly string[]
}

/** Plans the election of the steps' leader, else of the first by rank, and keeps only the figures. */
export function summaryOf(verdict: Verdict, evidence: PartitionEvidence, planning: PlanningContext): VerdictSummary {
  const { kind, step, choice } = verdict
  const plan = (verdict.leader === null ? null : verdict.plan) ?? planPartition(evidence, planning)
  const { ranking } = plan
  const logs = evidence.replicas
    .filter((replica) => replica.kind === 'read')
    .filter((log) => ranking.some(({ broker, eligible }) => eligible && broker === log.broker))
  const first = ranking.find(({ rank }) => rank === 1)?.broker
  const leader = isPlanned(plan) && choice?.kind !== 'leader' ? plan.designatedLeader : first
  const best = logs.find(({ broker }) => broker === leader) ?? null
  const loss = isPlanned(plan) ? plan.loss : best === null ? null : lossIfElected(best, logs, evidence)
  const accepted = kind === 'undecided' ? verdict.accept : []
  return {
    group: GROUPS[kind],
    stepKind: step?.kind ?? null,
    stepBroker: step?.broker ?? null,
    code: isPlanned(plan) ? (ACCEPTABLE_CODES.find((code) => accepted.includes(code)) ?? null) : plan.code,
    best,
    overridesRank: leader !== first,
    loss: loss === null ? null : { known: loss.known, atLeast: loss.atLeast, ...allMark(loss) },
  }
}
