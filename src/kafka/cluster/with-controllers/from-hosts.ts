import { brokerList } from '../../../lib/text/wording.js'
import type { BrokerAddress } from '../../protocol/transport/address.js'
import type { UncleanElection } from '../controllers/facts.js'
import type { ControllersRead } from '../controllers/reader/controllers.js'
import type { MetadataImage } from '../controllers/replay/image.js'
import { ReplayedConfigs } from '../controllers/replay/replayed-configs.js'
import { brokersToFence, hasMajorityRunning, isRunning, majorityOf, type NodeOnHost } from '../nodes.js'
import { type ClusterSnapshot, type Quorum, type ReadProblem, withoutLeader } from '../snapshot.js'

/** Where the controllers listen, according to a voter's settings. */
export interface ControllerListener {
  readonly addresses: readonly BrokerAddress[]
  /** The security protocol, such as SASL_SSL. */
  readonly protocol: string
}

/** A cluster as the disks of its nodes show it. */
export interface NodesRead {
  readonly clusterId: string
  /** Sorted by id. */
  readonly nodes: readonly NodeOnHost[]
  /** The replay of the best metadata log. Null if no voter has a complete log that this program can read. */
  readonly image: MetadataImage | null
  /** The voters' default for unclean.leader.election.enable. Null if unknown. */
  readonly uncleanLeaderElection: boolean | null
  /** Absent in ZooKeeper mode. */
  readonly listener?: ControllerListener | undefined
  /** The brokers as their settings describe them. Present only in ZooKeeper mode. */
  readonly zookeeperBrokers?: MetadataImage['brokers']
  /** Finds the voters whose metadata logs have since grown beyond the best one of this reading. Absent in ZooKeeper mode. */
  readonly appendingVoters?: (() => Promise<number[]>) | undefined
}

/** A hint at where a node may be. Either its id or its host may be unknown, and is then null. */
export interface Lead {
  readonly id: number | null
  readonly host: string | null
}

/** Reads a cluster on its hosts. Resolves to a string with the reason if no cluster was found. */
export type ReadNodes = (leads: readonly Lead[]) => Promise<NodesRead | string>

/** Reads a running cluster's unclean elections from the metadata log on a broker's host. Null if no host answered. */
export type ReadElections = (snapshot: ClusterSnapshot) => Promise<readonly UncleanElection[] | null>

/** The controllers' answer, reconstructed from the nodes' disks. */
export interface ReadOnDisks extends ControllersRead, Pick<NodesRead, 'nodes' | 'listener' | 'appendingVoters'> {}

/** Builds the controllers' answer from the disks. Returns a string with the reason if the disks cannot stand in. */
export function readOnDisks({
  clusterId,
  nodes,
  image,
  uncleanLeaderElection,
  listener,
  zookeeperBrokers,
  appendingVoters,
}: NodesRead): ReadOnDisks | string {
  if (zookeeperBrokers !== undefined)
    return {
      clusterId,
      nodes,
      active: null,
      quorum: null,
      authorizedOperations: null,
      image: { ...NO_TOPICS, brokers: zookeeperBrokers },
      facts: { uncleanLeaderElection, history: null },
      problems: [
        {
          code: 'noMetadata',
          broker: null,
          text: 'in ZooKeeper mode, the partitions are not known until a broker runs',
        },
      ],
    }
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const hasMajority = hasMajorityRunning(nodes)
  if (image === null && hasMajority && nodes.length > 1)
    return 'the metadata log on the disks cannot be read; if the controllers run, name them with --bootstrap-controller'
  const text = hasUnreadControllers(nodes)
    ? `no controller quorum is known to run, and the host of ${brokerList(unreadAmong(voters), 'controller')} cannot be read`
    : `the controller quorum is down: ${voters.filter(isRunning).length} of its ${voters.length} voters run`
  // A single node forms its own quorum when it starts.
  const problems: ReadProblem[] = hasMajority || nodes.length === 1 ? [] : [{ code: 'noQuorum', broker: null, text }]
  const votes = voters.map(({ id, log, process }) => ({
    id,
    logEndOffset: log?.offset ?? null,
    caughtUp: process === 'controller' || process === 'serving',
  }))
  const highWatermark = voters.find(({ isCurrent }) => isCurrent)?.log?.offset ?? 0
  return {
    clusterId,
    nodes,
    listener,
    appendingVoters,
    active: null,
    quorum: { leader: hasMajority ? 'unknown' : null, highWatermark, voters: votes, observers: new Map() },
    authorizedOperations: null,
    image: withEachBroker(image === null ? NO_TOPICS : asFirstStartFindsIt(image, nodes), nodes),
    facts: { uncleanLeaderElection, history: image?.history ?? null },
    problems: image === null ? [...problems, { code: 'noMetadata', broker: null, text: NO_METADATA }] : problems,
  }
}

/**
 * Adjusts the metadata on the disks to what the first broker that starts will find.
 *
 * Before Kafka 4.0, the controllers fence no dead broker until some broker registers. That broker stays in each ISR
 * while the others leave it, and so becomes leader. Example: with an ISR of 1, 2 and 3, the broker that starts first is
 * elected, whatever its log holds.
 *
 * In any version, the metadata log of a single node still names it as every leader: no controller was left to fence it.
 */
function asFirstStartFindsIt(image: MetadataImage, nodes: readonly NodeOnHost[]): MetadataImage {
  const isServed = nodes.some(({ process }) => process === 'serving')
  const isNeverFenced = nodes.length === 1 || (!image.fencesWithoutBrokers && brokersToFence(nodes).length > 0)
  if (isServed || !isNeverFenced) return image
  const none = new Set<number>()
  return { ...image, partitions: image.partitions.map((state) => withoutLeader(state, none)) }
}

const NO_METADATA = 'no voter has a whole metadata log that can be read, so the partitions are not known'

const NO_TOPICS: MetadataImage = {
  brokers: [],
  partitions: [],
  topicConfigs: new Map(),
  configs: new ReplayedConfigs(),
  elr: false,
  fencesWithoutBrokers: false,
  pendingMoves: new Map(),
  history: { since: null, brokers: new Map(), partitions: new Map() },
}

/** Lists each broker that the hosts show. A broker that the metadata lacks still has disks to inspect. */
function withEachBroker(image: MetadataImage, nodes: readonly NodeOnHost[]): MetadataImage {
  const brokers = nodes.flatMap(({ id, isBroker }) =>
    isBroker ? (image.brokers.find((one) => one.id === id) ?? { id, listeners: [], rack: null, fenced: true }) : [],
  )
  return { ...image, brokers }
}

/** Whether the quorum may run unseen: the hosts of all voters cannot be read, or those of most dedicated controllers. */
export function hasUnreadControllers(nodes: readonly NodeOnHost[]): boolean {
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const needed = voters.some(({ isBroker }) => isBroker) ? voters.length : majorityOf(nodes)
  return unreadAmong(voters).length >= needed
}

function unreadAmong(nodes: readonly NodeOnHost[]): number[] {
  return nodes.flatMap(({ id, process }) => (process === null ? id : []))
}

/** The quorum as the disks show it, if a majority of the voters appends to the metadata log. Otherwise null. */
export async function workingQuorumOnDisks({ nodes, quorum, appendingVoters }: ReadOnDisks): Promise<Quorum | null> {
  const appending = (hasMajorityRunning(nodes) && (await appendingVoters?.())) || []
  if (quorum === null || appending.length < majorityOf(nodes)) return null
  return { ...quorum, voters: quorum.voters.map((one) => ({ ...one, caughtUp: appending.includes(one.id) })) }
}

/** Says where a snapshot is from, and which brokers run although they do not answer. */
export function fromDisksText(nodes: readonly NodeOnHost[]): string {
  const serving = nodes.flatMap(({ id, process }) => (process === 'serving' ? id : []))
  const cutOff = ` The port of ${brokerList(serving)} is open on its host, so check the addresses and the firewall, unless it hangs.`
  const [copy, ...others] = nodes.filter(({ log }) => log !== null)
  const logs = others.length === 0 ? `the metadata log of node ${copy?.id}` : "the nodes' metadata logs"
  const source = copy === undefined ? "the nodes' hosts" : logs
  return `No broker answers. This state comes from ${source}.${serving.length === 0 ? '' : cutOff}`
}
