import { metadataLagOf } from '../../kafka/cluster/metadata-lag.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import {
  type ClusterSnapshot,
  isCaughtUpVoter,
  isCountedOn,
  isDedicatedController,
  isNoBrokerUp,
  knownLeader,
} from '../../kafka/cluster/snapshot.js'
import type { NodeRestarts } from '../../kafka/cluster/supervised-node.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import type { VoterEntry } from '../../kafka/cluster/voter-set.js'
import { type Hold, nodeRecordOf, nodesWith, type Voter } from '../state/node-records.js'
import { brokerAskedToStart, type Incident, type Progress } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { hasNoQuorum, votersShownBy } from './observe-nodes.js'
import { lastStopOrStartOf, pendingChangesOf } from './restart-holds.js'

/**
 * What a node is doing. The first phase that applies counts.
 * - hung: its process runs, and is proven not to serve.
 * - serving: the cluster lists its broker as alive, and the broker answers.
 * - looping: its starts keep failing, or its supervisor is about to start it again.
 * - stopping: its process is meant to end, and still runs.
 * - controller: it runs as a controller only.
 * - starting: a new process runs with the broker role. It may not have locked its directories yet.
 * - unreachable: the cluster lists it as alive, but it does not answer this machine. It may still serve its clients.
 * - fenced: it runs, but the cluster does not list it as alive.
 * - stopped: its host or its supervisor shows no process.
 * - unknown: the cluster does not list it as alive, and nothing shows its process.
 */
type NodePhase =
  | 'hung'
  | 'serving'
  | 'looping'
  | 'stopping'
  | 'controller'
  | 'starting'
  | 'unreachable'
  | 'fenced'
  | 'stopped'
  | 'unknown'

export interface NodeState {
  readonly id: number
  readonly phase: NodePhase
  /** The time of the oldest evidence for the phase: the cluster snapshot, or an earlier answer of its host. */
  readonly seenAt: Date
  /** Since when the node has left requests unanswered, although it counts as alive or its process runs. */
  readonly silentSince: Date | null
  /** Since when the node has used the controllers' former addresses, while a quorum works elsewhere. */
  readonly strandedSince: Date | null
  /** The node has run after this time, so earlier inspections of its disks are outdated. */
  readonly ranAfter: Date | null
  /** Whether what was declared about the node's disks has expired, so that the question is a repeated one. */
  readonly isAnswerExpired: boolean
  readonly voter: Voter | null
  /** Set if the steps have advised to stop the broker and keep it down, in order to protect records. */
  readonly hold: Hold | null
  /** Whether the step that the operator was last given is to start this node as a broker. */
  readonly isAskedToStart: boolean
  /**
   * Whether a step asked for the node's current or next start. Once the broker has run, any start is its supervisor's.
   */
  readonly isStartedByStep: boolean
  /** Whether this program has stopped the node in such a way that its supervisor cannot restart it. */
  readonly isHeld: boolean
  /** Whether the node is known to be loading its logs, which a restart would begin again. */
  readonly isLoading: boolean
  /** Whether the node is stopped, but a supervisor that the program does not know may be about to restart it. */
  readonly mayBeRestarted: boolean
  readonly restarts: NodeRestarts | null
  /** The proof that the node hangs, as a sentence. Null unless the phase is `hung`. */
  readonly hang: string | null
}

/** How long a broker may be silent before a step deals with it. It exceeds the session timeout, so a dead one is fenced. */
export const SILENCE_MS = 30_000

export interface Evidence {
  readonly reading: Reading
  readonly incident: Incident
}

/** Joins the metadata, the broker's answers, its host, its supervisor and the steps that were begun. */
export function nodeStateOf(evidence: Evidence, id: number): NodeState {
  const {
    reading,
    incident: { progress },
  } = evidence
  const supervised = reading.supervised?.get(id)
  const record = nodeRecordOf(progress, id)
  const { silentSince = null, strandedSince = null, ranAfter = null, voter = null, hold = null } = record
  const hang = hangOf(reading, id, silentSince)
  const { readAt } = reading.snapshot
  const answeredAt = reading.supervisedAt?.get(id) ?? readAt
  return {
    id,
    seenAt: new Date(Math.min(answeredAt.getTime(), readAt.getTime())),
    phase: hang === null ? phaseOf(evidence, id) : 'hung',
    silentSince,
    strandedSince,
    ranAfter,
    isAnswerExpired: record.isAnswerExpired === true,
    voter,
    hold,
    isAskedToStart: brokerAskedToStart(progress) === id,
    isStartedByStep: isStartedByStep(progress, id),
    isHeld: markOf(supervised, 'held') !== null,
    isLoading: supervised?.isLoading === true,
    mayBeRestarted: supervised?.hasJustFailed === true && lastStopOrStartOf(progress, id)?.step?.kind !== 'stop',
    restarts: supervised?.restarts ?? null,
    hang,
  }
}

/** The states of all brokers, and of the other nodes that the quorum, a host or a supervisor has shown, by id. */
export function nodeStatesOf(evidence: Evidence): NodeState[] {
  const { snapshot, supervised } = evidence.reading
  const ids = [...snapshot.brokers, ...(snapshot.nodes ?? []), ...evidence.incident.progress.nodes]
    .map(({ id }) => id)
    .concat([...(supervised?.keys() ?? [])])
  return [...new Set(ids)].sort((a, b) => a - b).map((id) => nodeStateOf(evidence, id))
}

/** The voters of the controller quorum, even while it is lost. Empty if they are unknown, and in ZooKeeper mode. */
export function votersOf({ reading, incident }: Evidence): number[] {
  return votersShownBy(reading.snapshot) ?? nodesWith(incident.progress, 'voter')
}

/** The nodes that a step has taken out of a dynamic quorum, and that are to join it again. */
export function formerVotersOf({ nodes }: Progress): Pick<VoterEntry, 'id' | 'listeners'>[] {
  return nodes.flatMap(({ id, formerVoter }) => (formerVoter ? { id, ...formerVoter } : []))
}

/** Whether the node has no broker role, and is a voter or is to become one again. */
export function isController({ reading, incident }: Evidence, id: number): boolean {
  const { snapshot, configuredVoters = [] } = reading
  if (isDedicatedController(id, snapshot)) return true
  const { voter, formerVoter } = nodeRecordOf(incident.progress, id)
  const isKnown = (voter ?? formerVoter) !== undefined || configuredVoters.some((one) => one.id === id)
  return isKnown && reading.isLive && snapshot.brokers.every((broker) => broker.id !== id)
}

/** "broker 1", or "controller 101" for a node without the broker role. */
export function nodeNameOf(evidence: Evidence, id: number): string {
  return `${isController(evidence, id) ? 'controller' : 'broker'} ${id}`
}

/** The dedicated controllers, while the quorum works. Empty without a quorum, or without metadata that lists the brokers. */
export function controllersBesideQuorum(evidence: Evidence): number[] {
  const { snapshot, isLive } = evidence.reading
  if (!isLive || snapshot.nodes !== undefined || snapshot.quorum === null || hasNoQuorum(snapshot)) return []
  return dedicatedControllersOf(evidence)
}

/** The voters and former voters that have no broker role. */
export function dedicatedControllersOf(evidence: Evidence): number[] {
  const ids = new Set([...votersOf(evidence), ...nodesWith(evidence.incident.progress, 'formerVoter')])
  return [...ids].filter((id) => isController(evidence, id))
}

/**
 * The nodes on the hosts, where a broker counts as starting from the launch of its JVM on. Example: power returns, and
 * systemd starts node 1 with both roles. If node 1 passed for stopped until it locks its directories, the start of
 * controller 2 would give it a quorum, and it could lead with a torn log.
 */
export function nodesOnHosts(evidence: Evidence): NodeOnHost[] | undefined {
  return evidence.reading.snapshot.nodes?.map((node) =>
    node.process === 'stopped' && phaseOf(evidence, node.id) === 'starting' ? { ...node, process: 'starting' } : node,
  )
}

/**
 * Returns the proof that a node hangs, or null. Silence alone proves nothing, because only this machine may be cut off.
 * The proof comes from the broker's host, or from a broker that answers some requests but none for its logs. Unless the
 * whole cluster is down, the silence must also last for `SILENCE_MS`.
 *
 * Example: a garbage collection pauses broker 1 for 20 s. It is fenced, and its host gets no answer, but it is left
 * alone.
 */
function hangOf({ snapshot, supervised }: Reading, id: number, silentSince: Date | null): string | null {
  const isListed = isCountedOn(snapshot.brokers.find((broker) => broker.id === id)?.state) && !hasNoQuorum(snapshot)
  const silentMs = snapshot.readAt.getTime() - (silentSince ?? snapshot.readAt).getTime()
  const canWait = isListed || !(hasNoQuorum(snapshot) || isNoBrokerUp(snapshot))
  if (canWait && silentMs < SILENCE_MS) return null
  if (isListed && snapshot.stalledLeaders?.includes(id))
    return 'It answers other requests, but none for the logs that it leads, as if a disk were stuck.'
  return supervised?.get(id)?.hang ?? null
}

/**
 * Whether the cluster shows that a broker still does its work: it sends heartbeats, and its replication has not stopped.
 * Null if no broker or no controller answers, since the metadata then says nothing about the present.
 *
 * Replication has stopped if the broker is in no ISR of a running leader, or if a partition that it leads has lost all its
 * running followers. Example: broker 1 has reached max.connections. It answers no new client, but stays in every ISR.
 */
export function showsWorkOf(id: number, snapshot: ClusterSnapshot): boolean | null {
  if (hasNoQuorum(snapshot)) return null
  if (!isCountedOn(snapshot.brokers.find((broker) => broker.id === id)?.state)) return false
  if (isNoBrokerUp(snapshot)) return null
  const others = new Set(snapshot.brokers.flatMap((one) => (one.id !== id && one.state === 'up' ? one.id : [])))
  const own = snapshot.partitions.filter((state) => state.replicas.includes(id) && !state.offlineReplicas.includes(id))
  const followed = own.filter(({ leader }) => others.has(knownLeader(leader) ?? id))
  const hasLostFollowers = own.some(
    ({ leader, isr, replicas, offlineReplicas }) =>
      leader === id && isr.length === 1 && replicas.some((one) => others.has(one) && !offlineReplicas.includes(one)),
  )
  return !hasLostFollowers && (followed.length === 0 || followed.some(({ isr }) => isr.includes(id)))
}

function phaseOf(evidence: Evidence, id: number): Exclude<NodePhase, 'hung'> {
  const { reading, incident } = evidence
  const listed = reading.snapshot.brokers.find((broker) => broker.id === id)?.state
  if (listed === 'up') return 'serving'
  if (listed === undefined && isCaughtUpVoter(id, reading.snapshot) && !reading.supervised?.has(id)) return 'controller'
  const { phase, restarts, isLoading } = reading.supervised?.get(id) ?? {}
  const process = reading.snapshot.nodes?.find((node) => node.id === id)?.process
  const last = lastStopOrStartOf(incident.progress, id)?.step
  const isFailing = restarts?.isCrashLoop === true || (last?.kind !== 'stop' && last?.result === 'failed')
  // A start that is loading its logs may succeed.
  if (phase === 'restarting' || (phase !== 'stopped' && isFailing && restarts?.isLoading === false)) return 'looping'
  if (phase === 'stopping') return 'stopping'
  if (process === 'controller' || process === 'starting') return process
  // Without an answer of its host, the controller shows the process: a KRaft broker fetches metadata while it loads.
  const isBegun = pendingChangesOf(incident.progress, id).begun === 'start'
  const fetches = phase === undefined && isBegun && metadataLagOf(id, reading.snapshot.quorum) === 0
  const hasProcess = phase === 'launched' || phase === 'running' || fetches
  const purpose = hasProcess && (listed !== 'fenced' || isLoading) ? purposeOfProcess(evidence, id) : null
  if (purpose !== null) return purpose
  if (listed === 'unreachable') return phase === 'stopped' ? 'stopped' : listed
  if (listed === 'fenced' || hasProcess || process === 'serving') return 'fenced'
  return (phase ?? process) === 'stopped' ? 'stopped' : 'unknown'
}

/**
 * Infers a process's phase from marks and steps, if its directories do not show it. Null for an old process that no
 * step has touched.
 */
function purposeOfProcess(
  { reading, incident: { progress, remembered } }: Evidence,
  id: number,
): 'controller' | 'stopping' | 'starting' | null {
  const supervised = reading.supervised?.get(id)
  const onHost = reading.snapshot.nodes?.find((node) => node.id === id)
  const { begun } = pendingChangesOf(progress, id)
  const isSetUpByHand = onHost?.rolesFile === null && nodeRecordOf(progress, id).voter?.isAsked
  const isBroker = reading.snapshot.brokers.some((broker) => broker.id === id)
  if (!isBroker || markOf(supervised, 'controllerOnly') !== null || begun === 'restoreQuorum') return 'controller'
  if (isSetUpByHand && begun !== 'start') return 'controller'
  if (begun === 'stop') return 'stopping'
  if (supervised?.isLoading) return 'starting'
  const isYoung = supervised?.phase === 'launched'
  // A process that shuts down keeps its locks to the end, so a young one without them is new.
  if (supervised?.restarts != null || (isYoung && onHost?.process === 'stopped')) return 'starting'
  if (markOf(supervised, 'held') !== null) return 'stopping'
  if (begun === 'start') return 'starting'
  if (remembered.declarations?.some(({ broker, by, phase }) => broker === id && by === 'stop' && phase === 'down'))
    return 'stopping'
  return isYoung ? 'starting' : null
}

function isStartedByStep(progress: Progress, broker: number): boolean {
  if (brokerAskedToStart(progress) === broker) return true
  const last = lastStopOrStartOf(progress, broker)
  if (last === undefined || last.step?.kind === 'stop') return false
  const hasServed = last.step?.kind === 'start' && last.step.result === 'done'
  const { ranAfter } = nodeRecordOf(progress, broker)
  return !hasServed && (ranAfter === undefined || ranAfter < last.at)
}
