import { awaitedStrayHolders } from '../../incident/disks/stray-logs.js'
import type { Action, ProposedStep } from './step.js'
import { STEP_TRAITS } from './traits.js'
import type { World } from './world.js'

/**
 * Replaces the proposed steps by one for each running broker that holds stray logs, since the rules would decide as if
 * those records did not exist. A stray log is one of a partition that is not assigned to the broker, as after a start
 * on old disks under a new id. Steps that only protect records or wait for an answer still come first.
 */
export function returningStrayLogsFirst(world: World, proposals: readonly ProposedStep[]): readonly ProposedStep[] {
  if (proposals.some(({ action }) => comesFirst(action))) return proposals
  const holders = awaitedStrayHolders(world.reading, world.incident)
  return holders.length === 0
    ? proposals
    : holders.map(({ partitions, ...holder }) => ({ action: { kind: 'returnLogs', ...holder }, partitions }))
}

function comesFirst(action: Action): boolean {
  if (action.kind === 'wait') return action.until === 'answers'
  if (action.kind === 'stop') return ['leads', 'mayLead', 'restarts'].includes(action.cause)
  return action.kind === 'save' || STEP_TRAITS[action.kind].phase === 'contain'
}
