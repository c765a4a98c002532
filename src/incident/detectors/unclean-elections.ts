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
import { commandText } from '../../lib/text/command-text.js'
import { anyBroker, brokerList, count, counted } from '../../lib/text/wording.js'
import type { Alarm } from './alarm.js'
import type { UnsureLeaders } from './led-by-emptied.js'

/**
 * Topics with unclean.leader.election.enable: the controller elects any live replica of a partition without a leader, whenever a broker starts, and
 * by a timer (unclean.leader.election.interval.ms, default 300000). Measured on 4.4.0: test/kafka/twin/unclean-topics.test.ts.
 */
const SETTING = 'unclean.leader.election.enable'

type UncleanContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/**
 * Which replicas may hold records that an unclean election of the controller's own making would lose, by id. Null: the topic allows none, a role
 * decides instead, or nothing can be lost.
 */
export function uncleanRisk(
  effect: LeaderEffect,
  evidence: PartitionEvidence,
  { topicConfigs }: UncleanContext,
): readonly number[] | null {
  if (topicConfigs.get(evidence.state.topic)?.uncleanLeaderElection !== true) return null
  const { replicas } = evidence.state
  if (effect.kind === 'unknown') return replicas.length > 1 ? replicas : null
  if (effect.kind !== 'leads' || effect.by !== 'order') return null
  const { broker, holds, mayLose } = effect
  // What it holds itself was not read: any other may hold more.
  const compared = holds === 'unknown' ? replicas : holds === 'less' || holds === 'nothing' ? mayLose : []
  const risk = new Set([...passedOver(effect, evidence), ...compared])
  risk.delete(broker)
  return risk.size === 0 ? null : [...risk].sort((a, b) => a - b)
}

/** Whether the topic allows unclean elections is unknown, and if it does, the controller elects the next replica that is up, without a role. */
export function uncleanUnknown(state: PartitionState, context: UncleanContext): boolean {
  return (
    (context.topicConfigs.get(state.topic)?.uncleanLeaderElection ?? null) === null && noRoleDecides(state, context)
  )
}

function noRoleDecides(state: PartitionState, { brokers }: Pick<UncleanContext, 'brokers'>): boolean {
  if (state.leader !== null) return false
  return predictedWinner(state, state.replicas, acceptableAsLeader(state, brokers), 'touch').kind !== 'broker'
}

/**
 * Partitions of topics that allow unclean elections, which may get one when these brokers stop, and when any starts: those without a leader, and those
 * in which no other is in sync. The controller elects any replica that is up then, however little it has, and else the first that starts.
 */
export function maybeElectedUncleanly(
  stopped: ReadonlySet<number>,
  partitions: readonly PartitionState[],
  context: UncleanContext,
): PartitionState[] {
  const topics = new Set([...context.topicConfigs].flatMap(([name, one]) => (one.uncleanLeaderElection ? [name] : [])))
  if (topics.size === 0) return []
  return partitions.filter((state) => {
    if (!topics.has(state.topic) || state.replicas.length < 2) return false
    return state.leader === null ? noRoleDecides(state, context) : state.isr.every((id) => stopped.has(id))
  })
}

/** Topics in which that may happen by what is advised though there is no alarm, by name: starts, and the stops that a note speaks of. */
export function uncleanTopics(
  unsure: readonly UnsureLeaders[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  context: UncleanContext,
): string[] {
  const doubtful = unsure.filter(({ why }) => why !== 'unread')
  const names = new Set(doubtful.flatMap((one) => one.partitions.map(partitionName)))
  const inSync = names.size === 0 ? [] : partitions.filter((state) => names.has(partitionName(state)))
  const stopped = new Set([...doubtful.flatMap(({ brokers }) => brokers), ...inSync.flatMap(({ isr }) => isr)])
  return topicsOf(maybeElectedUncleanly(stopped, partitions, context))
}

/**
 * Whether the controllers allow them is unknown, though the brokers do not: the setting is not made for the topic or the cluster, and controllers that are
 * no brokers go by their own server.properties, which no broker shows.
 */
export function uncleanByController(
  state: PartitionState,
  context: UncleanContext,
  { quorum, brokers }: Pick<ClusterSnapshot, 'quorum' | 'brokers'>,
): boolean {
  const separate = quorum !== null && quorum.leader !== null && !brokers.some(({ id }) => id === quorum.leader)
  const config = context.topicConfigs.get(state.topic)
  if (!separate || config?.uncleanLeaderElection !== false || config.uncleanLeaderElectionOfBroker !== true)
    return false
  return uncleanUnknown(state, { ...context, topicConfigs: new Map() })
}

/** A partition with what an unclean election would make of it. */
export interface UncleanFinding extends TopicPartition {
  /** Which replica would lead; several: one of them. */
  readonly leaders: readonly number[]
  /** Whose records may be lost. */
  readonly risk: readonly number[]
}

/** `atStop`: what the stops that other alarms ask for have elected uncleanly (maybeElectedUncleanly). */
export interface UncleanOnStop {
  readonly stopped: ReadonlySet<number>
  readonly partitions: readonly TopicPartition[]
}

/** All of them as one alarm; null: there is none. `brokers`: for an address in the commands. */
export function uncleanAlarm(
  findings: readonly UncleanFinding[],
  atStop: UncleanOnStop,
  brokers: readonly Broker[],
): Alarm | null {
  const partitions = new Map(
    [...findings, ...atStop.partitions].map(({ topic, partition }) => [
      partitionName({ topic, partition }),
      { topic, partition },
    ]),
  )
  if (partitions.size === 0) return null
  const topics = topicsOf([...partitions.values()])
  const where = (of: readonly TopicPartition[]) =>
    `${counted(topicsOf(of).length, 'topic')} with ${counted(of.length, 'partition')}`
  const leaders = distinct(findings.flatMap((one) => one.leaders))
  const risk = distinct(findings.flatMap((one) => one.risk))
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

/** By name. */
export function topicsOf(partitions: readonly TopicPartition[]): string[] {
  return [...new Set(partitions.map(({ topic }) => topic))].sort()
}

/** Before any start, where no alarm says so. One line each; none where they are off. */
export function uncleanTopicsLines(topics: readonly string[], brokers: readonly Broker[]): string[] {
  if (topics.length === 0) return []
  return [
    `${SETTING} is on for ${topicList(topics)}: Kafka elects whichever replica is up first there, and the others lose what it lacks. Switch it off before you start or stop any broker:`,
    ...switchOffCommands(topics, brokers).map((command) => `  ${command}`),
  ]
}

/** Up to so many topics have a line each. */
const LINES = 3

/** Whole lines for a shell. Topic names need no quotes: they are made of letters, digits, dots, underscores and dashes. */
function switchOffCommands(topics: readonly string[], brokers: readonly Broker[]): string[] {
  const line = (topic: string) =>
    `${configsCommand(brokers)} --alter --entity-type topics --entity-name ${topic} --add-config ${SETTING}=false`
  if (topics.length <= LINES) return topics.map(line)
  return [`for topic in ${topics.join(' ')}; do ${line('"$topic"')}; done`]
}

/** Connected to a broker that is up. A login is not known here: its file has to be added. */
function configsCommand(brokers: readonly Broker[]): string {
  return commandText(['kafka-configs.sh', ...connectingWords(connectionTo(brokers))])
}

const NAMED = 5

function topicList(topics: readonly string[]): string {
  const more = topics.length - NAMED
  const names = topics.slice(0, NAMED).join(', ')
  return `${topics.length === 1 ? 'topic' : 'topics'} ${names}${more > 0 ? ` and ${count(more)} more` : ''}`
}

function distinct(ids: readonly number[]): number[] {
  return [...new Set(ids)].sort((a, b) => a - b)
}
