import { byPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  isCountedOn,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader } from '../../kafka/replication/predicted-winner.js'
import { eligibleLogs, isEmptyLog } from '../../kafka/replication/rank.js'
import { logsDecide } from './alarms.js'
import { allEmptyBrokers } from './all-empty.js'
import { type TouchFinding, touchFinding } from './broker-alarms.js'
import { type StartAdviceCollector, type StartFinding, startAdviceCollector, startFindings } from './start-advice.js'
import { uncleanByController } from './unclean-elections.js'

type Context = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/** The part of a situation that follows from the offline partitions and their logs, whatever is remembered. */
export interface OfflineSummary {
  readonly context: Context
  readonly touches: readonly TouchFinding[]
  /** Brokers none of whose logs has a record, with the partitions that were read. */
  readonly allEmpty: ReadonlyMap<number, readonly TopicPartition[]>
  readonly starts: Pick<StartAdviceCollector, 'advice'>
  readonly uncleanByController: readonly string[]
  readonly noneAlive: ReadonlySet<string>
  readonly onlyEmpty: ReadonlySet<string>
}

/** Offline partitions between two points at which the caller may pause. */
const STRIDE = 64

/** `offline`: the logs of at least `toReadForSituation`. Pure; it yields where a caller can pause. */
export function* summarizing(
  snapshot: ClusterSnapshot,
  offline: readonly PartitionEvidence[],
  context: Context,
): Generator<void, OfflineSummary> {
  const read = byPartition(offline)
  const startFindingsOf = startFindingsOnce(context)
  const touches: TouchFinding[] = []
  const starts = startAdviceCollector(context)
  const noneAlive = new Set<string>()
  const onlyEmpty = new Set<string>()
  const byController = new Set<string>()
  let done = 0
  for (const state of snapshot.partitions) {
    if (state.leader !== null) continue
    if (uncleanByController(state, context, snapshot)) byController.add(state.topic)
    const evidence = read.get(state)
    const touch = evidence === undefined ? null : touchFinding(evidence, context)
    if (touch !== null) touches.push(touch)
    starts.add(state, startFindingsOf(evidence ?? unreadEvidence(state, context, snapshot.readAt)))
    const outlook = electionOutlook(state, evidence ?? null, context)
    if (outlook === 'onlyEmpty') onlyEmpty.add(partitionName(state))
    if (outlook === 'noneAlive') noneAlive.add(partitionName(state))
    done += 1
    if (done % STRIDE === 0) yield
  }
  const allEmpty = allEmptyBrokers(offline, snapshot.partitions, context.brokers)
  return { context, touches, allEmpty, starts, uncleanByController: [...byController].sort(), noneAlive, onlyEmpty }
}

/**
 * `startFindings`, worked out once for partitions in equal states. Where only a broker that is down can become leader,
 * no log is compared with another, and all that counts of a log is whether it was read and has records.
 */
export function startFindingsOnce(context: Context): (evidence: PartitionEvidence) => readonly StartFinding[] {
  const decided = new Map<string, readonly StartFinding[]>()
  return (evidence) => {
    const key = logsDecide(evidence.state, context) ? null : stateKey(evidence, context)
    if (key === null) return startFindings(evidence, context)
    const findings = decided.get(key) ?? startFindings(evidence, context)
    decided.set(key, findings)
    return findings
  }
}

/** Null: some log is empty, or was reported by a broker that is not up. */
function stateKey({ state, replicas }: PartitionEvidence, { brokers }: Context): string | null {
  let key = `${state.replicas} ${state.isr} ${state.elr} ${state.lastKnownElr} ${state.offlineReplicas}`
  for (const log of replicas) {
    const isPlain = log.kind === 'read' ? !isEmptyLog(log) && brokers.get(log.broker) === 'up' : log.shown === undefined
    if (!isPlain) return null
    key += ` ${log.broker}${log.kind}`
  }
  return key
}

/** Whether someone could be elected before any start; `evidence` null: its logs were not read. */
function electionOutlook(
  state: PartitionState,
  evidence: PartitionEvidence | null,
  context: Context,
): 'noneAlive' | 'onlyEmpty' | 'notRead' | 'somebody' {
  if (!state.replicas.some(acceptableAsLeader(state, context.brokers))) return 'noneAlive'
  if (evidence === null) return 'notRead'
  const eligible = eligibleLogs(evidence, { brokers: context.brokers, strategy: 'rank' })
  // Frozen, late or refused: what they hold is unknown.
  if (eligible.length === 0) return 'notRead'
  return eligible.every(isEmptyLog) ? 'onlyEmpty' : 'somebody'
}

/** As if no log had been reported: enough where no broker that answers may become leader. */
function unreadEvidence(state: PartitionState, { brokers }: Context, readAt: Date): PartitionEvidence {
  return {
    state,
    replicas: state.replicas.map((broker) => ({
      kind: 'notRead',
      broker,
      cause: brokers.get(broker) === 'fenced' ? 'fenced' : isCountedOn(brokers.get(broker)) ? 'connection' : 'down',
      reason: 'not asked for',
    })),
    readAt,
  }
}
