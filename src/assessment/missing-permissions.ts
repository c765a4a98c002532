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

/** The needed permissions that the brokers deny. A permission that they did not report does not count as denied. */
export function deniedPermissions(needed: readonly NeededPermission[], reported: Permissions): NeededPermission[] {
  return needed.flatMap((need) => {
    const { resource, operation } = need
    if (resource === 'Cluster') return reported.cluster.get(operation) === false ? need : []
    const denied = need.topics.filter((topic) => reported.topics.get(topic)?.get(operation) === false)
    return denied.length === 0 ? [] : { ...need, topics: denied }
  })
}

/**
 * The Read permissions that brokers have denied on the topics of offline partitions. No step saves such a log, since
 * its contents are unknown. If it could be truncated, a `chooseLeader` step holds up the recovery instead.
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

/**
 * The permissions that `NEEDS` lists for a purpose on these topics. For work that names no topic, pass its steps as
 * `uses`. No permission is needed if `uses` is empty.
 */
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
