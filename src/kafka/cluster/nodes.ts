import { formatAddress } from '../protocol/transport/address.js'
import { majorityAmong, type VoterEntry, type VoterListener } from './voter-set.js'

// What the hosts of a cluster show of its nodes while the brokers cannot answer or have no quorum, and what follows for
// that quorum. A node's copy is its own copy of the KRaft metadata log.

/** The end of a metadata log. `epoch` is the quorum's leader epoch in its last batch. */
export interface LogEnd {
  readonly epoch: number
  readonly offset: number
}

/**
 * What runs on a node. `controller` is a process without the broker role. `starting` has that role, but its broker port
 * is still closed. `serving` means that the port is open.
 */
export type NodeProcess = 'stopped' | 'controller' | 'starting' | 'serving'

export interface ControllerOnHost {
  /** The address that it advertises. Null if its settings do not show it. */
  readonly listener: VoterListener | null
  /** Its address in its own controller.quorum.voters, which may be another name for the listener. */
  readonly listedAs?: VoterListener
  /** Set if the settings of every node that was read name one of those addresses, so that each would find it. */
  readonly isBootstrap?: true
  /** The address at which a dynamic quorum looks for it, if that is another. */
  readonly movedFrom?: VoterListener
  /** Set if it is one of a majority that runs, and has elected no leader. */
  readonly isStalled?: true
  /** What its server log keeps saying about the election. */
  readonly complaint?: { readonly quote: string; readonly isError: boolean }
}

/** A broker or controller as its host shows it. */
export interface NodeOnHost {
  readonly id: number
  readonly host: string | null
  readonly isVoter: boolean
  readonly isBroker: boolean
  /** Whether the metadata has it as an unfenced broker, which it does until a quorum misses its heartbeats. */
  readonly isUnfenced: boolean
  /** Whether it is unfenced, and a quorum will fence it even if no other broker starts. */
  readonly isFencedSoon: boolean
  /** Null: its host cannot be read. */
  readonly process: NodeProcess | null
  /** Its metadata log, up to any damage. Null: it is empty, or was not read. */
  readonly log: (LogEnd & { readonly isDamaged: boolean }) | null
  /** Whether that log has all that the best one of the voters has. */
  readonly isCurrent: boolean
  /**
   * How its copy compares with those of all nodes. Absent: it is a prefix of the best one, or there is none.
   * - best: the cluster should go on from it.
   * - rival: it has another history or voter set, and no topic of its own. Its node must not start with it.
   * - fork: it has another history, which may have topics that the best one lacks. Only the operator can choose.
   */
  readonly standing?: 'best' | 'rival' | 'fork'
  /** The offset from which its copy differs from the best one. */
  readonly partsAt?: number
  /** Set on the best copy if it has topics that no voter knows, as after the voters were restored from a backup. */
  readonly hasNewerTopics?: true
  /** Set if its disk is not formatted and has no metadata log, or is of another cluster. A wrong mount looks the same. */
  readonly disk?: 'blank' | 'foreign'
  /** The directories of a blank disk that do not exist, such as `broker-3:/data/a`. Absent if there is none. */
  readonly missingDirs?: readonly string[]
  /**
   * Set if no controller on the hosts has an address at which it looks for the voters. Those of a dynamic quorum are in its
   * copy of the metadata log, and those of a static one in the settings with which it started.
   */
  readonly hasOnlyFormerAddresses?: true
  /** Set if a dynamic quorum knows this voter by a directory that it no longer has, so that its vote does not count. */
  readonly isReplaced?: true
  /** Its entry in the voter set. */
  readonly entry?: VoterEntry
  /** Present if its settings give it the controller role, whether or not it is a voter. */
  readonly controller?: ControllerOnHost
  /** Why its host cannot be read, or why its vote does not count, as a clause. */
  readonly problem: string | null
  /** The directory of its metadata log, such as `broker-3:/data/a`. Null if it is unknown. */
  readonly metadataDir: string | null
  /** The server.properties in which its roles can be changed. Null: none is known, or its command line overrides them. */
  readonly rolesFile: string | null
  /** Present if it is known to elect no unclean leader by default, should it be the active controller. */
  readonly hasUncleanOff?: true
}

/** Orders metadata logs as Raft does: by the epoch of the last batch, and then by length. No log is the worst. */
export function byLogEnd(a: LogEnd | null, b: LogEnd | null): number {
  return (a?.epoch ?? -1) - (b?.epoch ?? -1) || (a?.offset ?? -1) - (b?.offset ?? -1)
}

/** Whether the node votes with a metadata log that has lost nothing, as far as its disk shows. */
export function hasWholeLog({ isVoter, log, problem }: Pick<NodeOnHost, 'isVoter' | 'log' | 'problem'>): boolean {
  return isVoter && problem === null && log?.isDamaged === false
}

export function isRunning({ process }: Pick<NodeOnHost, 'process'>): boolean {
  return process !== null && process !== 'stopped'
}

/**
 * Whether a node counts as unread because its host cannot be read. A broker whose metadata log is known anyway does not
 * count. A voter always does, since it may still run and vote.
 */
export function isUnread({ process, isVoter, log }: NodeOnHost): boolean {
  return process === null && (isVoter || log === null)
}

/** Whether the node's start, or its further run, could give the cluster another history or a second quorum. */
export function isRivalController({ standing, controller }: NodeOnHost): boolean {
  return standing === 'rival' && controller !== undefined
}

export function isServingDedicatedBroker({ process, controller }: NodeOnHost): boolean {
  return process === 'serving' && controller === undefined
}

/** Whether it is a dedicated broker that serves, and has not found the controllers at their new addresses. */
export function isStranded(node: NodeOnHost): boolean {
  return isServingDedicatedBroker(node) && node.hasOnlyFormerAddresses === true
}

/** Each `host:port` under which a controller is known to be reached. */
export function addressesOf({ listener, listedAs }: ControllerOnHost): string[] {
  return [listedAs ?? [], listener ?? []].flat().map(formatAddress)
}

/** Whether all of the controllers are known to listen at other addresses than these voters have. */
export function listensElsewhere(controllers: readonly ControllerOnHost[], voters: readonly VoterEntry[]): boolean {
  const known = voters.flatMap(({ listeners }) => listeners.map(formatAddress))
  const isElsewhere = (controller: ControllerOnHost): boolean =>
    controller.listener !== null && !addressesOf(controller).some((address) => known.includes(address))
  return known.length > 0 && controllers.length > 0 && controllers.every(isElsewhere)
}

/** The stranded brokers, while there is a working quorum that they could find. */
export function strandedBesideQuorum(nodes: readonly NodeOnHost[]): NodeOnHost[] {
  return hasMajorityRunning(nodes) && !isStalled(nodes) ? nodes.filter(isStranded) : []
}

/** The running voters whose votes count. A broker finds the quorum only through one of these. */
export function runningControllersOf(nodes: readonly NodeOnHost[]): ControllerOnHost[] {
  return nodes.flatMap((node) => (votesNow(node) && node.controller) || [])
}

/** Whether a broker that starts now would find the quorum, because each node's settings name a running voter. */
export function isQuorumInSettings(nodes: readonly NodeOnHost[]): boolean {
  return runningControllersOf(nodes).some(({ isBootstrap }) => isBootstrap)
}

/** The node once its metadata log is moved out. */
export function withoutMetadata({ standing: _, partsAt: __, ...node }: NodeOnHost): NodeOnHost {
  return { ...node, log: null, isCurrent: false, problem: null }
}

/** Whether a majority of the voters runs, and is seen to form no quorum. */
export function isStalled(nodes: readonly NodeOnHost[]): boolean {
  return nodes.some((node) => node.controller?.isStalled && isRunning(node))
}

/** The number of voters that is a quorum. */
export function majorityOf(nodes: readonly Pick<NodeOnHost, 'isVoter'>[]): number {
  return majorityAmong(nodes.filter(({ isVoter }) => isVoter).length)
}

export function hasMajorityRunning(nodes: readonly ComparedNode[]): boolean {
  return nodes.filter(votesNow).length >= majorityOf(nodes)
}

function votesNow(node: ComparedNode): boolean {
  return node.isVoter && node.problem === null && isRunning(node)
}

/** What the comparison of the copies needs of a node. */
export type ComparedNode = Pick<NodeOnHost, 'isVoter' | 'process' | 'log' | 'problem' | 'standing' | 'hasNewerTopics'>

function hasWholeMajority(nodes: readonly ComparedNode[]): boolean {
  return nodes.filter(hasWholeLog).length >= majorityOf(nodes)
}

/**
 * The node with the best copy, if the voters have lost changes that it has. That node would exit under a quorum that
 * lacks them.
 *
 * If no majority of the voters has whole logs, a copy that is longer than all of those logs counts. Such a majority has
 * every committed record, unless it was restored from a backup. Beside it, a longer copy may be harmless:
 * - While the majority runs, the copy may only have been read later. It counts only if its node does not run, and it
 *   has topics that no voter knows.
 * - Otherwise it may have an uncommitted end from a voter that was not read. It counts only if the host of every voter
 *   was read, or if it has such topics.
 */
export function betterCopyOf<Node extends ComparedNode>(nodes: readonly Node[]): Node | undefined {
  const best = nodes.find(({ standing }) => standing === 'best')
  if (best === undefined || nodes.some((node) => hasWholeLog(node) && byLogEnd(node.log, best.log) >= 0))
    return undefined
  if (!hasWholeMajority(nodes)) return best
  if (hasMajorityRunning(nodes)) return best.hasNewerTopics && !isRunning(best) ? best : undefined
  return best.hasNewerTopics || nodes.every((node) => !node.isVoter || node.process !== null) ? best : undefined
}

/** Whether one of the voters' logs is known to have every committed record. */
export function areVotersProven(nodes: readonly ComparedNode[]): boolean {
  return hasWholeMajority(nodes) && betterCopyOf(nodes) === undefined
}

/** The nodes whose copies go beyond the best one, but are damaged or on a disk that names no cluster. */
export function unusableLongerCopies(nodes: readonly NodeOnHost[]): NodeOnHost[] {
  const best = nodes.find(({ standing }) => standing === 'best')
  const isUnusable = (node: NodeOnHost): boolean =>
    node.standing === undefined && node.disk === undefined && !hasWholeLog(node)
  return best === undefined ? [] : nodes.filter((node) => isUnusable(node) && byLogEnd(node.log, best.log) > 0)
}

/** The brokers that the metadata still has as leaders and in the ISR, although they do not run. */
export function brokersToFence(nodes: readonly NodeOnHost[] = []): NodeOnHost[] {
  const isAbsent = ({ process }: NodeOnHost): boolean => process !== 'starting' && process !== 'serving'
  // A cluster of one node has no other replica to lose to.
  return nodes.length === 1 ? [] : nodes.filter((node) => node.isUnfenced && isAbsent(node))
}

/**
 * Whether a quorum is about to fence brokers that do not run. It fences them one by one, and the last one stays a
 * partition's last leader. That order cannot be predicted, so the effect of a broker's start is unknown until then.
 */
export function awaitsFencing(nodes?: readonly NodeOnHost[]): boolean {
  return brokersToFence(nodes).some(({ isFencedSoon }) => isFencedSoon)
}
