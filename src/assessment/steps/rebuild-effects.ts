import type { IncidentEvent } from '../../incident/state/event.js'
import { type NodeOnHost, withoutMetadata } from '../../kafka/cluster/nodes.js'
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

/** A node as the forecast expects it after the rebuild on `target`. */
export function nodeAfterRebuild(
  { standing: _, hasNewerTopics: __, partsAt: ___, isReplaced: ____, disk, ...node }: NodeOnHost,
  target: number,
  { source, isDynamic: isAlone, cleared, formatted }: QuorumRebuild,
): NodeOnHost {
  if (node.id === target) {
    const log = { epoch: source.end.epoch + 1, offset: source.end.offset + 1, isDamaged: false }
    const { listener = null, listedAs, isBootstrap } = node.controller ?? {}
    const controller = { listener, ...(listedAs && { listedAs }), ...(isBootstrap && { isBootstrap }) }
    return { ...node, isVoter: true, log, isCurrent: true, problem: null, standing: 'best', controller }
  }
  const left = cleared.includes(node.id) ? withoutMetadata(node) : node
  const stillBlank = disk !== undefined && !formatted.includes(node.id) && { disk }
  return { ...left, ...stillBlank, isVoter: node.isVoter && !isAlone, isCurrent: false }
}
