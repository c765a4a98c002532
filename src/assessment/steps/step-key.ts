import { strayStepId } from '../../incident/disks/stray-logs.js'
import { restartHoldId } from '../../incident/nodes/restart-holds.js'
import { canDestroyRecords } from '../../incident/state/start-faults.js'
import type { Action } from './step.js'
import { holdsRestartingNode } from './step-queries.js'

/** The key of the wait for voters that run without a leader. It can be skipped, since an idle quorum looks the same. */
export const STALLED_QUORUM_KEY = 'wait-fenced-stalled'

/** The key by which a step is recognized as already forecast or skipped, so that the rules do not propose it again. */
export function stepKey(action: Action): string {
  if (action.kind === 'declare' && action.question === 'copy') return 'copyTarget'
  if (action.kind === 'stop' && action.cause === 'copy') return 'stopForCopy'
  if (action.kind === 'stop' && action.cause === 'unflushed') return `stopAgain-${action.broker}`
  if (holdsRestartingNode(action)) return restartHoldId(action.broker)
  if (action.kind === 'declare' && action.isEarly) return `offerDisk-${action.broker}`
  if (action.kind === 'declare') return `declare-${action.broker}-${action.logDir ?? action.question}`
  if (action.kind === 'restoreQuorum' && action.held?.obstacle === 'noElection') return 'noElection'
  if (action.kind === 'addVoter' || action.kind === 'unregister') return `${action.kind}-${action.broker}`
  if (action.kind === 'returnLogs') return strayStepId(action)
  if (action.kind === 'remedy') {
    const [first] = action.faults
    return `remedy-${action.broker}${first?.accept === undefined ? '' : `-${first.code}`}`
  }
  // The suffix keeps a skipped fix of a lesser fault from also hiding the fix of a fault that can destroy records.
  if (action.kind === 'fix') return `fix-${action.broker}${action.faults.some(canDestroyRecords) ? '-records' : ''}`
  if (action.kind === 'inspect' && action.look !== undefined) return `look-${action.broker}-${action.look.logDir}`
  if (action.kind === 'restoreQuorum' && action.start !== undefined) return `restoreQuorum-${action.start.node.id}`
  if (action.kind === 'wait') return waitKey(action)
  return action.kind === 'stop' && action.cause === 'repair' ? `stop-${action.broker}` : action.kind
}

/**
 * Each wait has a key of its own, because a skip lasts for the whole incident and must not leave out another wait for the
 * same broker. The shorter forms are those that earlier releases have stored.
 */
function waitKey(wait: Extract<Action, { kind: 'wait' }>): string {
  const { until, broker } = wait
  if ('problem' in wait) return STALLED_QUORUM_KEY
  if (broker === null) return `wait-${until}`
  if (until === 'held') return `hold-${broker}`
  if (until === 'notRestarted') return `notRestarted-${broker}`
  return until === 'answers' ? `wait-${broker}` : `wait-${broker}-${until}`
}

/** Whether the step belongs to a log copy. All such steps are optional, and skipping one declines the copy. */
export function isPartOfLogCopy(action: Action): boolean {
  return LOG_COPY_STEP_KEYS.includes(stepKey(action))
}

export const LOG_COPY_STEP_KEYS: readonly string[] = ['copyTarget', 'stopForCopy', 'copy']
