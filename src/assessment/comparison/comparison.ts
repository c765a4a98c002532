import { seemsUnwritten } from '../../incident/origin/log-origin.js'
import type { PartitionHistory, ReplicaHistory } from '../../kafka/cluster/controllers/facts.js'
import {
  diskLog,
  knownLog,
  type LastWrittenEpoch,
  type LogOnDisk,
  type PartitionEvidence,
  type ReplicaLog,
  type ReplicaRead,
} from '../../kafka/cluster/replica-log.js'
import type { Broker, BrokerState, PartitionState, TopicConfig } from '../../kafka/cluster/snapshot.js'
import { lastLeader } from '../../kafka/cluster/snapshot.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { diskLogsOf, lossIfElected } from '../../kafka/replication/loss.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader, type PredictedWinner, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { isEmptyLog, type Ranking, rankReplicas } from '../../kafka/replication/rank.js'
import type { Assessment } from '../assessment.js'
import { missingWithMore } from '../plan/better-missing.js'
import type { DecidedPartition } from '../plan/plan.js'
import { planPartition } from '../plan/plan-partition.js'
import { rankReason } from '../plan/rank-reason.js'
import { mayReturnWithRecords } from '../steps/partition.js'
import { historyOf, historyOn } from './replica-history.js'
import { type Parting, partingOf } from './ruler.js'

/** One replica's row in the comparison of a partition's logs. */
export interface ComparedReplica {
  readonly broker: number
  readonly host: string | null
  readonly rack: string | null
  readonly brokerState: BrokerState
  readonly read: ReplicaRead
  /** The replica's rank as a leader, from 1. Null if it cannot be elected, and `reason` then says why. */
  readonly rank: number | null
  readonly reason: string | null
  readonly ledLast: boolean
  /** `elr` and `lastKnownElr` are null if the cluster does not report them. */
  readonly roles: { readonly isr: boolean; readonly elr: boolean | null; readonly lastKnownElr: boolean | null }
  /** The log, as a running or fenced broker reports it, or as a stopped broker's disk holds it. Null if unread. */
  readonly log: ReplicaLog | null
  /** Null unless `log` was read from a stopped broker's disk. */
  readonly onDisk: LogOnDisk | null
  /** What the controllers' metadata log shows about this replica. Null if nothing was read about it. */
  readonly history: ReplicaHistory | null
  /** Whether the replica cannot be elected now, but may hold more records than the best one that can. */
  readonly isAwaited: boolean
  /** The leader epoch of the log's last record. Null if the log was not read. */
  readonly epoch: LastWrittenEpoch | null
}

/** What the election of one replica would lose. Each eligible replica is a candidate. */
export interface Candidate {
  readonly broker: number
  readonly loss: Loss
  /** Whether the replica's log is empty. Its election then drops all records, even if no other log shows a loss. */
  readonly empty: boolean
  /** The plan if the operator picks this replica, or the refusal. It is computed on each access, to save memory. */
  readonly decided: DecidedPartition
}

export interface Comparison {
  readonly state: PartitionState
  readonly evidence: PartitionEvidence
  /** Null if the topic's configuration was not read. */
  readonly config: TopicConfig | null
  /**
   * The awaited replicas come first, beginning with the last leader. The eligible ones follow by rank, then the rest.
   */
  readonly replicas: readonly ComparedReplica[]
  /** Where the logs begin to differ. Null if none of them can be compared. */
  readonly parting: Parting | null
  /** The eligible brokers whose logs were compared, in ascending order. Empty if those logs are the same. */
  readonly differing: readonly number[]
  /** The eligible replicas, the best first. */
  readonly candidates: readonly Candidate[]
  /** Why the first candidate ranks above the second. Null if there are fewer than two. */
  readonly whyFirst: string | null
  /** The broker that an unclean election would elect with the present assignment. */
  readonly kafkaTakes: PredictedWinner
  /** The leader in `ComparisonOptions.choice`, or else the best candidate. Null if there is neither. */
  readonly chosen: number | null
  readonly isByHand: boolean
  /** No replica was ever seen with a record, and one that kept its disk is empty. */
  readonly seemsUnwritten: boolean
}

export interface ComparisonOptions {
  readonly brokers: readonly Broker[]
  /** The leader that was chosen by hand, or that the steps prefer to the first by rank. */
  readonly choice?: number | undefined
  readonly isByHand?: boolean
  readonly seemsUnwritten?: boolean
  /** Brokers whose records of the partition will not come back. */
  readonly lost?: readonly number[]
  readonly history?: PartitionHistory | undefined
}

/** Compares a partition's logs, with the leader that the steps elect. `options` override the assessment's facts. */
export function comparisonIn(
  { reading: { snapshot, planning }, verdicts }: Assessment,
  evidence: PartitionEvidence,
  options: Partial<ComparisonOptions> = {},
  context: PlanningContext = planning,
): Comparison {
  const verdict = verdicts.of(evidence.state)
  const byHand = verdict?.choice?.kind === 'leader' ? verdict.choice.broker : undefined
  return comparePartition(evidence, context, {
    brokers: snapshot.brokers,
    history: historyOf(snapshot, evidence.state),
    lost: (verdict?.replicas ?? []).filter((replica) => !mayReturnWithRecords(replica)).map(({ broker }) => broker),
    choice: byHand ?? verdict?.leader ?? undefined,
    isByHand: byHand !== undefined,
    seemsUnwritten: seemsUnwritten({ replicas: verdict?.replicas ?? [] }),
    ...options,
  })
}

/** Compares the logs of all replicas of an offline partition. It is a pure function. */
export function comparePartition(
  evidence: PartitionEvidence,
  context: PlanningContext,
  { choice, isByHand = false, ...options }: ComparisonOptions,
): Comparison {
  const { state } = evidence
  const ranking = rankReplicas(evidence, context)
  const replicas = comparedReplicas(evidence, ranking, context, options)
  // Leave out a disk whose log ends before the running logs start, since it would hide where those differ.
  const start = Math.max(0, ...ranking.eligible.map(({ logStartOffset }) => logStartOffset))
  const onDisks = diskLogsOf(evidence).flatMap(({ log }) => (log.logEndOffset > start ? log : []))
  const candidates = ranking.eligible.map((log) => candidate(log, evidence, ranking, context))
  const second = ranking.eligible[1]?.broker
  const lostBySecond = candidates[0]?.loss.perReplica.find(({ broker }) => broker === second)?.offsets ?? null
  return {
    state,
    evidence,
    config: context.topicConfigs.get(state.topic) ?? null,
    replicas,
    parting: partingOf([...ranking.eligible, ...onDisks]),
    differing: differingAmong(ranking.eligible),
    candidates,
    whyFirst: rankReason(ranking.eligible, evidence, context.strategy, lostBySecond),
    kafkaTakes: predictedWinner(state, state.replicas, acceptableAsLeader(state, context.brokers)),
    chosen: choice ?? ranking.eligible[0]?.broker ?? null,
    isByHand,
    seemsUnwritten: options.seemsUnwritten === true,
  }
}

function comparedReplicas(
  evidence: PartitionEvidence,
  ranking: Ranking,
  context: PlanningContext,
  { brokers, history, lost = [] }: ComparisonOptions,
): ComparedReplica[] {
  const { state, replicas } = evidence
  const [best] = ranking.eligible
  const awaited = missingWithMore(evidence, ranking.replicas, best?.broker ?? null).filter((id) => !lost.includes(id))
  const known = new Map(brokers.map((broker) => [broker.id, broker]))
  const last = history?.lastLeader?.broker ?? lastLeader(state)
  const compared = ranking.replicas.map(({ broker, rank, reason }): ComparedReplica => {
    const read: ReplicaRead = replicas.find((replica) => replica.broker === broker) ?? {
      kind: 'notRead',
      broker,
      cause: 'error',
      reason: `broker ${broker} was not asked for its log`,
    }
    const roles = {
      isr: state.isr.includes(broker),
      elr: state.elr?.includes(broker) ?? null,
      lastKnownElr: state.lastKnownElr?.includes(broker) ?? null,
    }
    const log = knownLog(read) ?? null
    const onDisk = diskLog(read) ?? null
    const isAwaited = awaited.includes(broker)
    const host = known.get(broker)

    return {
      broker,
      host: host?.host ?? null,
      rack: host?.rack ?? null,
      brokerState: context.brokers.get(broker) ?? 'down',
      read,
      rank,
      reason,
      ledLast: last === broker,
      roles,
      log,
      onDisk,
      history: historyOn(broker, history) ?? null,
      isAwaited,
      epoch: log?.lastWrittenEpoch ?? null,
    }
  })
  return compared.sort((a, b) => place(a) - place(b))
}

/** The sort key for `Comparison.replicas`. Replicas with equal keys keep the order of the assignment. */
function place({ rank, ledLast, isAwaited }: ComparedReplica): number {
  if (rank !== null) return rank
  if (!isAwaited) return Number.MAX_SAFE_INTEGER
  return ledLast ? -1 : 0
}

function differingAmong(logs: readonly ReplicaLog[]): number[] {
  const parting = partingOf(logs)
  if (parting === null || logs.every(({ logEndOffset }) => logEndOffset <= parting.at)) return []
  return parting.compared.toSorted((a, b) => a - b)
}

function candidate(
  log: ReplicaLog,
  evidence: PartitionEvidence,
  { eligible }: Ranking,
  context: PlanningContext,
): Candidate {
  return {
    broker: log.broker,
    loss: lossIfElected(log, eligible, evidence),
    empty: isEmptyLog(log),
    get decided() {
      return planPartition(evidence, context, { designatedLeader: log.broker, by: 'hand' })
    },
  }
}
