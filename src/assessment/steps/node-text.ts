import { asControllersOnlyText } from './quorum-text.js'
import type { Action } from './step.js'
import type { ActionOf, Words } from './words.js'

/** Extends the words of a stop or a start with its effect on the quorum, and says if a supervisor undid a stop. */
export function withNodeWords(action: ActionOf<'stop' | 'start'>, { title, reason }: Words): Words {
  const { broker, controllerOnly } = action
  const plain = title.replace(/\.$/, '')
  if (action.kind === 'stop') {
    const again =
      action.returns === undefined ? '' : ' The broker came back after its last stop, so a supervisor is restarting it.'
    if (controllerOnly === undefined) return { title, reason: reason + again }
    return {
      title: `${plain}, and start ${asControllersOnlyText(controllerOnly)}.`,
      reason: `${reason}${again} The controller quorum needs this vote.`,
    }
  }
  const own = action.restoreRoles ? `${plain}, by restarting node ${broker} with both roles.` : title
  if (controllerOnly === undefined) return { title: own, reason }
  return {
    title: `Start ${asControllersOnlyText(controllerOnly)}. Then ${own.replace(/^\w/, (first) => first.toLowerCase())}`,
    reason: `${reason} The broker cannot start until a majority of the voters runs.`,
  }
}

export const CONTROLLER_ONLY_INSTRUCTIONS =
  'To run a node as a controller only, back up its settings, set process.roles=controller and keep only the controller listener in listeners and advertised.listeners. If a log directory has failed or is not formatted, list only the metadata directory in log.dirs.'

/**
 * Why the stop and start commands cannot do this step, or null if they can. `setsRoles` is true if this program can change
 * the node's process.roles itself.
 */
export function manualStepReason(action: Action, setsRoles: boolean): string | null {
  if (action.kind === 'stop' && (action.returns ?? 0) > 1) return 'The stop command has not kept the broker down'
  const isOwn =
    action.kind === 'start'
      ? action.restoreRoles === true
      : action.kind === 'restoreQuorum' && action.controllerOnly.length > 0
  const changesRoles = (isOwn && !setsRoles) || (action.kind === 'start' && action.controllerOnly !== undefined)
  return changesRoles ? "This program cannot change the node's process.roles" : null
}
