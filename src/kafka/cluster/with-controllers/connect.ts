import type { AclOperation, AllowedOperations, Permissions, RefreshedSnapshot } from '../answers.js'
import type { Capabilities, Cluster, PartitionsRead, PendingMove, SnapshotOptions } from '../cluster.js'
import { type ConnectedCluster, clusterOf, type FoundCluster, recordsOf } from '../connect.js'
import type { Controllers, ControllersRead } from '../controllers/reader/controllers.js'
import { pickPartitions } from '../read-partitions.js'
import { operationsOf } from '../read-permissions.js'
import type { ClusterRecords } from '../records.js'
import { keepSame } from '../same-reads.js'
import { ClusterSession, type SessionOptions } from '../session.js'
import {
  type ClusterSnapshot,
  fromControllersText,
  groupByTopic,
  INTERNAL_TOPICS,
  partitionName,
  type ReadProblem,
  type TopicConfig,
  type TopicPartition,
} from '../snapshot.js'
import { ControllerReads, type ControllersAnswer, troubleOf } from './controller-reads.js'
import { askFoundControllers } from './found-controllers.js'
import { fromDisksText, type ReadElections, type ReadNodes } from './from-hosts.js'
import { withRegisteredAddresses } from './registered-address.js'
import { type HasDisputedCopy, type Outage, Sources } from './sources.js'

/**
 * Connects to a cluster that can be read even while no broker answers: through the KRaft controllers that the operator
 * has named, or from the metadata logs on the nodes' hosts. `brokers` may have no bootstrap server.
 * @throws NoBrokerReachableError if neither a broker nor the metadata log answers, MixedClustersError
 */
export async function connectWithControllers(
  brokers: SessionOptions,
  controllers: SessionOptions | null,
  readNodes: ReadNodes | null = null,
  readElections: ReadElections | null = null,
  hasDisputedCopy?: HasDisputedCopy,
): Promise<ConnectedCluster> {
  const session = new ClusterSession(brokers)
  const reads = controllers && new ControllerReads(controllers)
  const sources = new Sources(reads, readNodes, readElections, hasDisputedCopy)
  const records = recordsOf(session)
  const cluster = decorated(session, records, sources, reads?.controllers ?? null)
  // The metadata log is fetched while the brokers are being connected.
  void reads?.read()
  const fromBrokers = async (): Promise<FoundCluster> => {
    await sources.besideBrokers(session)
    return { id: await session.clusterId(), source: 'network', otherPorts: null }
  }
  const found = await sources.either(session, fromBrokers, foundIn).catch(async (error: unknown) => {
    await cluster.close()
    throw error
  })
  return {
    ...cluster,
    found,
    within: (timeMs) => decorated(session.within(timeMs), records, sources, reads?.controllers ?? null),
  }
}

function foundIn({ clusterId, read, image, isConfirmed }: Outage): FoundCluster {
  const ports = image.brokers.flatMap(({ listeners }) => listeners.map(({ port }) => port))
  return { id: clusterId, source: 'nodes' in read ? 'disks' : 'network', otherPorts: isConfirmed ? null : ports }
}

/**
 * Wraps the brokers' `Cluster`, so that the controllers answer while no broker does. The methods that are not
 * overridden here need a broker, and fail without one.
 */
function decorated(
  session: ClusterSession,
  records: ClusterRecords,
  sources: Sources,
  controllers: Controllers | null,
): Cluster {
  const brokers = clusterOf(session, records)
  const either = <T>(fromBrokers: () => Promise<T>, fromControllers: (outage: Outage) => T | Promise<T>): Promise<T> =>
    sources.either(session, fromBrokers, fromControllers)
  // The controllers are asked after the brokers. Older facts would miss a broker that has just returned emptied.
  const beside = (): Promise<ControllersAnswer | null> => sources.besideBrokers(session)
  const withNodes = (
    { nodes: _, ...read }: ClusterSnapshot,
    answer: ControllersAnswer | null,
  ): Promise<ClusterSnapshot> => sources.withQuorumChecked(session, read, confirmed(answer))
  const snapshot: Cluster['snapshot'] = (options) => {
    sources.renew(session)
    return either(
      async () => {
        const [read, answer] = [await brokers.snapshot(options), await beside()]
        return sources.withElections(await withNodes(withFacts(read, answer), answer))
      },
      (outage) => snapshotOf(outage, options),
    )
  }
  const askControllers = <T>(outage: Outage, ask: (controllers: Controllers) => Promise<T>): Promise<T> =>
    controllers === null ? askFoundControllers(session.options, outage, ask) : ask(controllers)

  return {
    ...brokers,
    snapshot,
    async refresh(previous): Promise<RefreshedSnapshot> {
      const whole = { logDirs: previous.logDirs !== null, elr: true, configs: true, quorum: true, previous }
      if (fromControllersText(previous) !== null) return { snapshot: await snapshot(whole), fullReadNeeded: false }
      sources.renew(session)
      return either(
        async () => {
          const [read, answer] = [await brokers.refresh(previous), await beside()]
          const refreshed = refreshedWith(read, answer)
          return { ...refreshed, snapshot: await withNodes(refreshed.snapshot, answer) }
        },
        async (outage) => ({ snapshot: await snapshotOf(outage, whole), fullReadNeeded: false }),
      )
    },
    readPartitions: (partitions, options) =>
      either(
        () => brokers.readPartitions(partitions, options),
        (outage) => partitionsOf(outage, partitions),
      ),
    pendingMoves: (partitions) =>
      either(
        () => brokers.pendingMoves(partitions),
        (outage) => movesOf(outage, partitions),
      ),
    capabilities: () => either(brokers.capabilities, (outage) => capabilitiesOf(outage, session.options)),
    permissions: (topics) =>
      either(
        async () => withPermissions(await brokers.permissions(topics), await beside()),
        ({ read }) => withPermissions({ cluster: new Map(), topics: new Map(), everyTopic: new Map() }, read),
      ),
    topicConfigs: (topics) =>
      either(
        async () => withOwnUnclean(await brokers.topicConfigs(topics), confirmed(await beside())),
        ({ image }) => only(image.topicConfigs, topics),
      ),
    uncleanOverrides: (topics) =>
      either(
        () => brokers.uncleanOverrides(topics),
        (outage) => askControllers(outage, (asked) => asked.uncleanOverrides(topics)),
      ),
    alterUncleanOverrides: (values, timeoutMs) =>
      either(
        () => brokers.alterUncleanOverrides(values, timeoutMs),
        (outage) => askControllers(outage, (asked) => asked.alterUncleanOverrides(values, timeoutMs)),
      ),
    refuseMixedClusters: () => either(brokers.refuseMixedClusters, () => undefined),
    async close(): Promise<void> {
      await Promise.all([brokers.close(), controllers?.close()])
    },
  }
}

/**
 * Adds the controllers' facts to a refresh. A refresh keeps the topics' settings, so a change of the controllers'
 * default for unclean election requires a full read.
 */
function refreshedWith(
  { snapshot, fullReadNeeded }: RefreshedSnapshot,
  answer: ControllersAnswer | null,
): RefreshedSnapshot {
  const unclean = ({ controllers }: ClusterSnapshot): boolean | null => controllers?.uncleanLeaderElection ?? null
  const now = withFacts(snapshot, answer)
  return { snapshot: now, fullReadNeeded: fullReadNeeded || unclean(now) !== unclean(snapshot) }
}

function partitionsOf({ clusterId, image }: Outage, wanted: readonly TopicPartition[]): PartitionsRead {
  const topics = [...groupByTopic(image.partitions)].map(
    ([name, partitions]) => [name, { name, errorCode: 0, partitions }] as const,
  )
  const brokersUp = new Set(image.brokers.flatMap(({ id, fenced }) => (fenced ? [] : [id])))
  return { ...pickPartitions(groupByTopic(wanted), new Map(topics), new Set()), brokersUp, clusterId }
}

function movesOf({ image }: Outage, partitions: readonly TopicPartition[]): ReadonlyMap<string, PendingMove> {
  return only(image.pendingMoves, partitions.map(partitionName))
}

function capabilitiesOf({ image }: Outage, { replicaLogInfoApiKey }: SessionOptions): Capabilities {
  return { mode: 'kraft', brokers: [], replicaLogInfoApiKey, method: 'reorder', mayElect: null, elr: image.elr }
}

function withPermissions(permissions: Permissions, answer: ControllersAnswer | null): Permissions {
  if (answer === null) return permissions
  return { ...permissions, controllers: typeof answer === 'string' ? new Map() : allowedBy(answer) }
}

/**
 * The operations that the controller login may perform. A controller reports them only to a login with Alter. For any
 * other login, they are inferred from which reads succeeded.
 */
function allowedBy({ authorizedOperations, problems, image, quorum, facts }: ControllersRead): AllowedOperations {
  if (authorizedOperations !== null) return operationsOf(authorizedOperations)
  if (!problems.some(({ code }) => code === 'permission')) return new Map()
  const isComplete = problems.every(({ code }) => code === 'permission')
  const read = [
    ['CLUSTER_ACTION', image !== null],
    ['DESCRIBE', quorum !== null],
    ['DESCRIBE_CONFIGS', facts.uncleanLeaderElection !== null],
  ] as const
  // Without Describe the controllers' ids are unknown, so their settings were not asked for.
  const known = read.filter(
    ([operation, isRead]) => isRead || (isComplete && (operation !== 'DESCRIBE_CONFIGS' || quorum !== null)),
  )
  return new Map<AclOperation, boolean>([['ALTER', false], ...known])
}

function only<Value>(all: ReadonlyMap<string, Value>, keys: readonly string[]): ReadonlyMap<string, Value> {
  const wanted = new Set(keys)
  return new Map([...all].filter(([key]) => wanted.has(key)))
}

/** The brokers' snapshot with what the controllers add. Facts and problems of an earlier answer are dropped. */
export function withFacts(snapshot: ClusterSnapshot, answer: ControllersAnswer | null): ClusterSnapshot {
  if (answer === null) return snapshot
  const { controllers: _earlier, ...rest } = snapshot
  const read = confirmed(answer)
  return {
    ...rest,
    brokers: withRegisteredAddresses(snapshot.brokers, read?.image?.brokers ?? []),
    ...(read && { controllers: read.facts }),
    ...(read?.uncleanElections && { uncleanElections: read.uncleanElections }),
    topicConfigs: withOwnUnclean(snapshot.topicConfigs, read),
    problems: [...snapshot.problems.filter(({ code }) => code !== 'controllers'), ...problemsOf(troubleOf(answer))],
  }
}

/** The controllers' read, if their cluster id is confirmed. Otherwise their facts may be those of another cluster. */
function confirmed(answer: ControllersAnswer | null): ControllersRead | null {
  return answer === null || typeof answer === 'string' || answer.clusterId === null ? null : answer
}

/**
 * Replaces a broker's view of unclean.leader.election.enable with that of the controllers, which hold the elections. A
 * topic without an override follows the controllers' default, not the broker's. A dynamic value for one controller
 * overrides even the cluster's default, and only the metadata log shows it.
 */
export function withOwnUnclean(
  configs: ReadonlyMap<string, TopicConfig>,
  read: ControllersRead | null,
): ReadonlyMap<string, TopicConfig> {
  if (read === null) return configs
  const replaced = [...configs].flatMap(([topic, { uncleanLeaderElectionOfBroker, ...config }]) => {
    const inLog = read.image?.topicConfigs.get(topic)?.uncleanLeaderElection ?? null
    const uncleanLeaderElection = uncleanLeaderElectionOfBroker ? read.facts.uncleanLeaderElection : inLog
    const isSame = !uncleanLeaderElectionOfBroker && uncleanLeaderElection === config.uncleanLeaderElection
    return uncleanLeaderElection === null || isSame ? [] : [[topic, { ...config, uncleanLeaderElection }] as const]
  })
  return replaced.length === 0 ? configs : new Map<string, TopicConfig>([...configs, ...replaced])
}

/**
 * The advice for controllers that know no broker. They may have been formatted again with a new cluster id. The brokers
 * then never register, so no recovery step can name them.
 */
const NO_BROKER =
  'The controllers know no broker. If they were formatted again, bring the old controllers back before any broker starts. Do not edit a cluster id or format a disk; inspect --broker ID compares the ids.'

/** The cluster as the metadata log describes it. */
export async function snapshotOf(
  { clusterId, read, image, brokers, isConfirmed }: Outage,
  { logDirs, previous }: Pick<SnapshotOptions, 'logDirs' | 'previous'>,
): Promise<ClusterSnapshot> {
  const what = brokers.every(({ state }) => state === 'down') ? 'Every broker is down' : 'No broker answers'
  const source = 'nodes' in read ? fromDisksText(read.nodes) : `${what}. This state comes from the controllers.`
  const text = brokers.length === 0 && !('nodes' in read) ? NO_BROKER : source
  const doubt = `no broker of cluster ${clusterId} has registered the bootstrap servers' addresses, so no other is tried: check the cluster id, or name only the controllers`
  const readAt = new Date()
  return {
    clusterId,
    simulated: clusterId.startsWith('SIMULATED'),
    controller: read.active,
    readAt,
    brokers,
    partitions: await keepSame(previous?.partitions ?? [], image.partitions),
    internalTopics: INTERNAL_TOPICS,
    logDirs: logDirs ? [] : null,
    topicConfigs: image.topicConfigs,
    quorum: read.quorum,
    ...('nodes' in read ? { nodes: read.nodes } : { controllerHeardAt: readAt }),
    ...('nodes' in read && read.quorum === null && { usesZookeeper: true }),
    controllers: read.facts,
    problems: [
      { code: 'fromControllers', broker: null, text },
      ...('nodes' in read ? read.problems : problemsOf(troubleOf(read))),
      ...problemsOf(isConfirmed ? null : doubt),
    ],
  }
}

function problemsOf(text: string | null): ReadProblem[] {
  return text === null ? [] : [{ code: 'controllers', broker: null, text }]
}
