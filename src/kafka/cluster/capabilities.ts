import { ALL_RPCS } from '../protocol/rpc/all.js'
import { ELR_FEATURE } from '../protocol/rpc/api-versions.js'
import { DescribeQuorum } from '../protocol/rpc/describe-quorum.js'
import { ElectLeaders } from '../protocol/rpc/elect-leaders.js'
import type { BrokerConnection } from '../protocol/transport/connection.js'
import { nullIfUnanswered } from '../protocol/transport/transport-error.js'
import type { ReplicaLogInfoState } from './answers.js'
import type { BrokerLink } from './broker-link.js'
import type { BrokerCapabilities, Capabilities } from './cluster.js'
import { readMetadata } from './read-metadata.js'
import { readClusterOperations } from './read-permissions.js'
import { DESIGNATED_VERSION } from './replica-log-info.js'
import type { ClusterSession } from './session.js'
import type { ClusterSnapshot } from './snapshot.js'

const METADATA_FEATURE = 'metadata.version'
/** Only brokers in ZooKeeper mode advertise LeaderAndIsr to clients (Kafka 3.9, the listeners of ApiMessageType). */
const LEADER_AND_ISR_KEY = 4

/**
 * What the brokers advertise. A broker that cannot be reached is left out: what it offers is not known.
 * @throws NoBrokerReachableError, TransportError
 */
export async function readCapabilities(session: ClusterSession): Promise<Capabilities> {
  const metadata = await session.metadata([])
  const [allowed, connected] = await Promise.all([
    mayElect(session),
    Promise.all(
      metadata.brokers.map(async ({ id }) => {
        const connection = await connect(session, id)
        return connection === null ? null : { id, connection }
      }),
    ),
  ])
  const reached = connected.filter((broker) => broker !== null)
  const states = await replicaLogInfoStates(
    session,
    reached.map(({ id }) => id),
  )
  const { apiKey } = session.replicaLogInfo
  const brokers = reached.map(({ id, connection }) =>
    capabilitiesOf(id, connection, states.get(id) ?? 'unknown', apiKey),
  )
  const features = reached.map(({ connection }) => connection.versions.features)
  const kraft = reached.some(
    ({ connection }) =>
      connection.versions.apis.has(DescribeQuorum.apiKey) || connection.versions.features.has(METADATA_FEATURE),
  )
  const zookeeper = reached.some(({ connection }) => connection.versions.apis.has(LEADER_AND_ISR_KEY))
  const mode = kraft ? 'kraft' : zookeeper ? 'zookeeper' : 'unknown'
  return {
    mode,
    brokers,
    method: methodOf(mode, brokers),
    mayElect: allowed,
    replicaLogInfoApiKey: apiKey,
    elr: features.some((levels) => (levels.get(ELR_FEATURE) ?? 0) > 0),
  }
}

/**
 * Whether the user has ALTER and DESCRIBE on the cluster, or null if that is not reported. ListPartitionReassignments
 * needs DESCRIBE. ALTER implies it, but an ACL can still deny it.
 */
async function mayElect(session: ClusterSession): Promise<boolean | null> {
  const { link } = await session.freshView()
  const allowed = await readClusterOperations(link, session.requestTimeoutMs)
  const needed = [allowed.get('ALTER'), allowed.get('DESCRIBE')]
  if (needed.includes(false)) return false
  return needed.includes(undefined) ? null : true
}

function methodOf(mode: Capabilities['mode'], brokers: readonly BrokerCapabilities[]): Capabilities['method'] {
  if (brokers.length > 0 && brokers.every((one) => one.designatedElection && one.replicaLogInfo)) return 'designated'
  // An unknown kind of controller may elect by other rules, so the operator has to name the method.
  return mode === 'unknown' ? null : 'reorder'
}

async function connect(session: ClusterSession, id: number): Promise<BrokerConnection | null> {
  return (await session.connections.link(id)?.connection(session.requestTimeoutMs).catch(nullIfUnanswered)) ?? null
}

/**
 * Tests GetReplicaLogInfo with one known partition on each broker that advertises it. Only a valid response proves
 * support.
 */
async function replicaLogInfoStates(
  session: ClusterSession,
  ids: readonly number[],
): Promise<ReadonlyMap<number, ReplicaLogInfoState>> {
  const { replicaLogInfo, connections, requestTimeoutMs } = session
  const states = new Map<number, ReplicaLogInfoState>()
  const links = new Map<number, BrokerLink>()
  for (const id of ids) {
    const link = connections.link(id)
    if (link === null) continue
    links.set(id, link)
    states.set(id, await replicaLogInfo.state(id, link, requestTimeoutMs).catch(() => 'unknown' as const))
  }
  const open = [...links].filter(([id]) => states.get(id) === 'unknown')
  if (open.length === 0) return states
  // session.metadata is avoided here: it would mark fenced brokers as down while other code is reading their state.
  const { link: anyLink } = await session.freshView()
  const { topics } = await readMetadata(anyLink, null, requestTimeoutMs)
  const known = topics.flatMap(({ partitions }) => partitions.filter(({ topicId }) => topicId !== null))
  await Promise.all(
    open.map(async ([id, link]) => {
      const found = known.find(({ replicas }) => replicas.includes(id)) ?? known[0]
      if (found === undefined || found.topicId === null) return
      const partition = { topic: found.topic, topicId: found.topicId, partition: found.partition }
      states.set(id, await replicaLogInfo.prove(id, link, partition, requestTimeoutMs))
    }),
  )
  return states
}

function capabilitiesOf(
  id: number,
  connection: BrokerConnection,
  state: ReplicaLogInfoState,
  replicaLogInfoApiKey: number | null,
): BrokerCapabilities {
  const { apis } = connection.versions
  const designatedElection = (apis.get(ElectLeaders.apiKey)?.max ?? 0) >= DESIGNATED_VERSION
  const named = ALL_RPCS.flatMap((rpc) => {
    // GetReplicaLogInfo has the configured API key, which counts only once the broker has proved its meaning.
    const own = rpc.name === 'GetReplicaLogInfo'
    const range =
      own && (state !== 'proven' || replicaLogInfoApiKey === null)
        ? undefined
        : apis.get(own ? (replicaLogInfoApiKey ?? rpc.apiKey) : rpc.apiKey)
    return range === undefined ? [] : [[rpc.name, [range.min, range.max]] as const]
  })
  return {
    id,
    designatedElection,
    replicaLogInfo: state === 'proven',
    replicaLogInfoState: state,
    apis: new Map(named),
  }
}

/** Whether reassignments can be listed. That needs an active controller, and the permissions for an election. */
export function reportsReassignments(
  { problems }: Pick<ClusterSnapshot, 'problems'>,
  { mayElect }: Pick<Capabilities, 'mayElect'>,
): boolean {
  return mayElect !== false && !problems.some(({ code }) => code === 'noQuorum')
}
