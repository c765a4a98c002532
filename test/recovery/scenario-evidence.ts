import { readdirSync, readFileSync } from 'node:fs'
import type {
  EpochCoverage,
  EpochStart,
  LastWrittenEpoch,
  NotReadCause,
  PartitionEvidence,
  ReplicaLog,
  ReplicaNotRead,
  ReplicaRead,
} from '../../src/kafka/cluster/replica-log.js'
import type { BrokerState, PartitionState, TopicConfig } from '../../src/kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../src/kafka/replication/planning-context.js'

/** Scenario files turned into what a right reader of that cluster would hand to recovery/. */

interface ScenarioLog {
  readonly logDir: string
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly epochs: readonly (readonly [number, number])[]
  readonly highWatermark?: number
}
interface Scenario {
  readonly clusterId: string
  readonly brokers: readonly { id: number; state: BrokerState; failedLogDirs?: readonly string[] }[]
  readonly topics: readonly {
    name: string
    config: Readonly<Record<string, string>>
    partitions: readonly {
      partition: number
      assignment: readonly number[]
      leader: number
      leaderEpoch: number
      isr: readonly number[]
      elr: readonly number[]
      lastKnownElr: readonly number[]
      logs: Readonly<Record<string, ScenarioLog>>
    }[]
  }[]
}

export interface Expected {
  readonly topic: string
  readonly partition: number
  readonly order: readonly number[]
  readonly designatedLeader: number | null
  readonly left: readonly string[]
  readonly blockedBy: number | null
  readonly kafkaWouldElect: number | null
  readonly loss: Readonly<Record<string, number>>
  readonly lossAtLeast: number | null
  /** From the logs alone. */
  readonly lossKnown: number | null
  /** An assessment sees that, and so does not know the loss. */
  readonly isLastLeaderEmptied?: true
  readonly committedAtLeast: number | null
  readonly method: string | null
}

export interface ScenarioCase {
  readonly name: string
  readonly clusterId: string
  readonly evidences: readonly PartitionEvidence[]
  readonly expected: readonly Expected[]
  readonly context: PlanningContext
}

const FOLDER = new URL('../cases/scenarios/', import.meta.url)

export function scenarioNames(): string[] {
  return readdirSync(FOLDER)
    .filter((file) => file.endsWith('.json') && !file.endsWith('.expected.json'))
    .map((file) => file.replace(/\.json$/, ''))
    .sort()
}

export function scenarioCase(name: string): ScenarioCase {
  const read = (file: string): unknown => JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8'))
  const scenario = read(`${name}.json`) as Scenario
  const brokers = new Map(scenario.brokers.map(({ id, state }) => [id, state]))
  return {
    name,
    clusterId: scenario.clusterId,
    evidences: scenario.topics.flatMap((topic) =>
      topic.partitions.map((partition) => evidenceOf(scenario, topic.name, partition)),
    ),
    expected: read(`${name}.expected.json`) as Expected[],
    context: planningContext(brokers),
  }
}

export function planningContext(
  brokers: ReadonlyMap<number, BrokerState>,
  differing: Partial<PlanningContext> = {},
): PlanningContext {
  return {
    elections: 'stock',
    strategy: 'rank',
    brokers,
    accepted: new Set(),
    reassigning: new Set(),
    topicConfigs: new Map<string, TopicConfig>(),
    internalTopics: new Set(),
    emptyBrokers: new Set(),
    ...differing,
  }
}

function evidenceOf(
  scenario: Scenario,
  topic: string,
  partition: Scenario['topics'][number]['partitions'][number],
): PartitionEvidence {
  const cannotServe = new Map<number, NotReadCause>()
  for (const { id, state, failedLogDirs } of scenario.brokers) {
    const log = partition.logs[id]
    if (state === 'unreachable') cannotServe.set(id, 'connection')
    else if (state !== 'up') cannotServe.set(id, state)
    else if (log && failedLogDirs?.includes(log.logDir)) cannotServe.set(id, 'offlineLogDir')
  }
  const replicas = partition.assignment.map((broker): ReplicaRead => {
    const cause = cannotServe.get(broker)
    const log = partition.logs[broker]!
    if (cause === undefined) return replicaLog(broker, log)
    // It answers, and the controller does not count on it.
    const read = notRead(broker, cause)
    return cause === 'fenced' ? { ...read, shown: replicaLog(broker, log) } : read
  })
  const state: PartitionState = {
    topic,
    topicId: null,
    partition: partition.partition,
    leader: partition.leader === -1 ? null : partition.leader,
    leaderEpoch: partition.leaderEpoch,
    replicas: partition.assignment,
    isr: partition.isr,
    elr: partition.elr,
    lastKnownElr: partition.lastKnownElr,
    offlineReplicas: partition.assignment.filter((broker) => cannotServe.has(broker)),
  }
  return { state, replicas, readAt: new Date(0) }
}

export function notRead(broker: number, cause: NotReadCause): ReplicaNotRead {
  return { kind: 'notRead', broker, cause, reason: `broker ${broker}: ${cause}` }
}

export function replicaLog(
  broker: number,
  log: Pick<ScenarioLog, 'logStartOffset' | 'logEndOffset' | 'epochs' | 'highWatermark'>,
): ReplicaLog {
  const epochs: EpochStart[] = log.epochs
    .filter(([, startOffset]) => startOffset < log.logEndOffset)
    .map(([epoch, startOffset]) => ({ epoch, startOffset }))
  return {
    kind: 'read',
    broker,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    lastWrittenEpoch: lastWritten(log.logEndOffset > log.logStartOffset, epochs.at(-1)),
    epochs,
    epochCoverage: coverage(log, epochs[0]),
    highWatermark: log.highWatermark ?? log.logEndOffset,
    sizeBytes: null,
    logDir: null,
  }
}

function coverage(
  { logStartOffset, logEndOffset }: Pick<ScenarioLog, 'logStartOffset' | 'logEndOffset'>,
  first: EpochStart | undefined,
): EpochCoverage {
  if (logEndOffset <= logStartOffset) return 'whole'
  if (first === undefined) return 'none'
  return first.startOffset > logStartOffset ? 'partial' : 'whole'
}

function lastWritten(hasRecords: boolean, last: EpochStart | undefined): LastWrittenEpoch {
  if (!hasRecords) return { kind: 'none' }
  return last === undefined ? { kind: 'unknown' } : { kind: 'epoch', epoch: last.epoch }
}
