import { effectOfStopping } from '../incident/detectors/stopping-cost.js'
import { hasNoQuorum } from '../incident/nodes/observe-nodes.js'
import type { Capabilities } from '../kafka/cluster/cluster.js'
import { replicaDirs } from '../kafka/cluster/replica-dirs.js'
import {
  type Broker,
  type BrokerState,
  byTopicPartition,
  type ClusterSnapshot,
  isCountedOn,
  mayHideTopics,
  type PartitionState,
} from '../kafka/cluster/snapshot.js'
import { isUnderMinIsr } from '../kafka/replication/in-sync.js'
import { clusterContext } from '../kafka/replication/planning-context.js'
import { acceptableAsLeader, predictedWinner } from '../kafka/replication/predicted-winner.js'
import { addTo } from '../lib/groups.js'
import { stopEndsQuorum, type VoterRunModes } from './steps/quorum-rules.js'

/**
 * One part of a cluster that can fail. `stopsBroker` says whether the broker exits if that log directory fails, and is
 * null if that is unknown.
 */
export type Failure =
  | { readonly kind: 'broker'; readonly broker: number }
  | { readonly kind: 'controller'; readonly controller: number }
  | { readonly kind: 'rack'; readonly rack: string; readonly brokers: readonly number[] }
  | { readonly kind: 'logDir'; readonly broker: number; readonly path: string; readonly stopsBroker: boolean | null }

/**
 * What a failure does to a partition that has a leader now.
 * - electedUncleanly: a replica outside the ISR becomes the leader, so acknowledged records may be lost.
 * - refusingWrites: it has a leader, and writes with acks=all fail. One that refuses them already is not counted.
 * - unknown: a setting of its topic, or the directory of its replica, was not reported.
 */
export type FailureEffect = 'offline' | 'electedUncleanly' | 'refusingWrites' | 'unknown'

/** The partitions are sorted. While `quorum` or `stopsBroker` is unknown, they are those of the better case. */
export interface FailureCost extends Readonly<Record<FailureEffect, readonly PartitionState[]>> {
  readonly failure: Failure
  readonly quorum: 'survives' | 'lost' | 'unknown'
}

/** What could not be read, so that a failure may cost more than is predicted, or is not predicted at all. */
interface UnknownCosts {
  /** The voters are not reported, as in ZooKeeper mode. */
  readonly quorum: boolean
  /** The running brokers and voters without a rack. Kafka reports none for a dedicated controller. */
  readonly racksOf: readonly number[]
  /** The running brokers that have not described all their log directories, or which one has the metadata log. */
  readonly logDirsOf: readonly number[]
  /** The topics whose settings were not read. */
  readonly settingsOf: readonly string[]
  /** Dedicated controllers may allow unclean elections by a default of their own, which no broker reports. */
  readonly uncleanDefault: boolean
  readonly hiddenTopics: boolean
}

export interface FailureCosts {
  /** The worst first. */
  readonly failures: readonly FailureCost[]
  /** The topics that have a partition with only one replica. */
  readonly singleReplicaTopics: readonly string[]
  /** The topics with unclean.leader.election.enable. */
  readonly uncleanTopics: readonly string[]
  readonly unknown: UnknownCosts
}

export interface FailureFacts {
  /** With the replicas of each log directory, the configurations of all topics, and the ELR under min ISR. */
  readonly snapshot: ClusterSnapshot
  readonly capabilities: Pick<Capabilities, 'elr'>
  readonly voters: VoterRunModes
  /** The directory of each broker's metadata log. Null in ZooKeeper mode, and absent if it is unknown. */
  readonly metadataDirs: ReadonlyMap<number, string | null>
}

interface Facts extends FailureFacts {
  readonly states: ReadonlyMap<number, BrokerState>
  /** By broker, the partitions with a leader in whose ISR it is. No other partition notices its failure. */
  readonly inSyncOn: ReadonlyMap<number, readonly PartitionState[]>
}

/** Predicts what the sudden failure of each running broker, rack, log directory and controller would cost. */
export function failureCostsOf(given: FailureFacts): FailureCosts {
  const { snapshot, voters } = given
  const { partitions, topicConfigs } = snapshot
  const inSyncOn = new Map<number, PartitionState[]>()
  for (const state of partitions) if (state.leader !== null) for (const id of state.isr) addTo(inSyncOn, id, state)
  const facts = { ...given, inSyncOn, states: clusterContext(snapshot).brokers }
  const runningVoters = [...voters].flatMap(([id, runs]) => (runs === 'stopped' ? [] : id))
  const brokers = snapshot.brokers.filter(({ id, state }) => isCountedOn(state) || runningVoters.includes(id))
  const controllers = runningVoters.filter((id) => !facts.states.has(id))
  const racksOf = [...brokers.flatMap(({ id, rack }) => (rack === null ? id : [])), ...controllers]
  const failures = [
    ...rackCosts(brokers, racksOf, facts),
    ...brokers.map(({ id }) => costOfNodes({ kind: 'broker', broker: id }, [id], facts)),
    ...controllers.map((id) => costOfNodes({ kind: 'controller', controller: id }, [id], facts)),
    ...brokers.flatMap(({ id }) => logDirCosts(id, facts)),
  ]
  const topics = topicsOf(partitions)
  return {
    failures: failures.sort(worstFirst),
    singleReplicaTopics: topicsOf(partitions.filter(({ replicas }) => replicas.length === 1)),
    uncleanTopics: topics.filter((topic) => topicConfigs.get(topic)?.uncleanLeaderElection === true),
    unknown: {
      quorum: voters.size === 0,
      racksOf,
      logDirsOf: brokers.flatMap(({ id, state }) => (isCountedOn(state) && !areDirsKnown(id, facts) ? id : [])),
      settingsOf: topics.filter((topic) => topicConfigs.get(topic)?.minInsyncReplicas == null),
      uncleanDefault:
        controllers.length > 0 && topics.some((topic) => topicConfigs.get(topic)?.uncleanLeaderElectionOfBroker),
      hiddenTopics: mayHideTopics(snapshot),
    },
  }
}

function topicsOf(partitions: readonly PartitionState[]): string[] {
  const topics = new Set<string>()
  for (const { topic } of partitions) topics.add(topic)
  return [...topics]
}

function worstFirst(a: FailureCost, b: FailureCost): number {
  return (
    Number(b.quorum === 'lost') - Number(a.quorum === 'lost') ||
    b.offline.length + b.electedUncleanly.length - a.offline.length - a.electedUncleanly.length ||
    b.refusingWrites.length - a.refusingWrites.length ||
    b.unknown.length - a.unknown.length ||
    Number(b.quorum === 'unknown') - Number(a.quorum === 'unknown')
  )
}

/** A voter whose rack is unknown may be in any of them. */
function rackCosts(brokers: readonly Broker[], withoutRack: readonly number[], facts: Facts): FailureCost[] {
  return [...Map.groupBy(brokers, ({ rack }) => rack)].flatMap(([rack, members]) => {
    if (rack === null) return []
    const ids = members.map(({ id }) => id)
    const cost = costOfNodes({ kind: 'rack', rack, brokers: ids }, ids, facts)
    const mayEndQuorum = cost.quorum === 'survives' && endsQuorum(facts.voters, [...ids, ...withoutRack])
    return mayEndQuorum ? { ...cost, quorum: 'unknown' } : cost
  })
}

/** A broker exits when its last log directory fails, or the one with its metadata log, which by default is the first. */
function logDirCosts(broker: number, facts: Facts): FailureCost[] {
  const dirs = facts.snapshot.logDirs?.filter((dir) => dir.broker === broker && dir.state !== 'offline') ?? []
  const metadataDir = facts.metadataDirs.get(broker)
  const ifOnlyReplicasFail = quorumWithout([], facts)
  const inSync = facts.inSyncOn.get(broker) ?? []
  const atRisk = affectedBy(costOf(ifOnlyReplicasFail, [broker], dirs.length > 1 ? inSync : [], facts))
  // Indexing the directories of all replicas is slow in a large cluster, so it is done only if a partition is at risk.
  const dirOf = replicaDirs(atRisk.length > 0 ? dirs : [])
  const atRiskIn = Map.groupBy(atRisk, (state) => dirOf.get(state))
  return dirs.map(({ path }): FailureCost => {
    const stopsBroker = dirs.length === 1 || (metadataDir === undefined ? null : metadataDir === path)
    const failure: Failure = { kind: 'logDir', broker, path, stopsBroker }
    if (stopsBroker) return costOfNodes(failure, [broker], facts)
    const mayEndQuorum = stopsBroker === null && endsQuorum(facts.voters, [broker])
    const cost = costOf(mayEndQuorum ? 'unknown' : ifOnlyReplicasFail, [broker], atRiskIn.get(path) ?? [], facts)
    return { ...cost, failure, unknown: cost.unknown.concat(atRiskIn.get(undefined) ?? []).sort(byTopicPartition) }
  })
}

function areDirsKnown(broker: number, { snapshot, metadataDirs }: Facts): boolean {
  const dirs = snapshot.logDirs?.filter((dir) => dir.broker === broker) ?? []
  return (
    dirs.length > 0 && dirs.every(({ state }) => state !== 'unknown') && (dirs.length === 1 || metadataDirs.has(broker))
  )
}

/** The partitions that a failure affects, or may, the worst effect first. */
export function affectedBy({
  offline,
  electedUncleanly,
  refusingWrites,
  unknown,
}: Pick<FailureCost, FailureEffect>): PartitionState[] {
  return offline.concat(electedUncleanly, refusingWrites, unknown)
}

function costOfNodes(failure: Failure, nodes: readonly number[], facts: Facts): FailureCost {
  const [only] = nodes
  const inSync =
    only !== undefined && nodes.length === 1
      ? (facts.inSyncOn.get(only) ?? [])
      : facts.snapshot.partitions.filter(({ leader, isr }) => leader !== null && isr.some((id) => nodes.includes(id)))
  return { failure, ...costOf(quorumWithout(nodes, facts), nodes, inSync, facts) }
}

function quorumWithout(nodes: readonly number[], { snapshot, voters }: Facts): FailureCost['quorum'] {
  if (hasNoQuorum(snapshot) || endsQuorum(voters, nodes)) return 'lost'
  return voters.size === 0 ? 'unknown' : 'survives'
}

function endsQuorum(voters: VoterRunModes, [node, ...others]: readonly number[]): boolean {
  if (node === undefined) return false
  if (stopEndsQuorum(voters, node)) return true
  return endsQuorum(voters.has(node) ? new Map([...voters, [node, 'stopped']]) : voters, others)
}

/** @param inSync the partitions that lose their in-sync replicas on these brokers */
function costOf(
  quorum: FailureCost['quorum'],
  brokers: readonly number[],
  inSync: readonly PartitionState[],
  facts: Facts,
): Omit<FailureCost, 'failure'> {
  const failed = new Set(brokers)
  const effectOn = quorum === 'lost' ? effectWithoutQuorum : effectWithQuorum
  const cost = { offline: [], electedUncleanly: [], refusingWrites: [], unknown: [] } as Record<
    FailureEffect,
    PartitionState[]
  >
  for (const state of inSync) {
    const effect = effectOn(failed, state, facts)
    if (effect !== null) cost[effect].push(state)
  }
  return { quorum, ...cost }
}

function effectWithQuorum(failed: ReadonlySet<number>, state: PartitionState, facts: Facts): FailureEffect | null {
  const effect = effectOfStopping(failed, state, facts.snapshot.topicConfigs)
  if (effect === 'offline') return effectOfLosingIsr(failed, state, facts)
  return effect === null ? null : effect === 'underMinIsr' ? 'refusingWrites' : 'unknown'
}

/**
 * A partition that loses its whole ISR can still get a leader: a running member of the ELR, or any running replica if
 * its topic allows unclean elections. One with an ELR is under min ISR already, so its clients notice no change.
 */
function effectOfLosingIsr(failed: ReadonlySet<number>, state: PartitionState, facts: Facts): FailureEffect | null {
  const wasAcceptable = acceptableAsLeader(state, facts.states)
  const hasElr = facts.capabilities.elr && isUnderMinIsr(state, facts.snapshot)
  const roles = hasElr ? { ...state, isr: [], elr: state.elr && [...state.elr, ...state.isr] } : state
  const cause = hasElr && state.elr === null ? 'touch' : 'unclean'
  const winner = predictedWinner(roles, state.replicas, (id) => !failed.has(id) && wasAcceptable(id), cause)
  if (winner.kind !== 'broker') return winner.kind === 'none' ? 'offline' : 'unknown'
  if (winner.by !== 'order') return null
  const isUnclean = facts.snapshot.topicConfigs.get(state.topic)?.uncleanLeaderElection ?? null
  return isUnclean === null ? 'unknown' : isUnclean ? 'electedUncleanly' : 'offline'
}

/**
 * Without a quorum no leader is elected, and no ISR shrinks. So a partition stays without its failed leader, and a
 * write with acks=all waits for its failed follower until it times out, however many replicas are left.
 */
function effectWithoutQuorum(failed: ReadonlySet<number>, state: PartitionState, facts: Facts): FailureEffect | null {
  if (typeof state.leader !== 'number') return 'unknown'
  if (failed.has(state.leader)) return 'offline'
  return isUnderMinIsr(state, facts.snapshot) ? null : 'refusingWrites'
}
