import { isZookeeperBlackout } from '../../kafka/cluster/snapshot.js'
import { findActiveAlarm } from './check-start.js'
import { stepsAfterQuorumWait } from './controller-rules.js'
import type { Action, ForecastCut } from './step.js'
import { holdsRestartingNode, inspectsHost, leavesQuorumToOperator } from './step-queries.js'
import type { World } from './world.js'

/** Why a forecast ends. It is `complete` after the start of an only broker, which is the whole recovery. */
export type ForecastEnd = ForecastCut | 'complete'

/** What has to happen before a forecast can go on, as a clause that follows "until" or "once". */
export const CUT_SHORT_UNTIL: Readonly<Record<ForecastCut, string>> = {
  quorum: 'the controllers have a quorum',
  firstBroker: 'a broker runs',
  strayLogs: 'any stray logs are returned',
  lastStep: 'the last step shown is done',
}

/**
 * Says why the forecast cannot see beyond this step, or returns null if it goes on. `world` is the state after the
 * step.
 *
 * Without a quorum, the metadata may be stale. Stray logs cannot be read until they are returned to their broker. In
 * ZooKeeper mode, only a running broker reports the partitions, and the inspections of the disks decide which broker
 * starts first.
 */
export function forecastEndAfter(world: World, action: Action): ForecastEnd | null {
  const { snapshot } = world.reading
  const isLastStart = action.kind === 'start' && action.isAlone === true
  const remaining = stepsAfterQuorumWait(world)
  if (remaining !== null) return remaining.length === 0 ? 'quorum' : null
  if (action.kind === 'returnLogs') return 'strayLogs'
  if (action.kind === 'declare' && action.ofQuorum !== undefined && !action.isQuorumUp) return 'quorum'
  if (action.kind === 'rebuildQuorum') return null
  if (action.kind === 'wait' && action.until === 'fenced') return 'quorum'
  if (action.kind === 'wait' && (action.until === 'started' || action.until === 'notRestarted')) return 'lastStep'
  if (isZookeeperBlackout(snapshot)) {
    if (isLastStart) return 'complete'
    const choosesStart = inspectsHost(action) && world.hosts.size > 1
    return choosesStart || action.kind === 'start' || action.kind === 'wait' ? 'firstBroker' : null
  }
  if (action.kind === 'restoreQuorum') return leavesQuorumToOperator(action) ? 'quorum' : null
  const isPreparing = snapshot.nodes !== undefined && (action.kind === 'inspect' || action.kind === 'remedy')
  if (isPreparing || holdsRestartingNode(action) || findActiveAlarm(world, 'noQuorum') === undefined) return null
  return isLastStart ? 'complete' : 'quorum'
}
