import { strayStepId } from '../../incident/disks/stray-logs.js'
import { restartHoldId } from '../../incident/nodes/restart-holds.js'
import { canDestroyRecords } from '../../incident/state/start-faults.js'
import { type Action, holdsRestartingNode } from './step.js'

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
  if (action.kind === 'wait' && 'problem' in action) return STALLED_QUORUM_KEY
  if (action.kind === 'wait' && action.until === 'notRestarted') return `notRestarted-${action.broker}`
  if (action.kind === 'wait') return `${action.until === 'held' ? 'hold' : 'wait'}-${action.broker ?? action.until}`
  return action.kind === 'stop' && action.cause === 'repair' ? `stop-${action.broker}` : action.kind
}

/** Whether the step belongs to a log copy. All such steps are optional, and skipping one declines the copy. */
export function isPartOfLogCopy(action: Action): boolean {
  return LOG_COPY_STEP_KEYS.includes(stepKey(action))
}

export const LOG_COPY_STEP_KEYS: readonly string[] = ['copyTarget', 'stopForCopy', 'copy']
