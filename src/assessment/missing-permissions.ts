import type { Permissions } from '../kafka/cluster/answers.js'
import { isReadDenied } from '../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { Assessment } from './assessment.js'
import { NEEDS, type NeededPermission } from './steps/permission.js'
import type { Step } from './steps/step.js'

/** The permissions that these steps need, if their replay covers the topics `replayed`. */
export function neededPermissions(steps: readonly Step[], replayed: readonly string[]): NeededPermission[] {
  const ofKind = (...kinds: readonly Step['kind'][]): Step[] => steps.filter(({ kind }) => kinds.includes(kind))
  const actions = steps.map(({ action }) => action)
  const fetched = actions.flatMap((action) => (action.kind === 'save' && action.disk === null ? action.records : []))
  const configured = actions.flatMap((action) => {
    if (action.kind === 'restoreUnclean') return [...topicsOf(action.settings), ...action.later]
    return action.kind === 'disableUnclean' ? action.topics : []
  })
  const throttled = steps.flatMap(({ action, partitions }) =>
    action.kind === 'replicate' && action.bytesPerSecond > 0 ? partitions : [],
  )
  const moving = ofKind('reassign', 'replicate', 'moveLeader', 'cancelMoves', 'recreate', 'restoreAssignments')
  return [
    ...permissionsFor('save', topicsOf(fetched)),
    ...permissionsFor('uncleanSetting', configured),
    ...permissionsFor('elect', [], ofKind('elect')),
    ...permissionsFor('reassign', [], moving),
    ...permissionsFor('addVoter', [], ofKind('addVoter')),
    ...permissionsFor('throttle', topicsOf(throttled)),
    ...permissionsFor('replay', replayed),
  ]
}

/** Those of the needed permissions that the brokers deny. One that they did not report is not among them. */
export function deniedPermissions(needed: readonly NeededPermission[], reported: Permissions): NeededPermission[] {
  return needed.flatMap((need) => {
    const { resource, operation } = need
    if (resource === 'Cluster') return reported.cluster.get(operation) === false ? need : []
    const denied = need.topics.filter((topic) => reported.topics.get(topic)?.get(operation) === false)
    return denied.length === 0 ? [] : { ...need, topics: denied }
  })
}

/**
 * The missing Read on the topics of offline partitions whose brokers denied it. The steps have no save of such a log,
 * since no one knows what it holds. Where it could be truncated, a chooseLeader step holds the recovery up instead.
 */
export function deniedReads({ reading, steps }: Assessment): NeededPermission[] {
  const denied = [...reading.logs.values()].flatMap(({ state, replicas }) =>
    state.leader === null && replicas.some(isReadDenied) ? state : [],
  )
  const held = new Set(steps.find(({ kind }) => kind === 'chooseLeader')?.partitions.map(partitionName))
  const isHeld = denied.some((state) => held.has(partitionName(state)))
  return permissionsFor(isHeld ? 'save' : 'readLogs', topicsOf(denied))
}

function topicsOf(named: readonly Pick<TopicPartition, 'topic'>[]): string[] {
  return named.map(({ topic }) => topic)
}

/** What `NEEDS` lists for this work on these topics. Work that names no topic is due if it has any `uses`. */
function permissionsFor(
  purpose: NeededPermission['purpose'],
  topics: readonly string[],
  uses: readonly unknown[] = topics,
): NeededPermission[] {
  if (uses.length === 0) return []
  const sorted = [...new Set(topics)].sort()
  return NEEDS.filter(({ purposes }) => purposes?.includes(purpose)).map(({ resource, operation }) => ({
    purpose,
    resource,
    operation,
    topics: resource === 'Topic' ? sorted : [],
  }))
}
