import { nodeStateOf } from '../../incident/nodes/node-state.js'
import type { StepResult } from '../../incident/state/progress.js'
import { isRemediable, RIVAL_METADATA, type StartFault } from '../../incident/state/start-faults.js'
import {
  areVotersProven,
  awaitsFencing,
  betterCopyOf,
  byLogEnd,
  hasMajorityRunning,
  hasWholeLog,
  isRivalController,
  isRunning,
  isStalled,
  isStranded,
  isUnread,
  majorityOf,
  type NodeOnHost,
  strandedBesideQuorum,
  unusableLongerCopies,
} from '../../kafka/cluster/nodes.js'
import {
  inspectStoppedNode,
  isAccountedFor,
  knownStartFaults,
  manualFixBeforeStart,
  nextRemedyOf,
  nodeOf,
  questionAbout,
  restoreOfFormerDirectory,
  stoppedControllerOf,
} from './host-rules.js'
import { quorumObstacleStep } from './quorum-rules.js'
import { stallText } from './quorum-text.js'
import { rebuildSteps } from './rebuild-rules.js'
import { stopNodesForQuorum } from './restart-rules.js'
import { brokersStartingUnasked, waitUntilStarted } from './starting-brokers.js'
import type { ProposedStep, QuorumRestoreBlocker } from './step.js'
import { STALLED_QUORUM_KEY, stepKey } from './step-key.js'
import { stopStrandedBrokers } from './stranded-rules.js'
import { type BrokerWithDisks, skippedStepBaseIds, type World } from './world.js'

/** The faults of a metadata directory that also keep a controller from starting. Faults of partition logs do not. */
const CONTROLLER_FAULTS: readonly string[] = [
  ...['held', 'otherCluster', 'otherNode', 'unformatted', 'noMeta'],
  ...['noDirectory', 'readOnly', 'full', 'noInodes', 'denied'],
  ...['quorumState', 'metadataFile', 'metadataSnapshot', 'rivalMetadata'],
]

/**
 * The steps that restore the quorum, based on what the hosts show. If there are none, the caller uses the rules in
 * rules.ts. Those rules also start the node of a single-node cluster. The first of these that applies is proposed:
 *
 * - Stop a rival, which is a controller whose metadata log has diverged from the cluster's.
 * - Inspect the disks of the stopped voters, and remedy the faults that would mislead the comparison of their logs.
 * - Rebuild the quorum from the best metadata log, if no start would restore it.
 * - Start the next voter (`nextVoter`).
 * - Wait until the new quorum has fenced the dead brokers.
 *
 * Every voter starts as a controller only. With both roles, a node could become leader whatever its logs hold. From
 * Kafka 4.0 on, it would lead the partitions in which it is the last replica to be fenced. In earlier versions, it
 * would lead those in which it is the first to register. Example: nodes 1, 2 and 3 lose power together, and the log of
 * broker 2 is torn. If the new quorum fences brokers 1, 3 and 2 in that order, broker 2 is elected as it registers, and
 * the others truncate their logs to match it.
 *
 * Faults of partition logs are remedied only after the quorum is back, because a supervisor would start a remedied node
 * with both roles.
 */
export function quorumRecoverySteps(world: World, found: readonly NodeOnHost[]): readonly ProposedStep[] {
  const nodes = nodesAfterForecastStarts(world, found)
  // `atWork` is the node that a step is restarting as a broker. The restart interrupts its vote for a moment, so it
  // still counts as a running voter, and no other step deals with it meanwhile.
  const isAtWork = ({ id, process }: NodeOnHost): boolean =>
    nodeStateOf(world, id).isAskedToStart && !(process === 'stopped' && awaitsFencing(nodes))
  const atWork = nodes.length === 1 ? nodes[0] : nodes.find(isAtWork)
  if (nodes.some(({ standing }) => standing === 'fork')) return [blockedQuorumStep(world, nodes, 'forked')]
  const rivals = nodes.filter(isRivalController)
  const stops = stopNodesForQuorum(
    world,
    rivals,
    ({ problem }) => `It endangers the cluster's metadata, because ${problem}.`,
  )
  if (stops.length > 0) return stops
  const failing = nodes.filter(({ controller }) => controller?.complaint?.isError)
  if (failing.length >= majorityOf(nodes) && !world.settled.has('noElection'))
    return [blockedQuorumStep(world, nodes, 'noElection')]
  const hasMajority = hasMajorityRunning(nodes)
  const starting = brokersStartingUnasked(world, nodes)
  const rebuild = rebuildSteps(world, nodes)
  const isRebuildDue = typeof rebuild !== 'string' && rebuild.length > 0
  const waitForBroker = hasMajority && !isRebuildDue ? waitUntilStarted(world, starting) : null
  if (waitForBroker !== null) return [waitForBroker]
  if (nodes.length === 1) return []

  const voters = nodes.filter(({ isVoter }) => isVoter)
  const counted = voters.filter(
    (node) => node.problem === null && (node === atWork || (isRunning(node) && !starting.includes(node.id))),
  )
  const isBack = counted.filter(({ isCurrent }) => isCurrent).length >= majorityOf(nodes)
  const stopped = nodes
    .filter((node) => node.isVoter || rivals.includes(node))
    .filter((node) => node.process === 'stopped' && node !== atWork && lastStartOf(world, node) !== 'begun')
    .flatMap((node) => disksOf(world, node) ?? [])
  const isFormattedByRebuild = ({ id }: BrokerWithDisks): boolean =>
    rebuild.length > 0 && nodes.some((node) => node.id === id && node.disk === 'blank' && !node.isBroker)
  const looks = stopped
    .filter((host) => !isFormattedByRebuild(host))
    .flatMap((host) => inspectStoppedNode(world, host) ?? [])
    .filter(({ action }) => !world.settled.has(stepKey(action)))
  if (looks.length > 0) return looks
  // A former directory may have the best metadata log, so no voter starts and nothing is rebuilt without it.
  const restores = isBack ? [] : stopped.flatMap((host) => restoreOfFormerDirectory(world, host) ?? [])
  if (restores.length > 0) return restores
  // Two faults are remedied before the metadata logs are judged. An interrupted remedy or copy ('held') may have moved
  // such a log aside. And a log without meta.properties ('noMeta') names no cluster, so no rebuild can use it.
  const needsRemedyFirst = (node: NodeOnHost): boolean =>
    obstaclesOf(world, node).some((fault) => fault.code === 'held' || (fault.code === 'noMeta' && rebuild.length > 0))
  const remedies = nodes
    .filter((node) => (rivals.includes(node) && !isRebuildDue) || (node.isVoter && needsRemedyFirst(node)))
    .flatMap((node) => remedyOf(world, node) ?? fixOfObstacles(world, node) ?? expectedRemedyOf(world, node) ?? [])
  if (remedies.length > 0) return remedies
  if (typeof rebuild === 'string') return [blockedQuorumStep(world, nodes, rebuild)]
  // A voter must not start if its partition logs are newer than the metadata. For an only voter, a rebuild cures that.
  const held =
    isBack || (rebuild.length > 0 && voters.length === 1)
      ? []
      : stopped.flatMap((host) => holdForMetadata(world, host) ?? [])
  if (held.length > 0) return held.slice(0, 1)
  if (rebuild.length > 0) return rebuild
  if (betterCopyOf(nodes) !== undefined) return [blockedQuorumStep(world, nodes, 'betterCopy')]

  const next = nextVoter(world, nodes, counted)
  if (typeof next !== 'string') {
    const remedy = obstaclesOf(world, next).length > 0 ? remedyOf(world, next) : null
    return [remedy ?? startOf(next, nodes, hasMajority ? [] : starting)]
  }
  if (counted.length < majorityOf(nodes) || next === 'staleMajority') {
    const questions =
      next === 'unreadVoter' ? nodes.filter(isUnread).flatMap((node) => questionAbout(world, node) ?? []) : []
    if (questions.length > 0) return questions
    const [fix] = next === 'tooFewVoters' ? voters.flatMap((node) => fixOfObstacles(world, node) ?? []) : []
    return [fix ?? blockedQuorumStep(world, nodes, next)]
  }
  const stranded = stopStrandedBrokers(world, nodes)
  if (stranded.length > 0) return stranded
  // The restart of a voter as a broker interrupts the quorum for a moment.
  const isStuck = (atWork === undefined && isStalled(nodes)) || nodes.some(isStranded)
  const problem = isStuck && !world.settled.has(STALLED_QUORUM_KEY) ? stallText(nodes) : undefined
  const wait: ProposedStep = {
    action: { kind: 'wait', until: 'fenced', broker: null, ...(problem && { problem }) },
    partitions: [],
  }
  if (strandedBesideQuorum(nodes).length > 0) return [wait]
  // Enough voters run, but a running broker still reports no quorum. If a step has started a voter, wait for the quorum
  // to form. Otherwise the hosts show no cause, so no step is proposed here.
  if (world.reading.snapshot.brokers.some(({ state }) => state === 'up'))
    return nodes.some((node) => lastStartOf(world, node) !== undefined) || world.isForecast ? [wait] : []
  const isElected = (hasMajorityRunning(found) && problem === undefined) || atWork !== undefined
  return isElected && (isBack || atWork?.isVoter === true) && !awaitsFencing(nodes) ? [] : [wait]
}

/**
 * A voter's disks, in the form that the rules for brokers use. It is undefined for a dedicated controller that is not
 * known to be stopped.
 */
function disksOf(world: World, node: NodeOnHost): BrokerWithDisks | undefined {
  const { id, isBroker, process } = node
  const isUnlisted = !isBroker || isRivalController(node)
  if (isUnlisted && process === 'stopped') return stoppedControllerOf(world, id)
  // Without a quorum no broker is fenced, so a running one goes on listing a dead one. The host shows that it is down.
  // That matters for a voter with a whole log, which is started as it is, and so has to be inspected first.
  const host = world.hosts.get(id)
  return host?.state === 'unreachable' && process === 'stopped' && hasWholeLog(node) ? { ...host, state: 'down' } : host
}

function remedyOf(world: World, node: NodeOnHost): ProposedStep | null {
  const host = disksOf(world, node)
  const next = host === undefined ? null : nextRemedyOf(world, host)
  return next?.action.kind === 'remedy' ? next : null
}

/**
 * The remedy that an inspection in the forecast is known to call for. The comparison of the metadata logs has shown the
 * rival already, but the disks of a running one can be inspected only after its stop. One approval then covers both
 * steps.
 */
function expectedRemedyOf(world: World, node: NodeOnHost): ProposedStep | null {
  const { id, metadataDir, problem } = node
  const look = stepKey({ kind: 'inspect', broker: id, mounts: [], look: { logDir: null } })
  if (!world.isForecast || !world.settled.has(look) || !isRivalController(node) || metadataDir === null) return null
  const fault: StartFault = {
    code: 'rivalMetadata',
    reaction: 'destroys',
    directory: metadataDir,
    cause: `Node ${id} can take the other nodes with it, because ${problem}.`,
    remedy: RIVAL_METADATA.remedy,
    cost: RIVAL_METADATA.risk,
    isAutomatic: false,
    accept: 'unprovenRemedy',
  }
  const action = { kind: 'remedy', ...nodeOf(world, id), faults: [fault] } as const
  return world.settled.has(stepKey(action)) ? null : { action, partitions: [], accept: ['unprovenRemedy'] }
}

/**
 * The nodes as the forecast expects them. A started voter runs as a controller, and has caught up with the metadata.
 * The first such start has stopped the brokers that were waiting for a quorum.
 */
function nodesAfterForecastStarts(world: World, found: readonly NodeOnHost[]): readonly NodeOnHost[] {
  const isStarted = ({ id }: NodeOnHost): boolean => world.settled.has(`restoreQuorum-${id}`)
  const hasStoppedBrokers = found.some(isStarted) && !hasMajorityRunning(found)
  return found.map((node): NodeOnHost => {
    if (isStarted(node)) return { ...node, process: 'controller', isCurrent: true }
    return hasStoppedBrokers && brokersStartingUnasked(world, found).includes(node.id)
      ? { ...node, process: 'stopped' }
      : node
  })
}

/** The result of the last step that started this node as a voter. Undefined if there was none. */
function lastStartOf({ incident }: World, { id }: NodeOnHost): StepResult | undefined {
  return incident.progress.timeline.findLast(({ step }) => step?.kind === 'restoreQuorum' && step.broker === id)?.step
    ?.result
}

/**
 * Returns the manual fix that must precede this voter's start if it has the fault `metadataLost`, or else null. For
 * example, its partition logs are newer than the best metadata log, and Kafka would set them aside or delete them.
 */
function holdForMetadata(world: World, host: BrokerWithDisks): ProposedStep | null {
  const isLost = knownStartFaults(world, host).some(({ code }) => code === 'metadataLost')
  return isLost ? manualFixBeforeStart(world, host) : null
}

/** The manual fix of what keeps a voter from starting. Its step reads the disks again, and so notices the repair. */
function fixOfObstacles(world: World, node: NodeOnHost): ProposedStep | null {
  const host = disksOf(world, node)
  return host === undefined || obstaclesOf(world, node).every(isRemediable) ? null : manualFixBeforeStart(world, host)
}

/** The known faults of a node's metadata directory that keep its controller from starting. */
function obstaclesOf(world: World, node: NodeOnHost): readonly StartFault[] {
  const { id, metadataDir } = node
  const host = disksOf(world, node)
  const faults = host === undefined ? [] : knownStartFaults(world, host)
  const isRemediedInForecast = (fault: StartFault): boolean => {
    const key = stepKey({ kind: 'remedy', broker: id, faults: [fault] })
    return isRemediable(fault) && world.settled.has(key) && !skippedStepBaseIds(world.incident).has(key)
  }
  return faults.filter(
    (fault) =>
      fault.directory === metadataDir && CONTROLLER_FAULTS.includes(fault.code) && !isRemediedInForecast(fault),
  )
}

/**
 * The voter to start next, or why none may start.
 *
 * Raft keeps all committed metadata only if each majority has a voter that holds it, and an emptied or restored disk
 * breaks that. So the voter with the best log starts first, and the voters that are behind never run as a majority of
 * their own. Example: of three voters, node 1 has the best log, and nodes 2 and 3 were emptied. Node 2 can elect only
 * node 1. Node 3 waits until node 2 has copied the log. Otherwise nodes 2 and 3 could elect one of themselves, and node
 * 1 would truncate its log to nothing.
 */
function nextVoter(
  world: World,
  nodes: readonly NodeOnHost[],
  counted: readonly NodeOnHost[],
): NodeOnHost | QuorumRestoreBlocker {
  const needed = majorityOf(nodes)
  const voters = nodes.filter(({ isVoter }) => isVoter)
  const [best] = voters.filter(({ isCurrent }) => isCurrent)
  const behind = counted.filter(({ isCurrent }) => !isCurrent).length
  const isBestCounted = counted.some(({ isCurrent }) => isCurrent)
  if (behind >= needed && !isBestCounted) return 'staleMajority'
  if (!areVotersProven(nodes)) {
    if (nodes.some((node) => isUnread(node) && !isAccountedFor(world, node))) return 'unreadVoter'
    if (unusableLongerCopies(nodes).length > 0) return 'forked'
  }
  if (best === undefined) return 'metadataLost'
  const canStart = (node: NodeOnHost): boolean => {
    const obstacles = obstaclesOf(world, node)
    const isFit = obstacles.length === 0 || (obstacles.every(isRemediable) && remedyOf(world, node) !== null)
    const returns = disksOf(world, node)?.disks.returns !== false
    return isFit && returns && node.problem === null && node.log?.isDamaged !== true && !counted.includes(node)
  }
  if (counted.length + voters.filter(canStart).length < needed) return 'tooFewVoters'
  // Once a majority runs, a voter that has failed to start is not tried again here, but left to the rules in rules.ts.
  const hasFailed = (node: NodeOnHost): boolean => lastStartOf(world, node) === 'failed'
  const isWanted = (node: NodeOnHost): boolean =>
    counted.length < needed || (node.process === 'stopped' && !hasFailed(node))
  const mayVote = ({ isCurrent }: NodeOnHost): boolean => isCurrent || (isBestCounted && behind + 1 < needed)
  const [next] = voters
    .filter((node) => canStart(node) && isWanted(node) && mayVote(node))
    .toSorted((a, b) => Number(hasFailed(a)) - Number(hasFailed(b)) || byLogEnd(b.log, a.log))
  return next ?? 'tooFewVoters'
}

function startOf(node: NodeOnHost, nodes: readonly NodeOnHost[], stops: readonly number[]): ProposedStep {
  const isProven = areVotersProven(nodes)
  const controllerOnly = node.isBroker ? [node.id] : []
  const others = nodes.filter((other) => isProven && other !== node && hasWholeLog(other)).map(({ id }) => id)
  return {
    action: { kind: 'restoreQuorum', problem: '', controllerOnly, others, survivors: [], start: { node, stops } },
    partitions: [],
    accept: isProven || hasWholeLog(node) ? [] : ['staleMetadata'],
  }
}

function blockedQuorumStep(world: World, nodes: readonly NodeOnHost[], obstacle: QuorumRestoreBlocker): ProposedStep {
  const faults = nodes.flatMap((node) => (node.isVoter ? obstaclesOf(world, node) : []))
  const isAnswered = (node: NodeOnHost): boolean => obstacle === 'unreadVoter' && isAccountedFor(world, node)
  return quorumObstacleStep(world, { obstacle, nodes: nodes.filter((node) => !isAnswered(node)), faults })
}
