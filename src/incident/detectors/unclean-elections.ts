import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type Broker,
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { connectingWords, connectionTo } from '../../kafka/cluster/tool-connection.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { type LeaderEffect, passedOver } from '../../kafka/replication/return-effect.js'
import { sortedIds } from '../../lib/sorted-ids.js'
import { commandText } from '../../lib/text/command-text.js'
import { anyBroker, brokerList, count, counted } from '../../lib/text/wording.js'
import type { Alarm } from './alarm.js'
import type { PossiblyEmptiedLeaders } from './led-by-emptied.js'

/**
 * With this setting, the controller elects any live replica of an offline partition whenever a broker starts, and on a
 * timer (every 5 minutes by default). Measured on 4.4.0: test/real-brokers/twin/unclean-topics.test.ts.
 */
const SETTING = 'unclean.leader.election.enable'

type UncleanContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/**
 * Returns the replicas that may lose records if the controller holds an unclean election by itself. Example: broker 1
 * is down with 15 records, and broker 2 is up with 13. Kafka elects broker 2, so the result is [1]. Returns null if the
 * topic's setting is off or unknown, the winner comes from the ISR or ELR, or nothing can be lost.
 */
export function replicasAtRiskOfUncleanElection(
  effect: LeaderEffect,
  evidence: PartitionEvidence,
  { topicConfigs }: UncleanContext,
): readonly number[] | null {
  if (topicConfigs.get(evidence.state.topic)?.uncleanLeaderElection !== true) return null
  const { replicas } = evidence.state
  if (effect.kind === 'unknown') return replicas.length > 1 ? replicas : null
  if (effect.kind !== 'leads' || effect.by !== 'order') return null
  const { broker, holds, mayLose } = effect
  const risk = new Set(passedOver(effect, evidence))
  // If the winner's own log was not read, any other replica may hold more.
  if (holds === 'unknown') for (const id of replicas) risk.add(id)
  if (holds === 'less' || holds === 'nothing') for (const id of mayLose) risk.add(id)
  risk.delete(broker)
  return risk.size === 0 ? null : [...risk].sort((a, b) => a - b)
}

/**
 * Whether an unclean election of this partition cannot be ruled out: the topic's setting is unknown, the partition is
 * offline, and no running replica can be elected cleanly.
 */
export function mayElectUncleanlyByUnknownSetting(state: PartitionState, context: UncleanContext): boolean {
  return (
    (context.topicConfigs.get(state.topic)?.uncleanLeaderElection ?? null) === null &&
    hasNoCleanCandidate(state, context)
  )
}

function hasNoCleanCandidate(state: PartitionState, { brokers }: Pick<UncleanContext, 'brokers'>): boolean {
  if (state.leader !== null) return false
  return predictedWinner(state, state.replicas, acceptableAsLeader(state, brokers), 'touch').kind !== 'broker'
}

/**
 * Finds the partitions that may get an unclean election once the brokers in `stopped` stop, or when any broker starts.
 * Their topic allows unclean elections, they have several replicas, and they are either offline without a clean
 * candidate or have their whole ISR in `stopped`. The controller then elects any replica that is up, however short its
 * log, or else the first replica that starts.
 */
export function partitionsOpenToUncleanElection(
  stopped: ReadonlySet<number>,
  partitions: readonly PartitionState[],
  context: UncleanContext,
): PartitionState[] {
  const topics = new Set([...context.topicConfigs].flatMap(([name, one]) => (one.uncleanLeaderElection ? [name] : [])))
  if (topics.size === 0) return []
  return partitions.filter((state) => {
    if (!topics.has(state.topic) || state.replicas.length < 2) return false
    return state.leader === null ? hasNoCleanCandidate(state, context) : state.isr.every((id) => stopped.has(id))
  })
}

/**
 * Lists the topics in which an unclean election may follow if any broker starts, or if the operator stops the leaders
 * in `unsure` and their in-sync followers. Leaders that are in `unsure` only because their log is unread do not count.
 */
export function topicsOpenToUncleanElection(
  unsure: readonly PossiblyEmptiedLeaders[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  context: UncleanContext,
): string[] {
  const doubtful = unsure.filter(({ why }) => why !== 'unread')
  const names = new Set(doubtful.flatMap((one) => one.partitions.map(partitionName)))
  const inSync = names.size === 0 ? [] : partitions.filter((state) => names.has(partitionName(state)))
  const stopped = new Set([...doubtful.flatMap(({ brokers }) => brokers), ...inSync.flatMap(({ isr }) => isr)])
  return distinctTopicNames(partitionsOpenToUncleanElection(stopped, partitions, context))
}

/**
 * Whether a dedicated controller may elect a leader uncleanly although the brokers report the setting as off. The
 * partition must be offline, with no running replica that can be elected cleanly. Unless the topic or the cluster has a
 * dynamic value, the controller uses its own server.properties, which no broker reports.
 */
export function mayElectUncleanlyByControllerSetting(
  state: PartitionState,
  context: UncleanContext,
  { quorum, brokers }: Pick<ClusterSnapshot, 'quorum' | 'brokers'>,
): boolean {
  const separate = typeof quorum?.leader === 'number' && !brokers.some(({ id }) => id === quorum.leader)
  const config = context.topicConfigs.get(state.topic)
  if (!separate || config?.uncleanLeaderElection !== false || config.uncleanLeaderElectionOfBroker !== true)
    return false
  return mayElectUncleanlyByUnknownSetting(state, { ...context, topicConfigs: new Map() })
}

/** A partition that an unclean election may harm. */
export interface UncleanElectionRisk extends TopicPartition {
  /** The replica that would be elected, or all candidates if the winner is unknown. */
  readonly leaders: readonly number[]
  /** The replicas whose records may be lost. */
  readonly risk: readonly number[]
}

/** The brokers that other alarms ask to stop, and the partitions that Kafka may then elect uncleanly. */
export interface UncleanElectionsAfterStop {
  readonly stopped: ReadonlySet<number>
  readonly partitions: readonly TopicPartition[]
}

/** Combines all risks of unclean elections into one alarm, if any. `brokers` supplies an address for its commands. */
export function uncleanElectionAlarm(
  findings: readonly UncleanElectionRisk[],
  atStop: UncleanElectionsAfterStop,
  brokers: readonly Broker[],
): Alarm | null {
  const partitions = new Map(
    [...findings, ...atStop.partitions].map(({ topic, partition }) => [
      partitionName({ topic, partition }),
      { topic, partition },
    ]),
  )
  if (partitions.size === 0) return null
  const topics = distinctTopicNames([...partitions.values()])
  const where = (of: readonly TopicPartition[]) =>
    `${counted(distinctTopicNames(of).length, 'topic')} with ${counted(of.length, 'partition')}`
  const leaders = sortedIds(findings.flatMap((one) => one.leaders))
  const risk = sortedIds(findings.flatMap((one) => one.risk))
  const now =
    findings.length === 0
      ? []
      : [
          `${SETTING} is on for ${where(findings)} without a leader. Kafka elects ${anyBroker(leaders)} there when any broker starts, or when the controller's timer runs (unclean.leader.election.interval.ms, 5 minutes by default). Records that only ${anyBroker(risk)} holds are lost then.`,
        ]
  const stopped = brokerList([...atStop.stopped].sort((a, b) => a - b))
  const later =
    atStop.partitions.length === 0
      ? []
      : [
          `${SETTING} is on for ${where(atStop.partitions)} for which no other broker has all records once ${stopped} ${atStop.stopped.size === 1 ? 'is' : 'are'} stopped, as another ALARM says. Kafka then elects any replica that is up, or starts first, and the others lose what it lacks.`,
        ]
  const before = later.length === 0 ? 'Start no broker before that.' : 'Stop and start no broker before that.'
  const waiting = now.length === 0 ? '' : ' Waiting loses the same records.'
  return {
    code: 'uncleanElection',
    text: `${[...now, ...later].join(' ')} NOW switch it off for ${topicList(topics)}. ${before}${waiting}`,
    broker: null,
    partitions: [...partitions.values()].sort(byTopicPartition),
    commands: switchOffCommands(topics, brokers),
  }
}

function distinctTopicNames(partitions: readonly TopicPartition[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))].sort()
}

/** Maximum number of topics that each get their own command. With more topics, one shell loop handles all of them. */
const MAX_COMMANDS = 3

/** Builds the shell commands. Topic names need no quoting, as Kafka allows only letters, digits, ".", "_" and "-". */
function switchOffCommands(topics: readonly string[], brokers: readonly Broker[]): string[] {
  const line = (topic: string) =>
    `${configsCommand(brokers)} --alter --entity-type topics --entity-name ${topic} --add-config ${SETTING}=false`
  if (topics.length <= MAX_COMMANDS) return topics.map(line)
  return [`for topic in ${topics.join(' ')}; do ${line('"$topic"')}; done`]
}

/** A kafka-configs.sh command that connects to a running broker. The operator has to add any login settings. */
function configsCommand(brokers: readonly Broker[]): string {
  return commandText(['kafka-configs.sh', ...connectingWords(connectionTo(brokers))])
}

const MAX_NAMED_TOPICS = 5

function topicList(topics: readonly string[]): string {
  const more = topics.length - MAX_NAMED_TOPICS
  const names = topics.slice(0, MAX_NAMED_TOPICS).join(', ')
  return `${topics.length === 1 ? 'topic' : 'topics'} ${names}${more > 0 ? ` and ${count(more)} more` : ''}`
}
