import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { stepTitleAndReason } from '../../assessment/steps/text.js'
import type { Hosts } from '../../hosts/hosts.js'
import { nodeStateOf } from '../../incident/node-state.js'
import { answeredWithin } from '../../lib/deadline.js'
import { metadataLagOf } from '../wait/metadata-fetches.js'
import { pendingStopOrStartCommand } from './host-command.js'
import { brokerDiskAccess } from './performing.js'
import { BrokerStartWatch } from './start-watch.js'

/** A host that does not answer must not delay the steps for longer. */
const HOST_ANSWER_MS = 2_000

/**
 * Whether the broker of a start step is known to be starting already. Either its server log shows that it loads
 * its logs, or its start command has run and its process is alive. A live process alone may also be shutting down.
 */
export async function isStartUnderWay(step: Step, assessment: Assessment, hosts: Hosts | undefined): Promise<boolean> {
  const { action, state } = step
  if (action.kind !== 'start') return false
  const { phase, isHeld } = nodeStateOf(assessment, action.broker)
  // Whatever runs on a held node, its start is unfinished until the hold is removed.
  if (isHeld) return false
  const hasRun = pendingStopOrStartCommand(step, assessment) !== null
  // The host of a broker whose start is not due may be down, and would delay every reading.
  if (state !== 'ready' && !hasRun) return false
  const { snapshot, hostsVia } = assessment.reading
  const watch = new BrokerStartWatch(action.broker, () => brokerDiskAccess(hosts, assessment))
  const onHost = hostsVia === undefined ? null : await answeredWithin(HOST_ANSWER_MS, watch.state())
  if (onHost?.kind === 'loading') return true
  if (action.isFenced || action.restoreRoles || !hasRun) return false
  if (onHost !== null) return onHost.isRunning === true
  // A host is slowest to answer while its broker starts.
  return phase === 'starting' || metadataLagOf(action.broker, snapshot.quorum) === 0
}

/** The ids of the steps for which `isStartUnderWay` holds. */
export async function startsUnderWay(assessment: Assessment, hosts: Hosts | undefined): Promise<readonly string[]> {
  const found = await Promise.all(assessment.steps.map((step) => isStartUnderWay(step, assessment, hosts)))
  return assessment.steps.filter((_, index) => found[index]).map(({ id }) => id)
}

/** Words these starts as waits. They keep their ids, since each is still done only when its broker is up. */
export function withStartsUnderWay(assessment: Assessment, ids: readonly string[]): Assessment {
  if (ids.length === 0) return assessment
  const steps = assessment.steps.map((step): Step => {
    const { id, action, broker, partitions } = step
    if (action.kind !== 'start' || !ids.includes(id)) return step
    const words = stepTitleAndReason({ action: { kind: 'wait', until: 'started', broker }, partitions })
    return { ...step, ...words, action: { ...action, isUnderWay: true } }
  })
  return { ...assessment, steps }
}
