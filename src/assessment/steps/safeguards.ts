import { type NodeState, nodeStateOf, nodeStatesOf, nodesOnHosts } from '../../incident/nodes/node-state.js'
import type { AdvisedNodes } from '../../incident/state/event.js'
import type { Reading } from '../../incident/state/reading.js'
import { isZookeeperBlackout } from '../../kafka/cluster/snapshot.js'
import { findActiveAlarm, startBlockersOf } from './check-start.js'
import { addingReplacedVoter, stepsAfterQuorumWait } from './controller-rules.js'
import {
  adaptedToKeepQuorum,
  restoreQuorumStep,
  stopEndsQuorum,
  type VoterRunModes,
  voterRunModesAfter,
  voterRunModesOf,
  voterStoppedByStepThatRestoresQuorum,
  worksOnNodeWithoutQuorum,
} from './quorum-rules.js'
import { stallText } from './quorum-text.js'
import { holdRestartingNodes } from './restart-rules.js'
import { nextStepsFromRules } from './rules.js'
import { awaitingStartingBroker } from './starting-brokers.js'
import type { Action, ProposedStep, Step } from './step.js'
import { holdsRestartingNode, mustKeepBrokerDown } from './step-queries.js'
import { returningStrayLogsFirst } from './stray-rules.js'
import { quorumRecoverySteps } from './voter-rules.js'
import type { World } from './world.js'

/**
 * Which voters run, and which stopped brokers a supervisor may still restart. The rules choose stops and starts by the
 * logs alone. `nextStepsWithSafeguards` then uses this state to adapt those steps.
 */
export interface VotersAndUnconfirmedStops {
  readonly voters: VoterRunModes
  readonly unheld: UnconfirmedStops
}

export function votersAndUnconfirmedStopsOf(world: World): VotersAndUnconfirmedStops {
  return {
    voters: voterRunModesOf(world),
    unheld: stoppedBrokersThatMayRestart(world),
  }
}

export function votersAndUnconfirmedStopsAfter(
  world: World,
  { voters, unheld }: VotersAndUnconfirmedStops,
  { action }: ProposedStep,
): VotersAndUnconfirmedStops {
  return { voters: voterRunModesAfter(voters, action), unheld: unheldAfter(world, unheld, action) }
}

/**
 * The next steps of the rules, adapted so that the quorum survives and stopped brokers stay down. Empty if none is
 * left.
 *
 * While a broker runs and the controllers have a quorum, the rules decide. Otherwise, nodes in a crash loop are first
 * stopped and kept down (held), and then the quorum is restored. One exception: if a step's own stop of a voter has
 * ended the quorum, the work on that node's disks comes first.
 */
export function nextStepsWithSafeguards(
  world: World,
  { voters, unheld }: VotersAndUnconfirmedStops,
  propose = nextStepsFromRules,
): readonly ProposedStep[] {
  const remaining = stepsAfterQuorumWait(world)
  if (remaining !== null) return remaining
  const adapted = (of: World): ProposedStep[] => {
    const proposals = returningStrayLogsFirst(of, propose(of))
    // The vote of a restarting node comes and goes, so its hold does not try to keep the quorum.
    if (proposals.some(({ action }) => holdsRestartingNode(action)))
      return proposals.map((hold) => withQuorumRisk(voters, hold))
    const safe = proposals.map((proposed) =>
      addingReplacedVoter(of, adaptedToKeepQuorum(of, voters, keepingHolds(of, unheld, proposed))),
    )
    // Several starts are offered together only if none of them has to wait or changes a voter's roles.
    if (proposals[0]?.action.kind !== 'start' || safe.every(isPlainStart)) return safe
    // The starts may run in any order, so a stopped voter comes before one whose restart would end the quorum.
    return safe.toSorted((a, b) => Number(endsQuorum(a)) - Number(endsQuorum(b))).slice(0, 1)
  }
  const guarded = (of: World): readonly ProposedStep[] => awaitingStartingBroker(of, adapted(of))
  const nodes = nodesOnHosts(world)
  const isAllDown = nodes !== undefined && world.reading.snapshot.brokers.every(({ state }) => state !== 'up')
  const lost = findActiveAlarm(world, 'noQuorum')
  const alarms = world.reading.alarms.filter((alarm) => alarm !== lost)
  const asIfRestored = lost === undefined ? world : { ...world, reading: { ...world.reading, alarms } }
  const holds = isAllDown || lost !== undefined ? holdRestartingNodes(world) : []
  if (holds.length > 0) return holds
  if (isZookeeperBlackout(world.reading.snapshot)) return guarded(world)
  if (isAllDown) {
    const first = quorumRecoverySteps(world, nodes)
    return first.length > 0 ? first : guarded(asIfRestored)
  }
  if (lost === undefined) return guarded(world)
  const node = voterStoppedByStepThatRestoresQuorum(world, voters)
  const work = node === null ? [] : guarded(asIfRestored)
  if (work.length > 0 && work.every(({ action }) => worksOnNodeWithoutQuorum(node, action))) return work
  const onHosts = nodes === undefined ? [] : quorumRecoverySteps(world, nodes)
  if (onHosts.length > 0) return onHosts
  // Unless the hosts were read, the alarm of a KRaft cluster says no more than the title of the step.
  const causes = nodes === undefined && !world.reading.snapshot.usesZookeeper ? [] : [lost.text, stallText(nodes)]
  return [restoreQuorumStep(world, voters, causes.filter(Boolean).join('. '))]
}

/** Adds the risk 'endQuorum' to the stop of a hung broker if the quorum needs its node, which may still be voting. */
function withQuorumRisk(voters: VoterRunModes, hold: ProposedStep): ProposedStep {
  const { action, accept = [] } = hold
  const mayVote = action.kind === 'stop' && action.hang !== undefined && voters.size > 1
  return mayVote && stopEndsQuorum(voters, action.broker) ? { ...hold, accept: [...accept, 'endQuorum'] } : hold
}

function endsQuorum({ accept = [] }: ProposedStep): boolean {
  return accept.includes('endQuorum')
}

function isPlainStart({ action }: ProposedStep): boolean {
  return action.kind === 'start' && action.controllerOnly === undefined && action.restoreRoles === undefined
}

/**
 * Whether the step stops a broker that must then stay down. If this program can reach the hosts, that is true of every
 * stop, because later steps work on the broker's disks. The hold of a restarting node is confirmed on its host instead.
 */
function isToHold(action: Action, reading: Reading): action is Action & { readonly kind: 'stop' } {
  return (
    mustKeepBrokerDown(action) ||
    (action.kind === 'stop' && action.cause !== 'restarts' && reading.hostsVia !== undefined)
  )
}

/** What the incident state must track for these steps: brokers that must stay down, and nodes to run as controllers only. */
export function nodesToHoldOrRunAsController(steps: readonly Step[], reading: Reading): AdvisedNodes {
  const next = steps[0]?.action
  return {
    toHold: steps.flatMap(({ action }) => (isToHold(action, reading) ? [action.broker] : [])),
    controllerOnly: next !== undefined && 'controllerOnly' in next ? next.controllerOnly : [],
  }
}

/**
 * How long a stopped broker must show no sign of life before its stop counts as confirmed. If a supervisor restarts the
 * broker, the controllers notice that within this time.
 */
const STOP_CONFIRMATION_MS = 30_000
/** Replaces `STOP_CONFIRMATION_MS` in the simulator, where a broker needs no time to boot. */
const SIMULATED_STOP_CONFIRMATION_MS = 3_000

/** The brokers that must stay down, and have not been quiet long enough to rule out a restart by a supervisor. */
type UnconfirmedStops = ReadonlySet<number>

function holdMsOf({ reading }: World): number {
  return reading.holdMs ?? (reading.snapshot.simulated ? SIMULATED_STOP_CONFIRMATION_MS : STOP_CONFIRMATION_MS)
}

export function stoppedBrokersThatMayRestart(world: World): UnconfirmedStops {
  const { timeline } = world.incident.progress
  const now = world.reading.snapshot.readAt.getTime()
  const isSkipped = (broker: number): boolean => {
    const last = timeline.findLast(({ step }) => step?.broker === broker && ['stop', 'wait'].includes(step.kind))?.step
    return last?.result === 'skipped' && last.id === `hold-${broker}`
  }
  const isOpen = ({ id, hold }: NodeState): boolean =>
    hold?.quietSince != null && Math.max(0, now - hold.quietSince.getTime()) < holdMsOf(world) && !isSkipped(id)
  return new Set(
    nodeStatesOf(world)
      .filter(isOpen)
      .map(({ id }) => id),
  )
}

function unheldAfter(world: World, unheld: UnconfirmedStops, action: Action): UnconfirmedStops {
  if (isToHold(action, world.reading) && holdMsOf(world) > 0) return new Set([...unheld, action.broker])
  const isSeen = action.kind === 'wait' && action.until === 'held'
  if (isSeen) return new Set()
  return action.kind === 'start' ? new Set([...unheld].filter((id) => id !== action.broker)) : unheld
}

/**
 * Returns a stopped broker for which the start of `starting` has to wait, or null. A supervisor may be restarting such
 * a broker before the cluster shows it, and its return would be unsafe.
 */
export function brokerToConfirmDownBeforeStart(
  world: World,
  unheld: UnconfirmedStops,
  starting: number,
): number | null {
  return [...unheld].find((id) => id !== starting && startBlockersOf(world, id).length > 0) ?? null
}

/**
 * Replaces a start by a wait until the stops that it relies on are confirmed. An election never waits: it ends the
 * danger, while a wait would give the stopped broker time to return and be elected. If a broker must stay down and has
 * come back by itself before, its stop gets `returns` and needs the acknowledgement 'supervised'.
 */
function keepingHolds(world: World, unheld: UnconfirmedStops, proposed: ProposedStep): ProposedStep {
  const { action, accept = [] } = proposed
  if (action.kind === 'start') {
    const broker = brokerToConfirmDownBeforeStart(world, unheld, action.broker)
    const seconds = Math.ceil(holdMsOf(world) / 1_000)
    return broker === null ? proposed : { action: { kind: 'wait', until: 'held', broker, seconds }, partitions: [] }
  }
  if (!isToHold(action, world.reading)) return proposed
  const { returns = 0 } = nodeStateOf(world, action.broker).hold ?? {}
  return returns === 0 ? proposed : { ...proposed, action: { ...action, returns }, accept: [...accept, 'supervised'] }
}
