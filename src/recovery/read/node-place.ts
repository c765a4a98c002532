import type { Assessment } from '../../assessment/assessment.js'
import { lastKnownHostname } from '../../assessment/steps/inspect-rules.js'
import type { NodePlace } from '../../hosts/supervisor.js'
import { isController } from '../../incident/nodes/node-state.js'
import { markOf, type SupervisedState } from '../../kafka/cluster/supervision.js'

/**
 * Gathers the facts from which a supervisor plans a stop or a start of the node.
 * @param state the supervisor's state of the node, if the caller has read it since the reading
 */
export function nodePlaceOf(
  id: number,
  { reading, incident }: Pick<Assessment, 'reading' | 'incident'>,
  state: Pick<SupervisedState, 'marks'> | null | undefined = reading.supervised?.get(id),
): NodePlace {
  const hostOf = (node: number): string | null => lastKnownHostname(node, reading, incident.progress)
  const host = hostOf(id)
  const place = { broker: id, host, logDir: null, isControllerOnly: markOf(state, 'controllerOnly') !== null }
  if (!isController({ reading, incident }, id)) return place
  // If either host is unknown, the controller and the broker may share one.
  const mayHaveBroker = host === null || reading.snapshot.brokers.some((other) => (hostOf(other.id) ?? host) === host)
  return { ...place, controllerHost: mayHaveBroker ? 'shared' : 'own' }
}
