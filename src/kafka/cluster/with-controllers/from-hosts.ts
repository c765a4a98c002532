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
  /** By id. */
  readonly nodes: readonly NodeOnHost[]
  /** From the best metadata log. Null: no voter has a whole one that this program can read. */
  readonly image: MetadataImage | null
  /** The voters' default for unclean.leader.election.enable. Null: unknown. */
  readonly uncleanLeaderElection: boolean | null
  /** Absent in ZooKeeper mode. */
  readonly listener?: ControllerListener | undefined
  /** The brokers as their settings describe them. Present only in ZooKeeper mode. */
  readonly zookeeperBrokers?: MetadataImage['brokers']
  /** Finds the voters whose metadata logs have since grown beyond the best one of this reading. Absent in ZooKeeper mode. */
  readonly appendingVoters?: (() => Promise<number[]>) | undefined
}

/** Where a node may be. `id` null: only its address is known. `host` null: only its id is. */
export interface Lead {
  readonly id: number | null
  readonly host: string | null
}

/** Reads a cluster on its hosts. A string: why none was found. */
export type ReadNodes = (leads: readonly Lead[]) => Promise<NodesRead | string>

/** Reads the unclean elections of a running cluster on a broker's host. Null: no host gave them. */
export type ReadElections = (snapshot: ClusterSnapshot) => Promise<readonly UncleanElection[] | null>

/** The controllers' answer as their disks give it. */
export interface ReadOnDisks extends ControllersRead, Pick<NodesRead, 'nodes' | 'listener' | 'appendingVoters'> {}

/** A string: why the disks cannot stand in for the controllers. */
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
  const unread = voters.filter(({ process }) => process === null)
  const name = 'if the controllers run, name them with --bootstrap-controller'
  if (unread.length === voters.length && nodes.every(({ controller }) => controller === undefined))
    return `the host of controller ${unread[0]?.id} cannot be read (${unread[0]?.problem}); ${name}`
  const hasMajority = hasMajorityRunning(nodes)
  if (image === null && hasMajority && nodes.length > 1) return `the metadata log on the disks cannot be read; ${name}`
  const text = `the controller quorum is down: ${voters.filter(isRunning).length} of its ${voters.length} voters run`
  // The only node brings its own quorum.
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
 * Before Kafka 4.0, the controllers fence no dead broker until one registers. That one stays in each ISR while the others
 * leave it, and so leads. Example: with an ISR of 1, 2 and 3, the broker that starts first is elected, whatever its log.
 *
 * In any version, no controller outlives an only node, so its metadata log still names it as every leader.
 */
function asFirstStartFindsIt(image: MetadataImage, nodes: readonly NodeOnHost[]): MetadataImage {
  const isServed = nodes.some(({ process }) => process === 'serving')
  const isNeverFenced = nodes.length === 1 || (!image.fencesUnasked && brokersToFence(nodes).length > 0)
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
  fencesUnasked: false,
  pendingMoves: new Map(),
  history: { since: null, brokers: new Map(), partitions: new Map() },
}

/** A broker whose registration the metadata lacks has disks to look at nevertheless. */
function withEachBroker(image: MetadataImage, nodes: readonly NodeOnHost[]): MetadataImage {
  const brokers = nodes.flatMap(({ id, isBroker }) =>
    isBroker ? (image.brokers.find((one) => one.id === id) ?? { id, listeners: [], rack: null, fenced: true }) : [],
  )
  return { ...image, brokers }
}

/** Whether most voters are dedicated controllers whose hosts cannot be read, so that they may well run. */
export function hasUnreadControllers(nodes: readonly NodeOnHost[]): boolean {
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const unread = voters.filter(({ process }) => process === null)
  return unread.length >= majorityOf(nodes) && voters.every(({ isBroker }) => !isBroker)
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
  const [voter, ...others] = nodes.filter(({ isVoter }) => isVoter)
  const logs = others.length === 0 ? `the metadata log of node ${voter?.id}` : "the voters' metadata logs"
  const source = voter === undefined ? "the brokers' hosts" : logs
  return `No broker answers. This state comes from ${source}.${serving.length === 0 ? '' : cutOff}`
}
