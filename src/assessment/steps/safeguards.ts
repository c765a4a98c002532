import type { AdvisedNodes } from '../../incident/event.js'
import type { Reading } from '../../incident/reading.js'
import type { Hold } from '../../incident/record.js'
import { alarmOf, blockersOf } from './check-start.js'
import {
  isWorkOn,
  keepingQuorum,
  nodeAtWork,
  restoreQuorum,
  type Voters,
  votersAfter,
  votersOf,
} from './quorum-rules.js'
import { nextProposals } from './rules.js'
import { type Action, mustHold, type ProposedStep, type Step } from './step.js'
import { quorumSteps } from './voter-rules.js'
import type { World } from './world.js'

/** The processes on the brokers' hosts. The rules choose stops and starts by the logs; these decide how they are done. */
export interface Nodes {
  readonly voters: Voters
  readonly unheld: Unheld
}

export function nodesOf(world: World): Nodes {
  return { voters: votersOf(world.reading.snapshot, world.incident.progress.voters), unheld: unheldIn(world) }
}

export function nodesAfter(world: World, { voters, unheld }: Nodes, { action }: ProposedStep): Nodes {
  return { voters: votersAfter(voters, action), unheld: unheldAfter(world, unheld, action) }
}

/** The steps that can be done next, such that the quorum stays and protective stops hold. Empty: none is left. */
export function safeProposals(world: World, { voters, unheld }: Nodes): readonly ProposedStep[] {
  const guarded = (of: World): ProposedStep[] => {
    const drafts = nextProposals(of)
    const safe = drafts.map((draft) => keepingQuorum(of, voters, keepingHolds(of, unheld, draft)))
    // Starts that wait for a hold, or bring a voter back, are not independent.
    return drafts[0]?.action.kind !== 'start' || safe.every(isPlainStart) ? safe : safe.slice(0, 1)
  }
  const { nodes, brokers } = world.reading.snapshot
  const lost = alarmOf(world, 'noQuorum')
  const alarms = world.reading.alarms.filter((alarm) => alarm !== lost)
  const asIfRestored = lost === undefined ? world : { ...world, reading: { ...world.reading, alarms } }
  if (nodes !== undefined && brokers.every(({ state }) => state !== 'up')) {
    const first = quorumSteps(world, nodes)
    return first.length > 0 ? first : guarded(asIfRestored)
  }
  if (lost === undefined) return guarded(world)
  const node = nodeAtWork(world, voters)
  const work = node === null ? [] : guarded(asIfRestored)
  if (work.length > 0 && work.every(({ action }) => isWorkOn(node, action))) return work
  const onHosts = nodes === undefined ? [] : quorumSteps(world, nodes)
  return onHosts.length > 0 ? onHosts : [restoreQuorum(world, voters, lost.text)]
}

/** Without a quorum the metadata may be stale, so no forecast goes beyond the steps that bring the quorum back. */
export function endsForecast(world: World, action: Action): boolean {
  if (action.kind === 'wait' && (action.until === 'fenced' || action.until === 'started')) return true
  if (action.kind === 'restoreQuorum') return action.start === undefined
  const isPreparing = world.reading.snapshot.nodes !== undefined && ['inspect', 'remedy'].includes(action.kind)
  return alarmOf(world, 'noQuorum') !== undefined && !isPreparing
}

function isPlainStart({ action }: ProposedStep): boolean {
  return action.kind === 'start' && action.controllerOnly === undefined && action.restoreRoles === undefined
}

/** On a host that is reached, the disks are looked at and remedied after any stop, so a repair's stop has to hold too. */
function isToHold(action: Action, reading: Reading): action is Action & { readonly kind: 'stop' } {
  return mustHold(action) || (action.kind === 'stop' && reading.hostsVia !== undefined)
}

/** What the incident record has to know of a path. */
export function nodesAskedBy(steps: readonly Step[], reading: Reading): AdvisedNodes {
  const next = steps[0]?.action
  return {
    toHold: steps.flatMap(({ action }) => (isToHold(action, reading) ? [action.broker] : [])),
    controllerOnly: next !== undefined && 'controllerOnly' in next ? next.controllerOnly : [],
  }
}

/** A supervisor's restart, and a JVM's boot up to its first request to the controllers, take less than this. ms */
const HOLD_MS = 30_000
/** A simulated broker needs no time to boot. ms */
const SIMULATED_HOLD_MS = 3_000

/** The brokers whose protective stop is not yet seen to hold. */
type Unheld = ReadonlySet<number>

function holdMsOf({ reading }: World): number {
  return reading.holdMs ?? (reading.snapshot.simulated ? SIMULATED_HOLD_MS : HOLD_MS)
}

export function unheldIn(world: World): Unheld {
  const { holds = [], timeline } = world.incident.progress
  const now = world.reading.snapshot.readAt.getTime()
  const isSkipped = ({ broker }: Hold): boolean => {
    const last = timeline.findLast(({ step }) => step?.broker === broker && ['stop', 'wait'].includes(step.kind))?.step
    return last?.result === 'skipped' && last.id === `hold-${broker}`
  }
  const isOpen = (hold: Hold): boolean =>
    hold.quietSince !== null && Math.max(0, now - hold.quietSince.getTime()) < holdMsOf(world) && !isSkipped(hold)
  return new Set(holds.filter(isOpen).map(({ broker }) => broker))
}

function unheldAfter(world: World, unheld: Unheld, action: Action): Unheld {
  if (isToHold(action, world.reading) && holdMsOf(world) > 0) return new Set([...unheld, action.broker])
  const isSeen = action.kind === 'wait' && action.until === 'held'
  if (isSeen) return new Set()
  return action.kind === 'start' ? new Set([...unheld].filter((id) => id !== action.broker)) : unheld
}

/** The stopped broker that may be booting unseen, and must not run beside the one that starts. Null: there is none. */
export function unheldFor(world: World, unheld: Unheld, starting: number): number | null {
  return [...unheld].find((id) => id !== starting && blockersOf(world, id).length > 0) ?? null
}

/**
 * A start waits for the stops that it relies on. An election does not: it ends the danger, while a wait would give the
 * stopped broker time to return and be elected.
 */
function keepingHolds(world: World, unheld: Unheld, draft: ProposedStep): ProposedStep {
  const { action, accept = [] } = draft
  if (action.kind === 'start') {
    const broker = unheldFor(world, unheld, action.broker)
    const seconds = Math.ceil(holdMsOf(world) / 1_000)
    return broker === null ? draft : { action: { kind: 'wait', until: 'held', broker, seconds }, partitions: [] }
  }
  if (!isToHold(action, world.reading)) return draft
  const { returns = 0 } = world.incident.progress.holds?.find(({ broker }) => broker === action.broker) ?? {}
  return returns === 0 ? draft : { ...draft, action: { ...action, returns }, accept: [...accept, 'supervised'] }
}
