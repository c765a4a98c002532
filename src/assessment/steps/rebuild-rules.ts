import { brokerDisksLookup } from '../../incident/disks/disks.js'
import {
  betterCopyOf,
  byLogEnd,
  hasMajorityRunning,
  hasWholeLog,
  isRunning,
  isStalled,
  isUnread,
  majorityOf,
  type NodeOnHost,
  unusableLongerCopies,
} from '../../kafka/cluster/nodes.js'
import { isDynamic } from '../../kafka/cluster/voter-set.js'
import { formatAddress } from '../../kafka/protocol/transport/address.js'
import { isAccountedFor, isDeclaredLost, questionAbout } from './host-rules.js'
import { quorumObstacleStep } from './quorum-rules.js'
import { stopForRebuildText } from './quorum-text.js'
import { stopNodesForQuorum } from './restart-rules.js'
import type { ProposedStep, QuorumRebuild, QuorumRestoreBlocker } from './step.js'
import type { World } from './world.js'

/**
 * The steps that rebuild a KRaft quorum which no start can restore. Every node, brokers included, has a copy of the
 * metadata log, and one controller is given the best one. The usual rules then start that controller. It returns no
 * steps if no rebuild is needed or none would help, and a code if something that only the operator can resolve is in
 * the way.
 *
 * A node that does not answer may have a later copy, or may vote at this moment, and an empty directory may be a volume
 * that is not mounted. So the operator has to say what became of each such node's disk. If the voters have only changed
 * their addresses, that is not asked for dedicated brokers.
 *
 * Every copy has to be a prefix of the best one, unless it is a rival, which has diverged but has no topic of its own.
 * Rivals are saved and moved out. Example: two of three voters were formatted again, and have elected each other.
 * Starting the third would not do, because a broker that has seen a higher epoch of theirs ignores any leader of a
 * lower one.
 */
export function rebuildSteps(
  world: World,
  nodes: readonly NodeOnHost[],
): readonly ProposedStep[] | QuorumRestoreBlocker {
  const source = nodes.find(({ standing }) => standing === 'best')
  const cause = source && causeOfRebuild(world, nodes, source)
  if (source?.log == null || cause == null) return []
  const inDoubt = nodes.filter(
    (node) => (node.isVoter || cause !== 'moved') && isDiskInDoubt(node) && !isAccountedFor(world, node),
  )
  const questions = inDoubt.flatMap((node) => questionAbout(world, node) ?? [])
  if (questions.length > 0) return questions
  if (inDoubt.length > 0) return inDoubt.some(({ process }) => process === null) ? 'unreadVoter' : []
  const rivals = nodes.filter(({ standing, process }) => standing === 'rival' && process !== null)
  const hasParted = nodes.some((node) => node.partsAt !== undefined && !rivals.includes(node))
  if (hasParted || unusableLongerCopies(nodes).length > 0) return 'forked'

  const isDynamicQuorum = isDynamic(nodes.flatMap(({ entry }) => entry ?? []))
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const usable = nodes.filter(
    (node) => canReturn(world, node) && node.controller !== undefined && node.metadataDir !== null,
  )
  const candidates = usable.filter(({ isVoter, controller }) => (isDynamicQuorum ? controller?.listener : isVoter))
  const [target] = candidates.toSorted(byFitness)
  // The members of a static quorum are in every node's settings, so a majority of them has to return.
  const byHand = voters.filter(({ id, process }) => process === null && brokerDisksLookup(world.incident)(id).returns)
  if (target === undefined || (!isDynamicQuorum && candidates.length + byHand.length < majorityOf(nodes))) return []
  // No step creates a directory, because its volume may not be mounted yet, and a later mount would hide the rebuilt log.
  const lacking = usable.filter(({ missingDirs }) => missingDirs !== undefined)
  if (lacking.length > 0)
    return [quorumObstacleStep(world, { obstacle: 'missingDirectory', nodes: lacking, faults: [] })]
  const isOutdated = ({ isVoter, log, problem }: NodeOnHost): boolean =>
    isVoter && log !== null && (log.isDamaged || (isDynamicQuorum && problem === null))
  const cleared = nodes.filter((node) => node !== target && (isOutdated(node) || rivals.includes(node)))
  const stops = stopNodesForQuorum(world, [target, ...cleared], () => stopForRebuildText(cause, nodes))
  const unreached = voters.flatMap(({ id, process }) => (process === null ? id : []))
  const accept = [
    ...(cause === 'moved' && unreached.length === 0 ? [] : (['staleMetadata'] as const)),
    ...(rivals.length === 0 ? [] : (['unprovenRemedy'] as const)),
  ]
  // No node is stopped for a rebuild whose risk is not accepted.
  if (stops.length > 0) return stops.map((stop) => ({ ...stop, accept: [...(stop.accept ?? []), ...accept] }))
  const rebuild: QuorumRebuild = {
    cause,
    source: { id: source.id, end: source.log },
    isDynamic: isDynamicQuorum,
    cleared: cleared.map(({ id }) => id),
    formatted: usable.flatMap(({ id, disk }) => (disk === 'blank' ? id : [])),
    unreached,
    ...(isDynamicQuorum && unknownAddressOf(target)),
  }
  return [{ action: { kind: 'rebuildQuorum', broker: target.id, ...rebuild }, partitions: [], accept }]
}

function unknownAddressOf({ controller }: NodeOnHost): Pick<QuorumRebuild, 'unknownAddress'> {
  return controller?.isBootstrap || !controller?.listener ? {} : { unknownAddress: formatAddress(controller.listener) }
}

/**
 * Why a rebuild is needed, or null if none is: a node without a vote has records that the voters lack ('betterCopy'),
 * too few voters have a usable log ('lostVoters'), or a dynamic quorum cannot elect at its new addresses ('moved').
 */
function causeOfRebuild(world: World, nodes: readonly NodeOnHost[], source: NodeOnHost): QuorumRebuild['cause'] | null {
  const [voters, needed] = [nodes.filter(({ isVoter }) => isVoter), majorityOf(nodes)]
  const whole = voters.filter(hasWholeLog)
  // A copy on a disk that names no cluster was not compared.
  if (whole.some(({ log }) => byLogEnd(log, source.log) > 0)) return null
  if (betterCopyOf(nodes) !== undefined) return 'betterCopy'
  if (!isDynamic(voters.flatMap(({ entry }) => entry ?? []))) {
    const sound = voters.filter((node) => !hasUnusableLog(node) && canReturn(world, node))
    return voters.some(hasUnusableLog) && sound.length < needed ? 'lostVoters' : null
  }
  const voting = whole.filter((node) => canReturn(world, node))
  if (voting.length < needed) return 'lostVoters'
  // A voter at a new address is not asked for its vote, but it can ask the others, and its leader then records that
  // address. No voter votes for a log that is shorter than its own.
  const votesFor = (candidate: NodeOnHost) => (node: NodeOnHost) =>
    node === candidate || (node.controller?.movedFrom === undefined && byLogEnd(node.log, candidate.log) <= 0)
  const canElect = voting.some((candidate) => voting.filter(votesFor(candidate)).length >= needed)
  const works = hasMajorityRunning(nodes) && !isStalled(nodes)
  return canElect || works ? null : 'moved'
}

function hasUnusableLog({ log, standing }: NodeOnHost): boolean {
  return log?.isDamaged === true || standing === 'rival'
}

function isDiskInDoubt(node: NodeOnHost): boolean {
  return isUnread(node) || (node.disk !== undefined && (node.isVoter || node.process === null))
}

/** Whether a node can join the rebuilt quorum. Its disk must be this cluster's, or be blank and declared lost. */
function canReturn(world: World, { id, process, disk }: NodeOnHost): boolean {
  const isOwnDisk = disk === undefined || (disk === 'blank' && isDeclaredLost(world, id))
  return process !== null && isOwnDisk && brokerDisksLookup(world.incident)(id).returns
}

/**
 * Orders the controllers that could get the best copy. First come those in the brokers' bootstrap addresses, since
 * brokers look nowhere else. Next come those whose stop would not needlessly stop a broker, and then the longest logs.
 */
function byFitness(a: NodeOnHost, b: NodeOnHost): number {
  const isFound = ({ controller }: NodeOnHost): number => Number(controller?.isBootstrap === true)
  const serves = (node: NodeOnHost): number => Number(node.isBroker && isRunning(node) && !hasWholeLog(node))
  const wholeLogOf = (node: NodeOnHost) => (hasUnusableLog(node) ? null : node.log)
  return isFound(b) - isFound(a) || serves(a) - serves(b) || byLogEnd(wholeLogOf(b), wholeLogOf(a)) || a.id - b.id
}
