import type { IncidentEvent } from '../../incident/state/event.js'
import type { NodeOnHost } from '../../kafka/cluster/nodes.js'
import type { QuorumRebuild } from './step.js'

/** What the incident state records of a rebuild on node `broker`: the voters that it takes out, and the disks that it changes. */
export function eventsOfRebuild(
  { broker, isDynamic, cleared, formatted }: QuorumRebuild & { readonly broker: number },
  nodes: readonly NodeOnHost[],
  at: Date,
): IncidentEvent[] {
  const voters = nodes.flatMap(({ id, isVoter, controller, entry }) =>
    isDynamic && isVoter && id !== broker
      ? { id, listeners: controller?.listener ? [controller.listener] : (entry?.listeners ?? []) }
      : [],
  )
  const changed = [...new Set([broker, ...cleared, ...formatted])]
  return [
    { type: 'votersLeaving', voters, at },
    ...changed.map((id) => ({ type: 'hostChanged', broker: id, at }) as const),
  ]
}
