import { strandedBesideQuorum } from '../../kafka/cluster/nodes.js'
import { type ClusterSnapshot, isCaughtUpVoter, isCountedOn } from '../../kafka/cluster/snapshot.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import type { AdvisedNodes } from '../state/event.js'
import {
  changedNodes,
  type Hold,
  type NodeRecord,
  type NodeRecords,
  nodeRecordOf,
  nodesWith,
  type Voter,
} from '../state/node-records.js'
import { brokerAskedToStart, type Progress, type TimelineEntry } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { pendingChangesOf } from './restart-holds.js'

export function hasNoQuorum({ problems }: Pick<ClusterSnapshot, 'problems'>): boolean {
  return problems.some(({ code }) => code === 'noQuorum')
}

/** The voters' ids, or undefined if the snapshot has none. The hosts are read only where no quorum can be trusted. */
export function votersShownBy({ nodes, quorum }: Pick<ClusterSnapshot, 'nodes' | 'quorum'>): number[] | undefined {
  const onHosts = nodes?.filter(({ isVoter }) => isVoter) ?? []
  return (onHosts.length > 0 ? onHosts : quorum?.voters)?.map(({ id }) => id)
}

/** What a reading shows of the nodes' processes: whether they vote or find the quorum, and whether protective stops hold. */
export function observeNodes(progress: Progress, reading: Reading, at: Date): NodeRecord[] {
  const known = votersShownBy(reading.snapshot) ?? nodesWith(progress, 'voter')
  const voters = known.length > 0 ? known : (reading.configuredVoters ?? []).map(({ id }) => id)
  const stranded = strandedBesideQuorum(reading.snapshot.nodes ?? []).map(({ id }) => id)
  return changedNodes(progress, [...voters, ...stranded], (node) => {
    const isAskedToStart = node.id === brokerAskedToStart(progress)
    const voter = voters.includes(node.id) ? observeVoter(node, reading, isAskedToStart, at) : undefined
    const hasRejoined = isCaughtUpVoter(node.id, reading.snapshot) && reading.snapshot.nodes === undefined
    return {
      voter,
      strandedSince: stranded.includes(node.id) && (node.strandedSince ?? at),
      formerVoter: !hasRejoined && node.formerVoter,
      hold: observeHold(node, reading, isAskedToStart, at),
    }
  })
}

/**
 * Updates a hold, which is the advice that a broker stays down. `quietSince` begins again at each sign of life: the
 * broker runs while fenced, or has fetched further in the metadata log. If a stopped broker counts as alive again, the
 * hold ends where a step has asked for that start. Otherwise it stays, and counts one more of its `returns`.
 */
function observeHold(
  { id, hold, voter }: NodeRecord,
  { snapshot }: Reading,
  isAskedToStart: boolean,
  at: Date,
): Hold | undefined {
  if (hold === undefined) return undefined
  const state = snapshot.brokers.find((broker) => broker.id === id)?.state
  if (isCountedOn(state)) {
    if (hold.quietSince === null) return hold
    return isAskedToStart ? undefined : { quietSince: null, offset: null, returns: hold.returns + 1 }
  }
  const offset = lastOffsetOf(id, snapshot, voter?.isAsked === true)
  if (offset !== null && offset > (hold.offset ?? -1)) return { ...hold, quietSince: at, offset }
  return state === 'fenced' || hold.quietSince === null ? { ...hold, quietSince: at } : hold
}

/**
 * Tracks since when a voter has run as a controller only (`aloneSince`): it keeps up with the quorum while its broker
 * is down. `isAsked` means that a step has asked for that.
 */
function observeVoter(
  { id: node, voter = {} }: NodeRecord,
  reading: Reading,
  isAskedToStart: boolean,
  at: Date,
): Voter {
  const { snapshot } = reading
  const { aloneSince = at, ...notAlone } = voter
  const state = snapshot.brokers.find(({ id }) => id === node)?.state
  if (state === 'up') return {}
  if (voter.isAsked !== true && isShownNotToRunAlone(node, reading)) return notAlone
  if (snapshot.quorum === null) return hasNoQuorum(snapshot) ? notAlone : voter
  const votes = isCaughtUpVoter(node, snapshot)
  // The quorum works without this node, and a step now asks for its broker, so the request for a controller has lapsed.
  // Otherwise the vote of the starting node would pass for a run as a controller only, which a step would then undo.
  if (!votes && isAskedToStart && snapshot.nodes === undefined) return {}
  // A combined node votes before its broker answers, too.
  const isBooting = isAskedToStart && voter.isAsked !== true && voter.aloneSince === undefined
  return votes && state === 'down' && !isBooting ? { ...voter, aloneSince } : notAlone
}

/**
 * Whether the node's supervisor or its restarts rule out that it runs as a controller only. The quorum reports a voter
 * as caught up for a while after each exit. A host without a supervisor may just not see the process.
 */
function isShownNotToRunAlone(id: number, { supervised }: Reading): boolean {
  const node = supervised?.get(id)
  if (node === undefined || markOf(node, 'controllerOnly') !== null) return false
  return node.restarts !== null || (node.name !== null && node.phase === 'stopped')
}

/** A starting broker fetches the metadata log and registers long before its port opens, and both raise this offset. */
function lastOffsetOf(
  broker: number,
  { quorum, controllers }: ClusterSnapshot,
  isExpectedToVote: boolean,
): number | null {
  const offsets = [
    controllers?.history?.brokers.get(broker)?.epoch,
    quorum?.observers.get(broker),
    isExpectedToVote ? null : quorum?.voters.find(({ id }) => id === broker)?.logEndOffset,
  ].flatMap((offset) => offset ?? [])
  return offsets.length === 0 ? null : Math.max(...offsets)
}

/**
 * Notes what the steps ask for, because the operator may do it before the next reading.
 *
 * A hold stays while its stop is pending, even if the steps no longer list it. A broker that shuts down stops answering
 * while the metadata still counts on it, and a reading in between finds no reason to stop it. Example: the emptied
 * broker 1 is shutting down, and the only step is to wait for its answer. If that ended its hold, broker 3 would be
 * started at once, while a supervisor restarts broker 1.
 */
export function advisedNodes(progress: Progress, { toHold, controllerOnly }: AdvisedNodes): NodeRecords {
  const nodes = changedNodes(progress, toHold, ({ id, voter, hold }) => {
    const { asked, begun } = pendingChangesOf(progress, id)
    const isInForce = hold && (hold.quietSince !== null || hold.returns > 0 || asked === 'stop' || begun === 'stop')
    return {
      voter: voter && controllerOnly.includes(id) ? { ...voter, isAsked: true } : voter,
      hold: toHold.includes(id) ? (hold ?? { quietSince: null, offset: null, returns: 0 }) : isInForce && hold,
    }
  })
  return { nodes }
}

/**
 * The timeline entries for voters that a step has started as controllers only, by a command or by hand, and that this
 * snapshot is the first to show running.
 */
export function startedVoters(
  progress: Progress,
  { nodes, quorum }: ClusterSnapshot,
): NonNullable<TimelineEntry['step']>[] {
  const running =
    nodes?.filter(({ isVoter, process }) => isVoter && process === 'controller') ??
    quorum?.voters.filter(({ caughtUp }) => caughtUp) ??
    []
  return running.flatMap(({ id }) => {
    const last = progress.timeline.findLast(({ step }) => step?.kind === 'restoreQuorum' && step.broker === id)?.step
    if (last !== undefined) return last?.result === 'begun' ? { ...last, result: 'done' as const } : []
    if (nodes === undefined || !nodeRecordOf(progress, id).voter?.isAsked) return []
    const [kind, title] = ['restoreQuorum', `Start node ${id} as a controller only.`]
    return { id: `${kind}-${id}`, kind, title, reason: '', broker: id, partitions: [], result: 'done' as const }
  })
}
