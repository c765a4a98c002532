import type { Action, Step } from './step.js'

// Questions about a step that depend on its details. What holds for a whole kind of step is in traits.ts.

/** The broker whose process or disk the step is about. */
export function brokerOfAction(action: Action): number | null {
  if (action.kind === 'save') return action.disk?.broker ?? null
  if (action.kind === 'restoreQuorum') return action.start?.node.id ?? null
  return 'broker' in action ? action.broker : null
}

/** Whether the step stops a broker that must stay down, because it could lead with a short log or disrupt a log copy. */
export function mustKeepBrokerDown(
  action: Action,
): action is Action & { readonly kind: 'stop'; readonly cause: 'mayLead' | 'leads' | 'copy' } {
  return action.kind === 'stop' && ['mayLead', 'leads', 'copy'].includes(action.cause)
}

/** Whether the step ends the restarts of a node that does not serve. */
export function holdsRestartingNode(
  action: Action,
): action is Action & { readonly kind: 'stop'; readonly cause: 'restarts' } {
  return action.kind === 'stop' && action.cause === 'restarts'
}

/**
 * Whether the step kills its node if that has not stopped after `KILL_AFTER_SECONDS`. A node that hangs cannot finish its
 * shutdown, and neither can a broker without a quorum.
 */
export function mayKillNode(action: Action): boolean {
  return action.kind === 'stop' && (action.hang ?? action.quorumReason) !== undefined
}

/** Whether the step guards against a loss for which there is no evidence yet. Skipping it shortens the outage. */
export function isPrecaution(action: Action): boolean {
  return action.kind === 'declare' ? action.isEarly === true : action.kind === 'stop' && action.cause === 'unflushed'
}

/** Whether a step on a host has a cost that the operator has to acknowledge, also if they do the work themselves. */
export function needsAcknowledgementByHand(step: Step): boolean {
  const { kind, accept } = step
  return (kind === 'stop' && accept.length > 0) || accept.includes('endQuorum') || isStartThatRisksRecords(step)
}

/** Whether the step starts a broker that can then truncate or delete unsaved records. */
export function isStartThatRisksRecords({ accept }: Step): boolean {
  return accept.includes('unreadLog') || accept.includes('destructiveStart')
}

/** Whether no one has to do anything for the step. */
export function endsByItself({ action }: Step): boolean {
  return action.kind === 'wait' || (action.kind === 'start' && action.isUnderWay === true)
}

/** Whether the step reads a stopped broker's disks on its host, instead of a mounted disk. */
export function inspectsHost(action: Action): boolean {
  return action.kind === 'inspect' && action.look !== undefined
}

/** Whether the step starts a dedicated controller beside a quorum that works without it. */
export function joinsWorkingQuorum(action: Action): boolean {
  return action.kind === 'restoreQuorum' && action.start !== undefined && 'joinsQuorum' in action.start.node
}

/** Whether the operator has to restore the quorum, because the program knows no voter to start. */
export function leavesQuorumToOperator(action: Action): boolean {
  return action.kind === 'restoreQuorum' && action.start === undefined
}

/** The stopped broker whose disks a step looks at or remedies on its host. Null for any other step. */
export function brokerExaminedBy({ action }: Pick<Step, 'action'>): number | null {
  const isLook = action.kind === 'inspect' && action.look?.logDir === null
  return isLook || action.kind === 'remedy' ? action.broker : null
}

/** The nodes that a step stops or starts. */
export function nodesChangedBy({ action }: Pick<Step, 'action'>): number[] {
  if (action.kind === 'restoreQuorum') return action.start ? [action.start.node.id, ...action.start.stops] : []
  return action.kind === 'stop' || action.kind === 'start' ? [action.broker] : []
}

export function startsOnEmptiedDisk(action: Action): boolean {
  return action.kind === 'start' && action.changed.some(({ disks }) => disks !== 'intact')
}

/** Whether the action is a question about the disks of a dedicated controller, or work on them. */
export function isOnController(action: Action): boolean {
  return action.kind === 'declare' ? action.ofQuorum === 'controller' : 'isController' in action
}
