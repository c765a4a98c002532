import pLimit from 'p-limit'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import { counted } from '../../lib/text/wording.js'
import { errorName, isNotAllowed } from '../protocol/error-codes.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import type { SnapshotOptions } from './cluster.js'
import { hiddenTopicsProblem } from './hidden-topics.js'
import { PartitionMap } from './partition-map.js'
import { listedBrokers, PROBE_TIMEOUT_MS, readBrokers, unreachableBy } from './read-brokers.js'
import { readElr } from './read-elr.js'
import { readLogDirs } from './read-log-dirs.js'
import type { MetadataRead } from './read-metadata.js'
import type { QuorumRead } from './read-quorum.js'
import { readRefusals } from './read-refusals.js'
import { readTopicConfigs } from './read-topic-configs.js'
import { keepSame } from './same-reads.js'
import type { ClusterSession } from './session.js'
import {
  type Broker,
  type ClusterSnapshot,
  INTERNAL_TOPICS,
  type LogDir,
  type PartitionState,
  type ReadProblem,
  servedReplicas,
  type TopicConfig,
} from './snapshot.js'

/** Brokers that are asked for all their directories at once: each answer takes memory for every replica it names. */
const BROKERS_AT_ONCE = 8

/**
 * Reads the cluster as it is now. One dead broker makes one problem, never an empty snapshot.
 * @throws NoBrokerReachableError, TransportError (the one broker that was reached broke off), ClusterChangedError
 */
export async function readSnapshot(session: ClusterSession, options: SnapshotOptions): Promise<ClusterSnapshot> {
  const problems: ReadProblem[] = []
  // First: where a broker waits for a controller, nothing else that it is asked on that connection is answered.
  await session.quorum()
  const [metadata, listed] = await Promise.all([session.metadata(null), listedBrokers(session)])
  // Known by now: metadata asked for it, and again through another broker if the first one fell silent.
  const known = await session.quorum()
  const view = await session.freshView()
  if (options.quorum) problems.push(...quorumProblems(known, view.stale))
  const states = metadata.topics.flatMap((topic) => topic.partitions)
  for (const topic of metadata.topics) {
    if (topic.errorCode !== 0) problems.push(topicProblem(topic.name, topic.errorCode))
  }
  const [brokers, elr, configs] = await Promise.all([
    readBrokers(session, metadata, listed, states),
    options.elr ? readElr(view.link, metadata, session.requestTimeoutMs) : null,
    options.configs
      ? readConfigs(view.link, metadata, session.requestTimeoutMs, problems)
      : new Map<string, TopicConfig>(),
  ])
  if (elr !== null) problems.push(...elr.problems)
  const answered = new Map(brokers.map((broker) => [broker.id, broker]))
  const onDisk = { names: new Set<string>(), brokers: new Set<number>() }
  const offline = options.offlinePlacements === true && options.placements !== true ? offlineAmong(states) : null
  const placements = offline ?? options.placements === true
  const logDirs = options.logDirs ? await readAllLogDirs(session, answered, placements, problems, onDisk) : null
  const reported = { names: onDisk.names, complete: onDisk.brokers.size === answered.size }
  const [hidden, refused] = await Promise.all([
    hiddenTopicsProblem(view.link, metadata, reported, session.requestTimeoutMs),
    logDirs === null ? [] : readRefusals(session, states, logDirs, problems),
  ])
  if (hidden !== null) problems.push(hidden)
  for (const broker of answered.values()) {
    const problem = brokerProblem(broker)
    if (problem !== null) problems.push(problem)
  }
  const offListener = session.notOnListener
  const partitions: PartitionState[] = []
  await eachInSlices(
    states,
    sharedSlices,
    64,
    (state) => void partitions.push(servedReplicas(elr === null ? state : elr.withElr(state), offListener)),
  )
  return {
    clusterId: metadata.clusterId,
    simulated: metadata.clusterId.startsWith('SIMULATED'),
    controller: activeController(known, metadata.controller),
    readAt: new Date(),
    brokers: [...answered.values()].sort((a, b) => a.id - b.id),
    partitions: await keepSame(options.previous?.partitions ?? [], partitions),
    internalTopics: new Set([
      ...INTERNAL_TOPICS,
      ...metadata.topics.filter((topic) => topic.internal).map((topic) => topic.name),
    ]),
    ...(offline === null || logDirs === null
      ? { logDirs }
      : { logDirs: logDirs.map((dir) => ({ ...dir, replicas: null })), offlinePlacements: logDirs }),
    ...(refused.length === 0 ? {} : { refused }),
    topicConfigs: configs,
    quorum: options.quorum && known.kind === 'read' ? known.quorum : null,
    controllerHeardAt: session.controllerHeardAt,
    problems,
  }
}

function offlineAmong(states: readonly PartitionState[]): PartitionMap<true> {
  const offline = new PartitionMap<true>()
  for (const state of states) if (state.leader === null) offline.set(state, true)
  return offline
}

function activeController(read: QuorumRead, named: number | null): ClusterSnapshot['controller'] {
  switch (read.kind) {
    case 'read':
      return read.quorum.leader ?? 'none'
    case 'noQuorum':
      return 'none'
    case 'notAllowed':
      return null
    case 'notOffered':
      return named ?? 'none'
  }
}

function topicProblem(topic: string, errorCode: number): ReadProblem {
  return { code: 'unreadable', broker: null, text: `topic ${topic}: metadata gave error ${errorCode}` }
}

function brokerProblem({ id, state, host, error }: Broker): ReadProblem | null {
  const why = error === null ? '' : ` (${error})`
  if (state === 'down')
    return { code: 'brokerDown', broker: id, text: `broker ${id} is down: it does not answer${why}` }
  if (state !== 'unreachable') return null
  return host === null
    ? { code: 'notOnListener', broker: id, text: `broker ${id} is not down, but cannot be reached: ${error ?? ''}` }
    : { code: 'unreachable', broker: id, text: `broker ${id} is in the metadata, but does not answer${why}` }
}

/** `stale`: why the view may be old. */
function quorumProblems(read: QuorumRead, stale: string | null): ReadProblem[] {
  if (read.kind === 'noQuorum') {
    const text = `no controller quorum: nothing can be elected until a majority of the controllers is up (${read.text})`
    return [{ code: 'noQuorum', broker: null, text }]
  }
  if (stale === null) return []
  return [{ code: read.kind === 'notAllowed' ? 'permission' : 'staleView', broker: null, text: stale }]
}

/** Topics of which something is not as it should be: a partition without a leader, or with fewer in-sync replicas. */
function troubledTopics(metadata: MetadataRead): string[] {
  return metadata.topics
    .filter((topic) => topic.partitions.some((p) => p.leader === null || p.isr.length < p.replicas.length))
    .map((topic) => topic.name)
}

async function readConfigs(
  link: BrokerLink,
  metadata: MetadataRead,
  timeoutMs: number,
  problems: ReadProblem[],
): Promise<ReadonlyMap<string, TopicConfig>> {
  const topics = troubledTopics(metadata)
  if (topics.length === 0) return new Map()
  try {
    const { configs, errors } = await readTopicConfigs(link, topics, timeoutMs)
    for (const [code, count] of errors) {
      problems.push({
        code: isNotAllowed(code) ? 'permission' : 'unreadable',
        broker: null,
        text: `the configuration of ${counted(count, 'topic')} could not be read: ${errorName(code)} (needs DescribeConfigs on the topics)`,
      })
    }
    return configs
  } catch (error) {
    if (!(error instanceof TransportError)) throw error
    problems.push({ code: 'unreadable', broker: null, text: `topic configurations: ${error.message}` })
    return new Map()
  }
}

async function readAllLogDirs(
  session: ClusterSession,
  brokers: Map<number, Broker>,
  placements: boolean | PartitionMap<unknown>,
  problems: ReadProblem[],
  onDisk: { readonly names: Set<string>; readonly brokers: Set<number> },
): Promise<LogDir[]> {
  const limit = pLimit(BROKERS_AT_ONCE)
  // All at once, for that is small: a silent broker takes its whole deadline, and the others are not to wait behind it.
  const identities = new Map<number, ReturnType<ClusterSession['identity']>>()
  for (const { id, state } of brokers.values()) {
    const link = session.connections.link(id)
    if (!answers(state) || link === null) continue
    const identity = session.identity(id, link)
    identity.catch(() => {})
    identities.set(id, identity)
  }
  await Promise.allSettled(identities.values())
  const read = await Promise.all(
    [...brokers.values()].map((broker) =>
      limit(async (): Promise<LogDir[]> => {
        const link = session.connections.link(broker.id)
        if (!answers(broker.state) || link === null) return []
        if (session.timeIsUp) {
          const text = `broker ${broker.id}: its log directories were not asked for, reading has taken too long`
          problems.push({ code: 'unreadable', broker: broker.id, text })
          return []
        }
        try {
          const identity = await (identities.get(broker.id) ?? session.identity(broker.id, link))
          if (identity.kind === 'wrong') {
            problems.push({ code: 'wrongBroker', broker: broker.id, text: identity.text })
            brokers.set(broker.id, { ...broker, error: identity.text })
            return []
          }
          if (identity.kind === 'unconfirmed') {
            problems.push({ code: 'permission', broker: broker.id, text: identity.text })
          }
          const result = await readLogDirs(link, broker.id, null, placements, session.requestTimeoutMs)
          if (result.kind === 'read') {
            onDisk.brokers.add(broker.id)
            for (const topic of result.topics) onDisk.names.add(topic)
            return [...result.logDirs]
          }
          const text =
            result.kind === 'notAllowed'
              ? `broker ${broker.id}: log directories are hidden (needs Describe on the cluster)`
              : `broker ${broker.id}: ${result.text}`
          problems.push({ code: result.kind === 'notAllowed' ? 'permission' : 'unreadable', broker: broker.id, text })
          return []
        } catch (error) {
          if (!(error instanceof TransportError)) throw error
          brokers.set(broker.id, await stillThere(link, broker, error))
          problems.push({ code: 'unreadable', broker: broker.id, text: `broker ${broker.id}: ${error.message}` })
          return []
        }
      }),
    ),
  )
  return read.flat()
}

function answers(state: Broker['state']): boolean {
  return state === 'up' || state === 'fenced'
}

/** A disk that hangs holds back just this answer; a broker that died, or was frozen, since it was connected to accepts no connection any more. */
async function stillThere(link: BrokerLink, broker: Broker, failure: TransportError): Promise<Broker> {
  const asBefore = { ...broker, error: failure.message }
  if (broker.state !== 'up' || (failure.failure !== 'timeout' && failure.failure !== 'connection')) return asBefore
  try {
    await link.connection(PROBE_TIMEOUT_MS)
    return asBefore
  } catch (error) {
    return unreachableBy(broker, error)
  }
}
