import { type ClusterSnapshot, isCountedOn } from '../kafka/cluster/snapshot.js'
import { markOf } from '../kafka/cluster/supervision.js'
import type { AdvisedNodes } from './event.js'
import type { Reading } from './reading.js'
import { brokerAskedToStart, type Hold, type Progress, type TimelineEntry, type Voter } from './record.js'
import { lastStopOrStartOf } from './restart-holds.js'

type Nodes = Pick<Progress, 'voters' | 'holds'>

export function hasNoQuorum({ problems }: Pick<ClusterSnapshot, 'problems'>): boolean {
  return problems.some(({ code }) => code === 'noQuorum')
}

/** What a view shows of the processes on the brokers' hosts: their votes, and whether protective stops hold. */
export function observeNodes(progress: Progress, reading: Reading, at: Date): Nodes {
  const { snapshot } = reading
  const starting = brokerAskedToStart(progress)
  const known = progress.voters ?? reading.configuredVoters?.map((id): Voter => ({ id }))
  const voters = (snapshot.quorum?.voters ?? known)?.map(({ id }) =>
    observeVoter(known?.find((voter) => voter.id === id) ?? { id }, reading, id === starting, at),
  )
  const holds = progress.holds?.flatMap((hold): Hold[] => {
    const state = snapshot.brokers.find(({ id }) => id === hold.broker)?.state
    const { broker, quietSince, returns } = hold
    if (isCountedOn(state)) {
      if (quietSince === null) return [hold]
      return broker === starting ? [] : [{ broker, quietSince: null, offset: null, returns: returns + 1 }]
    }
    const isExpectedToVote = voters?.some(({ id, isAsked }) => id === broker && isAsked) === true
    const offset = lastOffsetOf(broker, snapshot, isExpectedToVote)
    const hasAdvanced = offset !== null && offset > (hold.offset ?? -1)
    if (hasAdvanced) return [{ ...hold, quietSince: at, offset }]
    return [state === 'fenced' || quietSince === null ? { ...hold, quietSince: at } : hold]
  })
  return { ...(voters === undefined ? {} : { voters }), ...(holds === undefined ? {} : { holds }) }
}

function observeVoter(voter: Voter, reading: Reading, isStarting: boolean, at: Date): Voter {
  const { snapshot } = reading
  const { aloneSince = at, ...silent } = voter
  const state = snapshot.brokers.find(({ id }) => id === voter.id)?.state
  if (state === 'up') return { id: voter.id }
  if (voter.isAsked !== true && isShownNotToRunAlone(voter.id, reading)) return silent
  if (snapshot.quorum === null) return hasNoQuorum(snapshot) ? silent : voter
  const votes = snapshot.quorum.voters.some(({ id, caughtUp }) => id === voter.id && caughtUp)
  // A combined node votes before its broker answers, too.
  const isBooting = isStarting && voter.isAsked !== true && voter.aloneSince === undefined
  return votes && state === 'down' && !isBooting ? { ...voter, aloneSince } : silent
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

/** Notes what the steps ask for, because the operator may do it before the next reading. */
export function advisedNodes(progress: Progress, { toHold, controllerOnly }: AdvisedNodes): Nodes {
  const { voters, holds = [] } = progress
  const kept = holds.filter(
    ({ broker, quietSince, returns }) =>
      quietSince !== null || returns > 0 || toHold.includes(broker) || mayBeStopping(progress, broker),
  )
  const added = toHold
    .filter((id) => !kept.some(({ broker }) => broker === id))
    .map((broker): Hold => ({ broker, quietSince: null, offset: null, returns: 0 }))
  const asked = (voter: Voter): Voter => (controllerOnly.includes(voter.id) ? { ...voter, isAsked: true } : voter)
  return {
    ...(voters === undefined ? {} : { voters: voters.map(asked) }),
    ...(holds.length + added.length === 0 ? {} : { holds: [...kept, ...added] }),
  }
}

/**
 * Whether the broker's stop may be under way, although the steps no longer list it.
 *
 * A broker that shuts down stops answering while the metadata still counts on it. A reading in between cannot see its
 * log, and so finds no reason to stop it. Example: the emptied broker 1 is shutting down, and the only step is to wait
 * for its answer. If that ended its hold, broker 3 would be started at once, while a supervisor restarts broker 1.
 */
function mayBeStopping(progress: Progress, broker: number): boolean {
  const asked = progress.asked?.step
  const last = lastStopOrStartOf(progress, broker)?.step
  return (asked?.kind === 'stop' && asked.broker === broker) || (last?.kind === 'stop' && last.result === 'begun')
}

/** The steps that start a voter, by a command or by hand, and whose effect the view shows for the first time. */
export function startedVoters(
  { timeline, voters = [] }: Progress,
  { nodes, quorum }: ClusterSnapshot,
): NonNullable<TimelineEntry['step']>[] {
  const running =
    nodes?.filter(({ process }) => process === 'controller') ?? quorum?.voters.filter(({ caughtUp }) => caughtUp) ?? []
  return running.flatMap(({ id }) => {
    const last = timeline.findLast(({ step }) => step?.kind === 'restoreQuorum' && step.broker === id)?.step
    if (last !== undefined) return last?.result === 'begun' ? { ...last, result: 'done' as const } : []
    if (nodes === undefined || !voters.some((voter) => voter.id === id && voter.isAsked)) return []
    const [kind, title] = ['restoreQuorum', `Start node ${id} as a controller only.`]
    return { id: `${kind}-${id}`, kind, title, reason: '', broker: id, partitions: [], result: 'done' as const }
  })
}
